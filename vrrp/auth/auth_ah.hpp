/// auth_type AH: the IP authentication header (RFC 2402) with HMAC-MD5-96
/// (RFC 2403), between the IPv4 header and a VRRPv2 advert, as keepalived makes
/// it (verified against bytes captured from 2.2.7).
///
/// The header, 24 bytes, network order:
///     next header 8 (112) | length 8 (4: in words, less 2) | reserved 16 (0)
///     security parameters index 32: the sender's address
///     sequence number 32
///     first 12 bytes of the HMAC
/// The HMAC is over the IPv4 header, this header with its HMAC taken as 0, and the
/// advert. Of the IPv4 header TOS, flags, fragment offset and checksum count as 0,
/// the TTL only where the destination is unicast: a multicast advert's is fixed.
///
/// All routers of a virtual router share one series of sequence numbers: a backup tracks the master's number and
/// continues from it after a takeover. A number that is not greater than the last one sent or received is rejected.
///
/// Thread: one at a time.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <span>

#include "base/vrrp_facts.hpp"
#include "vrrp/auth/keyed_digest.hpp"
#include "vrrp/packet/advert.hpp"

namespace sempervivum::vrrp {

/// The IP protocol number of the authentication header.
inline constexpr std::uint8_t ah_protocol = 51;
using base::ah_header_size;
using AhHeader = std::array<std::byte, ah_header_size>;

/// Returns the advert in an IP payload of this protocol, without any authentication header.
inline std::span<const std::byte> advert_in(std::span<const std::byte> payload, std::uint8_t protocol) {
  return protocol == ah_protocol ? payload.subspan(std::min(payload.size(), ah_header_size)) : payload;
}

/// The authentication header of one instance. Its sequence number survives a reload.
class AhAuth {
 public:
  /// Throws what KeyedDigest throws.
  explicit AhAuth(const AuthData &password);

  /// Advances the sequence number once per advert; all unicast peers get the same number.
  void next_advert() {
    ++sequence_;
    accepts_any_sequence_ = false;
  }
  /// Returns the header for `advert`. The IPv4 header `ip` must be complete except for its checksum, with protocol 51
  /// and a length that includes this header.
  AhHeader seal(const Ipv4Header &ip, std::span<const std::byte> advert);

  /// Verifies the payload of a packet of protocol 51, and returns the advert after the authentication header. The
  /// errors are truncated, auth_failure (an unexpected header or a wrong password) and auth_sequence (a replay).
  std::expected<std::span<const std::byte>, RejectReason> open(const Ipv4Header &ip,
                                                               std::span<const std::byte> payload);

  /// Lets the next authentic advert set the sequence number, unless this router sends one first.
  void resynchronise() { accepts_any_sequence_ = true; }
  /// Applies a password that a reload has changed.
  void set_password(const AuthData &password);
  /// Returns the last number sent or received.
  std::uint32_t sequence() const { return sequence_; }
  /// Continues from the number of the previous process after a handover.
  void resume(std::uint32_t sequence) { sequence_ = sequence; }

 private:
  KeyedDigest digest_;
  std::uint32_t sequence_ = 0;
  bool accepts_any_sequence_ = false;
};

}  // namespace sempervivum::vrrp
