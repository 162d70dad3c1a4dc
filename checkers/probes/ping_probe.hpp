/// PING_CHECK: an echo request through an unprivileged ICMP socket, and the leave to use one.
/// probe.hpp has the check.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "base/address.hpp"
#include "base/expected.hpp"

namespace sempervivum::checkers {

/// Eight bytes of header and as many of filling; the kernel fills in checksum and id.
using EchoRequest = std::array<std::byte, 16>;
EchoRequest encode_echo(base::Family family, std::uint16_t sequence);

/// Whether these bytes are the reply to that request.
bool is_echo_reply(base::Family family, std::span<const std::byte> message, std::uint16_t sequence);

/// Leave to use ICMP sockets without privileges, for as long as PING_CHECKs run.
///
/// net.ipv4.ping_group_range (icmp(7)) is widened to our group where it does not
/// contain it, and put back at the end unless somebody has changed it meanwhile.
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

  /// Set if we changed it.
  std::optional<std::string> original_;
};

/// Wide enough for every gid_t, which long is not on 32-bit machines.
struct GroupRange {
  long long first = 1;
  long long last = 0;
};
/// The range with `group` in it. Pure.
GroupRange widened(GroupRange range, long long group);

}  // namespace sempervivum::checkers
