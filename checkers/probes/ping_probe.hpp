/// PING_CHECK sends an echo request through an unprivileged ICMP socket. This header has the packets and the permission
/// for such sockets; probe.hpp declares the probe.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "base/address.hpp"
#include "base/system_error.hpp"

namespace sempervivum::checkers {

/// Eight bytes of header and eight of padding. The kernel fills in the checksum and the id.
using EchoRequest = std::array<std::byte, 16>;
EchoRequest encode_echo(base::Family family, std::uint16_t sequence);

/// Whether `message` is an echo reply with this sequence number.
bool is_echo_reply(base::Family family, std::span<const std::byte> message, std::uint16_t sequence);

/// Permits unprivileged ICMP sockets for as long as PING_CHECKs run.
///
/// It widens net.ipv4.ping_group_range (icmp(7)) to include our group if necessary. The destructor restores the
/// setting, unless another program has changed it meanwhile.
class PingPermission {
 public:
  static base::SystemResult<PingPermission> get();
  PingPermission(PingPermission &&other) noexcept;
  PingPermission &operator=(PingPermission &&) = delete;
  PingPermission(const PingPermission &) = delete;
  PingPermission &operator=(const PingPermission &) = delete;
  ~PingPermission();

 private:
  PingPermission() = default;

  /// The previous value, if we changed the setting.
  std::optional<std::string> original_;
};

/// Wide enough for every gid_t, which long is not on 32-bit machines.
struct GroupRange {
  long long first = 1;
  long long last = 0;
};
/// Returns the range widened to include `group`. Pure.
GroupRange widened(GroupRange range, long long group);

}  // namespace sempervivum::checkers
