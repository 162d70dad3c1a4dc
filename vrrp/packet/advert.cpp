#include "vrrp/packet/advert.hpp"

#include <algorithm>
#include <utility>

#include "vrrp/packet/packet_writer.hpp"

namespace sempervivum::vrrp {
namespace {

using base::Family;
using base::IpAddress;
using Bytes = std::span<const std::byte>;

using base::advert_header_size;
using base::auth_data_size;
using base::ethernet_header_size;
using base::ip_header_size;

constexpr std::size_t checksum_offset = 6;
constexpr std::uint8_t advertisement_type = 1;
/// The payload of the shortest Ethernet frame.
constexpr std::size_t minimal_frame = 46;
constexpr std::uint16_t max_v3_interval = 0x0fff;
/// CARP has the length of its counter and HMAC where VRRP has the address count. A VRRP advert would be longer.
constexpr std::uint8_t carp_auth_words = 7;
constexpr std::size_t carp_size = advert_header_size + std::size_t{4} * carp_auth_words;

constexpr std::array<RejectText, reject_reason_count> reject_texts{{
    {"packet_len_err", "packet too short"},
    {"packet_len_err", "packet too long"},
    {"ip_ttl_err", "invalid TTL or hop limit"},
    {"version_err", "wrong VRRP version"},
    {"invalid_type_rcvd", "not an advertisement"},
    {"vrid_err", "invalid virtual router id"},
    {"checksum_err", "wrong checksum"},
    {"advert_interval_err", "advertisement interval mismatch"},
    {"invalid_authtype", "unknown authentication type"},
    {"authtype_mismatch", "authentication type mismatch"},
    {"auth_failure", "wrong password"},
    {"auth_failure", "authentication header seen before"},
    {"auth_ext_missing", "no authentication trailer"},
    {"auth_ext_malformed", "malformed authentication trailer"},
    {"auth_ext_unknown_key", "authentication trailer with an unknown key"},
    {"auth_ext_invalid_hmac", "authentication trailer with a wrong HMAC"},
    {"auth_ext_stale", "authentication trailer outside the time window"},
    {"auth_ext_replay", "authentication trailer seen before"},
    {"addr_list_err", "address count mismatch"},
    {"addr_list_err", "address list mismatch"},
    {"family_err", "wrong address family"},
    {"kind_err", "multicast/unicast mismatch"},
    {"unicast_src_err", "source is not a unicast peer"},
    {"own_packet", "own advert received"},
}};

std::uint8_t octet(Bytes bytes, std::size_t index) { return std::to_integer<std::uint8_t>(bytes[index]); }

void put_octet(std::span<std::byte> bytes, std::size_t index, unsigned value) {
  bytes[index] = static_cast<std::byte>(value & 0xff);
}

bool has_pseudo_header(Version version, Family family, ChecksumScope scope) {
  return family == Family::ipv6 || (version == Version::v3 && scope == ChecksumScope::with_pseudo_header);
}

/// Returns the bytes that the checksum covers. `message` includes a trailer of `trailer` bytes.
Bytes checksummed_bytes(Bytes message, std::size_t trailer, Family family) {
  return family == Family::ipv6 ? message : message.first(message.size() - trailer);
}

/// The forms of the checksum that are correct for a message.
struct ValidChecksums {
  bool message_only = false;
  bool with_pseudo_header = false;
};

/// The sum over a message with a correct checksum is all ones.
ValidChecksums valid_checksums(Bytes message, Version version, const Arrival &arrival) {
  const auto sum = sum_words(message);
  const auto pseudo_header = sum_pseudo_header(arrival.source, arrival.destination, ip_protocol, message.size());
  const bool ipv4 = arrival.source.family() == Family::ipv4;
  return {.message_only = ipv4 && fold_sum(sum) == 0xffff,
          .with_pseudo_header = (!ipv4 || version == Version::v3) && fold_sum(sum + pseudo_header) == 0xffff};
}

bool has_auth_data(Version version, Family family) { return version == Version::v2 && family == Family::ipv4; }

/// Returns the size of the header and the authentication data.
std::size_t bare_size(Version version, Family family) {
  return advert_header_size + (has_auth_data(version, family) ? auth_data_size : 0);
}

std::size_t message_size(Version version, Family family, std::size_t addresses) {
  return bare_size(version, family) + addresses * base::address_size(family);
}

/// Returns how many addresses fit into `capacity` bytes, of which `taken` are in use, and into the count field.
std::size_t addresses_fitting(std::size_t capacity, std::size_t taken, Family family) {
  return capacity < taken ? 0 : std::min((capacity - taken) / base::address_size(family), max_addresses);
}

bool is_frame_padding(std::size_t received, std::size_t expected, Family family) {
  return (received - expected) % 4 == 0 && ip_header_size(family) + received <= minimal_frame;
}

bool is_known(std::uint8_t version) {
  return version == std::to_underlying(Version::v2) || version == std::to_underlying(Version::v3);
}

std::uint8_t version_of(Bytes message) { return octet(message, 0) >> 4; }

/// Returns the size that the message's address count implies.
std::size_t claimed_size(Bytes message, Family family) {
  return message_size(static_cast<Version>(version_of(message)), family, octet(message, 3));
}

bool has_trailer(Bytes message, Family family, Trailer trailer) {
  return trailer == Trailer::hmac && message.size() == claimed_size(message, family) + hmac_trailer_size;
}

bool has_unknown_auth(Bytes message) {
  return static_cast<Version>(version_of(message)) == Version::v2 &&
         octet(message, 4) > std::to_underlying(AuthType::ah);
}

std::optional<RejectReason> length_fault(Bytes message, Family family, Trailer trailer) {
  if (message.size() < advert_header_size) return RejectReason::truncated;
  if (!is_known(version_of(message))) return std::nullopt;
  const auto expected = claimed_size(message, family);
  if (message.size() < expected) return RejectReason::truncated;
  if (has_trailer(message, family, trailer)) return std::nullopt;
  if (message.size() == expected || is_frame_padding(message.size(), expected, family)) return std::nullopt;
  // A vendor's authentication, such as Cisco's MD5, appends its digest.
  return has_unknown_auth(message) ? RejectReason::auth_type_unknown : RejectReason::length;
}

base::Centiseconds interval_of(Bytes message, Version version) {
  if (version == Version::v2) return std::chrono::seconds{octet(message, 5)};
  return base::Centiseconds{load_big<std::uint16_t>(message, 4) & max_v3_interval};
}

std::optional<RejectReason> header_fault(Bytes message, const Arrival &arrival) {
  if (arrival.destination.is_multicast() && arrival.ttl != required_ttl) return RejectReason::ttl;
  if (!is_known(version_of(message))) return RejectReason::version;
  if (has_unknown_auth(message)) return RejectReason::auth_type_unknown;
  const auto version = static_cast<Version>(version_of(message));
  if (interval_of(message, version).count() == 0) return RejectReason::interval;
  if ((octet(message, 0) & 0x0f) != advertisement_type) return RejectReason::type;
  return std::nullopt;
}

/// Decodes a message whose length and header are valid.
Advert read(Bytes message, Family family) {
  Advert advert;
  advert.version = static_cast<Version>(version_of(message));
  advert.vrid = base::Vrid{octet(message, 1)};
  advert.priority = base::Priority{octet(message, 2)};
  advert.interval = interval_of(message, advert.version);
  const auto packed = octet(message, 3) * base::address_size(family);
  advert.addresses = AddressList{family, message.subspan(advert_header_size, packed)};
  if (advert.version == Version::v3) return advert;
  advert.auth = static_cast<AuthType>(octet(message, 4));
  if (!has_auth_data(advert.version, family)) return advert;
  std::ranges::copy(message.subspan(advert_header_size + packed, auth_data_size), advert.auth_data.begin());
  return advert;
}

/// Writes bytes 4 and 5, in which the versions differ.
void put_interval(const Advert &advert, std::span<std::byte> message) {
  if (advert.version == Version::v3) {
    store_big(message, 4, static_cast<std::uint16_t>(advert.interval.count() & max_v3_interval));
    return;
  }
  put_octet(message, 4, std::to_underlying(advert.auth));
  put_octet(message, 5, static_cast<unsigned>(std::chrono::floor<std::chrono::seconds>(advert.interval).count()));
}

void put_checksum(const Advert &advert, const IpAddress &source, const IpAddress &destination,
                  std::span<std::byte> message, ChecksumScope scope) {
  store_big<std::uint16_t>(message, checksum_offset, 0);
  const auto covered = checksummed_bytes(message, advert.trailer.size(), source.family());
  auto sum = sum_words(covered);
  if (has_pseudo_header(advert.version, source.family(), scope))
    sum += sum_pseudo_header(source, destination, ip_protocol, covered.size());
  store_big(message, checksum_offset, finish_checksum(sum));
}

std::optional<RejectReason> peer_fault(const Arrival &arrival, std::span<const Peer> peers) {
  if (peers.empty()) return std::nullopt;
  const auto peer = std::ranges::find(peers, arrival.source, &Peer::address);
  if (peer == peers.end()) return RejectReason::unicast_source;
  if (arrival.ttl < peer->min_ttl || arrival.ttl > peer->max_ttl) return RejectReason::ttl;
  return std::nullopt;
}

std::optional<RejectReason> auth_fault(const Advert &advert, const Arrival &arrival, const Expectation &expected) {
  if (arrival.authenticated != expected.authenticated) return RejectReason::auth_type_mismatch;
  if (advert.version != Version::v2) return std::nullopt;
  if (advert.auth != expected.auth) return RejectReason::auth_type_mismatch;
  const bool has_password = advert.auth == AuthType::pass && advert.addresses.family() == Family::ipv4;
  if (has_password && advert.auth_data != expected.auth_data) return RejectReason::auth_failure;
  if (advert.interval != expected.interval) return RejectReason::interval;
  return std::nullopt;
}

std::optional<RejectReason> sender_fault(const Arrival &arrival, const Expectation &expected) {
  if (arrival.destination.is_multicast() == expected.unicast) return RejectReason::kind;
  return expected.unicast ? peer_fault(arrival, expected.peers) : std::nullopt;
}

bool is_own(const Advert &advert, const Arrival &arrival, const Expectation &expected) {
  if (arrival.source != expected.own_address) return false;
  return !expected.own_priority || advert.priority == *expected.own_priority ||
         advert.priority == base::resign_priority;
}

std::optional<RejectReason> reject(const Advert &advert, const Arrival &arrival, const Expectation &expected) {
  if (is_own(advert, arrival, expected)) return RejectReason::own_packet;
  if (advert.version != expected.version) return RejectReason::version;
  if (advert.addresses.family() != expected.family) return RejectReason::family;
  if (const auto fault = auth_fault(advert, arrival, expected)) return fault;
  return sender_fault(arrival, expected);
}

std::optional<RejectReason> address_remark(const AddressList &heard, const AddressList &own) {
  if (heard.has_same(own)) return std::nullopt;
  return heard.size() != own.size() ? RejectReason::address_count : RejectReason::address_list;
}

}  // namespace

IpAddress AddressList::operator[](std::size_t index) const {
  const auto size = base::address_size(family_);
  return IpAddress{family_, packed_.subspan(index * size, size)};
}

bool AddressList::contains(const IpAddress &address) const {
  for (std::size_t index = 0; index < size(); ++index)
    if ((*this)[index] == address) return true;
  return false;
}

bool AddressList::has_same(const AddressList &other) const {
  // The usual case, and the only one without a search, is the same list in the same order.
  if (std::ranges::equal(packed_, other.packed_)) return true;
  if (size() != other.size()) return false;
  for (std::size_t index = 0; index < other.size(); ++index)
    if (!contains(other[index])) return false;
  return true;
}

bool AddressList::shares_any(const AddressList &other) const {
  for (std::size_t index = 0; index < other.size(); ++index)
    if (contains(other[index])) return true;
  return false;
}

AddressList AddressList::first(std::size_t count) const {
  return {family_, packed_.first(std::min(count, size()) * base::address_size(family_))};
}

RejectText describe(RejectReason reason) { return reject_texts[std::to_underlying(reason)]; }

std::expected<Advert, RejectReason> decode(Bytes message, const Arrival &arrival, Trailer trailer) {
  const auto family = arrival.source.family();
  if (const auto fault = length_fault(message, family, trailer)) return std::unexpected(*fault);
  if (const auto fault = header_fault(message, arrival)) return std::unexpected(*fault);
  const auto size = claimed_size(message, family);
  auto advert = read(message.first(size), family);
  if (has_trailer(message, family, trailer)) advert.trailer = message.subspan(size);
  const auto covered = checksummed_bytes(message.first(size + advert.trailer.size()), advert.trailer.size(), family);
  const auto valid = valid_checksums(covered, advert.version, arrival);
  if (!valid.message_only && !valid.with_pseudo_header) return std::unexpected(RejectReason::checksum);
  if (advert.vrid.value() == 0) return std::unexpected(RejectReason::vrid);
  if (advert.version == Version::v3 && family == Family::ipv4 && valid.message_only != valid.with_pseudo_header)
    advert.checksum = valid.message_only ? ChecksumScope::message_only : ChecksumScope::with_pseudo_header;
  return advert;
}

std::optional<ClaimedAdvert> read_claimed(Bytes message, Family family) {
  if (message.size() < advert_header_size) return std::nullopt;
  const bool v2 = version_of(message) == std::to_underlying(Version::v2);
  const bool is_carp = v2 && octet(message, 3) == carp_auth_words && message.size() == carp_size;
  const std::size_t count = is_carp ? 0 : octet(message, 3);
  return ClaimedAdvert{.version = version_of(message),
                       .vrid = claimed_vrid(message),
                       .priority = base::Priority{octet(message, 2)},
                       .interval = interval_of(message, v2 ? Version::v2 : Version::v3),
                       .address_count = count,
                       .addresses = AddressList{family, message.subspan(advert_header_size)}.first(count),
                       .is_carp = is_carp};
}

base::Vrid claimed_vrid(Bytes message) { return base::Vrid{message.size() < 2 ? std::uint8_t{0} : octet(message, 1)}; }

std::size_t max_addresses_for_mtu(std::size_t mtu, Version version, Family family, std::size_t around) {
  return addresses_fitting(mtu, ethernet_header_size + ip_header_size(family) + bare_size(version, family) + around,
                           family);
}

std::size_t encoded_size(const Advert &advert) {
  const auto addresses = std::min(advert.addresses.size(), max_addresses);
  return message_size(advert.version, advert.addresses.family(), addresses) + advert.trailer.size();
}

std::size_t encode(const Advert &advert, const IpAddress &source, const IpAddress &destination,
                   std::span<std::byte> buffer, ChecksumScope scope) {
  const auto family = advert.addresses.family();
  const auto around = bare_size(advert.version, family) + advert.trailer.size();
  if (buffer.size() < around) return 0;
  const auto addresses = advert.addresses.first(addresses_fitting(buffer.size(), around, family));
  const auto message = buffer.first(around + addresses.packed().size());
  put_octet(message, 0, static_cast<unsigned>(advert.version) << 4 | advertisement_type);
  put_octet(message, 1, advert.vrid.value());
  put_octet(message, 2, advert.priority.value());
  put_octet(message, 3, static_cast<unsigned>(addresses.size()));
  put_interval(advert, message);
  auto rest = std::ranges::copy(addresses.packed(), message.subspan(advert_header_size).begin()).out;
  if (has_auth_data(advert.version, family)) rest = std::ranges::copy(advert.auth_data, rest).out;
  std::ranges::copy(advert.trailer, rest);
  put_checksum(advert, source, destination, message, scope);
  return message.size();
}

Mismatch mismatch(const Advert &advert, const Arrival &arrival, const Expectation &expected) {
  Mismatch found;
  found.reject = reject(advert, arrival, expected);
  if (found.reject) return found;
  if (expected.check_addresses) found.addresses = address_remark(advert.addresses, expected.addresses);
  found.interval_differs = advert.interval != expected.interval;
  return found;
}

}  // namespace sempervivum::vrrp
