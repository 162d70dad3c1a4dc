/// VRRP advertisements on the wire: VRRPv2 (RFC 3768) and VRRPv3 (RFC 9568).
///
/// The address list of a decoded Advert is a view into the packet, so neither direction allocates. decode() checks the
/// packet itself (version, type, length, checksum, VRID, TTL); mismatch() checks it against an instance (interval,
/// authentication, addresses). Every rejected packet has exactly one RejectReason.
///
/// VRRPv2, RFC 3768 section 5.1 (32 bits a row):
///     version 4 | type 4 | virtual router id 8 | priority 8 | address count 8
///     auth type 8 | advertisement interval 8 (s) | checksum 16
///     address 1 .. address n (IPv4)
///     authentication data (8 bytes)
/// VRRPv2 over IPv6 is not in the RFC. As in keepalived, it has IPv6 addresses, no authentication data, and the IPv6
/// checksum with its pseudo header.
/// VRRPv3, RFC 9568 section 5.1:
///     version 4 | type 4 | virtual router id 8 | priority 8 | address count 8
///     reserved 4 | max advertise interval 12 (cs) | checksum 16
///     address 1 .. address n (IPv4 or IPv6)
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/strong.hpp"
#include "base/vrrp_facts.hpp"

namespace sempervivum::vrrp {

enum class Version : std::uint8_t { v2 = 2, v3 = 3 };
enum class AuthType : std::uint8_t { none = 0, pass = 1, ah = 2 };

/// The IP protocol number of VRRP.
inline constexpr std::uint8_t ip_protocol = 112;
/// The TTL or hop limit every multicast advert must arrive with (RFC 9568 5.1.1.3).
inline constexpr std::uint8_t required_ttl = 255;
using base::hmac_trailer_size;
inline constexpr std::size_t max_addresses = base::max_advert_addresses;
/// The size of a header, the maximum number of IPv6 addresses, and a trailer.
inline constexpr std::size_t max_advert_size = 8 + max_addresses * 16 + hmac_trailer_size;

/// Addresses packed in network order, `address_size(family)` bytes each; a view.
class AddressList {
 public:
  constexpr AddressList() = default;
  AddressList(base::Family family, std::span<const std::byte> packed) : family_{family}, packed_{packed} {}

  base::Family family() const { return family_; }
  std::size_t size() const { return packed_.size() / base::address_size(family_); }
  base::IpAddress operator[](std::size_t index) const;
  bool contains(const base::IpAddress &address) const;
  /// Returns whether both lists have the same addresses, in any order.
  bool has_same(const AddressList &other) const;
  bool shares_any(const AddressList &other) const;
  /// Returns the first `count` addresses, or all if there are fewer.
  AddressList first(std::size_t count) const;
  std::span<const std::byte> packed() const { return packed_; }

 private:
  base::Family family_ = base::Family::ipv4;
  std::span<const std::byte> packed_;
};

using AuthData = std::array<std::byte, base::auth_data_size>;

/// Selects the VRRPv3 IPv4 checksum for sending. RFC 9568 section 5.2.8 omits the pseudo header, but keepalived and
/// others read RFC 5798 as including it. We include it unless v3_checksum_as_v2 is set, and accept both forms.
enum class ChecksumScope : std::uint8_t { with_pseudo_header, message_only };

struct Advert {
  Version version = Version::v3;
  base::Vrid vrid;
  base::Priority priority;
  /// v2: whole seconds. v3: 1..4095 centiseconds.
  base::Centiseconds interval{100};
  /// v2 only.
  AuthType auth = AuthType::none;
  AuthData auth_data{};
  AddressList addresses;
  /// A view of the auth_hmac trailer; empty if there is none.
  std::span<const std::byte> trailer{};
  /// Set by decode() for VRRPv3 over IPv4: the form of the checksum, unless both forms hold.
  std::optional<ChecksumScope> checksum{};
};

/// What a message says of itself. Nothing in it is validated.
struct ClaimedAdvert {
  unsigned version = 0;
  base::Vrid vrid{};
  base::Priority priority{};
  base::Centiseconds interval{};
  /// The number of addresses that the message announces, and those of them that it has.
  std::size_t address_count = 0;
  AddressList addresses{};
  /// CARP has the protocol number and the header of VRRPv2. Its VHID is `vrid`, and its skew is `priority`. It has a
  /// counter and an HMAC in place of addresses, so it lists none.
  bool is_carp = false;
};

using base::ipv4_header_size;
using Ipv4Header = std::array<std::byte, ipv4_header_size>;

/// The metadata of a received packet, from its IP header and the socket.
struct Arrival {
  base::IpAddress source;
  base::IpAddress destination;
  std::uint8_t ttl = required_ttl;
  /// The packet had a valid authentication header (vrrp/auth/auth_ah.hpp).
  bool authenticated = false;
  /// The best known time of arrival at this host. The protocol timers count from it.
  base::Instant at{};
  /// How long before `at` the packet was queued, if the process was late in reading it. A clock step can falsify this.
  base::Duration queued_for{};
  /// The kernel's timestamp, since 1970.
  std::chrono::nanoseconds stamp{0};
  /// The IPv4 header as received, which the authentication header covers; zeros for IPv6.
  Ipv4Header ip_header{};
};

/// The reason why a packet was rejected. address_count and address_list are warnings only, unless the advert is of
/// another cluster. The table in advert.cpp has the counter name and the log text of each.
enum class RejectReason : std::uint8_t {
  truncated,  // shorter than its headers or than its address count needs
  length,     // longer than expected, beyond Ethernet padding
  ttl,        // multicast and not 255, or beyond a unicast peer's limits
  version,    // neither 2 nor 3, or not the instance's
  type,       // not an advertisement
  vrid,       // 0
  checksum,
  interval,  // v2: differs from ours; any: 0
  auth_type_unknown,
  auth_type_mismatch,
  auth_failure,
  auth_sequence,         // AH: not newer than the last
  auth_ext_missing,      // auth_hmac is enforced and there is no trailer
  auth_ext_malformed,    // unknown trailer format
  auth_ext_unknown_key,  // the key id is not configured
  auth_ext_invalid_hmac,
  auth_ext_stale,   // its time differs from ours by more than the window
  auth_ext_replay,  // not newer than the sender's last
  address_count,    // the number of addresses differs from ours
  address_list,     // one of our addresses is missing, or all of them
  family,           // not the instance's address family
  kind,             // multicast where unicast is configured, or the other way
  unicast_source,   // not a configured peer
  own_packet,       // our own advert, looped back
};
inline constexpr std::size_t reject_reason_count = std::to_underlying(RejectReason::own_packet) + 1;

/// The counter name and the log text of a reason. The name is keepalived's where it has one ("ip_ttl_err"); reasons
/// that keepalived counts together share a name. The text is also the reason's name in JSON and in the labels of
/// metrics, so it never changes.
struct RejectText {
  std::string_view counter;
  std::string_view text;
};
RejectText describe(RejectReason reason);

/// Selects whether an auth_hmac trailer may follow the message. The IPv4 checksum excludes the trailer; the IPv6
/// checksum, which the kernel computes, includes it.
enum class Trailer : std::uint8_t { none, hmac };

/// Decodes one VRRP message (the IP payload), and never reads outside `message`. Extra bytes are accepted as the
/// padding of a minimal Ethernet frame: a multiple of four, up to 46 bytes with the IP header. With Trailer::hmac,
/// exactly 28 extra bytes are the trailer, which is not verified here.
std::expected<Advert, RejectReason> decode(std::span<const std::byte> message, const Arrival &arrival,
                                           Trailer trailer = Trailer::none);

/// Reads any message that has a whole header, and never reads outside it.
std::optional<ClaimedAdvert> read_claimed(std::span<const std::byte> message, base::Family family);

/// Returns the VRID of a message for dispatch, without validating the rest; 0 if the message is too short.
base::Vrid claimed_vrid(std::span<const std::byte> message);

/// Returns how many addresses fit into an advert at this MTU, with `around` bytes of authentication. Like keepalived,
/// it also subtracts an Ethernet header: keepalived drops adverts whose address count differs from its own.
std::size_t max_addresses_for_mtu(std::size_t mtu, Version version, base::Family family, std::size_t around = 0);

/// Encodes `advert` as sent from `source` to `destination`, and returns its size, at most encoded_size(advert).
/// Addresses that exceed the count field or `buffer` are omitted; the result is 0 if not even the rest fits. A trailer
/// depends only on the message before it: encode without it, compute the trailer, and encode again.
std::size_t encode(const Advert &advert, const base::IpAddress &source, const base::IpAddress &destination,
                   std::span<std::byte> buffer, ChecksumScope scope = ChecksumScope::with_pseudo_header);
std::size_t encoded_size(const Advert &advert);

/// A unicast peer, and the accepted range of the TTL or hop limit of its adverts.
struct Peer {
  base::IpAddress address;
  std::uint8_t min_ttl = 0;
  std::uint8_t max_ttl = 255;

  bool operator==(const Peer &) const = default;
};

/// The settings against which an instance checks received adverts. The views point into the instance.
struct Expectation {
  Version version = Version::v3;
  base::Family family = base::Family::ipv4;
  /// Our own interval. v2 rejects a different one; v3 only reports it.
  base::Centiseconds interval{100};
  AuthType auth = AuthType::none;
  AuthData auth_data{};
  /// Whether adverts must have an authentication header (AuthType::ah).
  bool authenticated = false;
  /// The source address of our own adverts.
  base::IpAddress own_address;
  /// The priority of our own adverts. An advert from our address with this priority or 0 is our own; any other priority
  /// means that another router uses our address. If unset, every advert from our address is our own.
  std::optional<base::Priority> own_priority = std::nullopt;
  /// Whether adverts come to our own address instead of the multicast group.
  bool unicast = false;
  /// The only accepted senders; empty accepts all.
  std::span<const Peer> peers;
  AddressList addresses;
  /// Whether the address list is compared. skip_check_adv_addr skips that for a known sender.
  bool check_addresses = true;
};

/// The result of mismatch(): the reason to reject the advert, if any, and differences that are only counted and logged.
struct Mismatch {
  std::optional<RejectReason> reject;
  /// address_count or address_list.
  std::optional<RejectReason> addresses;
  /// v3: the sender's interval is not ours.
  bool interval_differs = false;

  bool operator==(const Mismatch &) const = default;
};

/// Checks a decoded advert against the settings of an instance.
Mismatch mismatch(const Advert &advert, const Arrival &arrival, const Expectation &expected);

}  // namespace sempervivum::vrrp
