#include "vrrp/auth/auth_ah.hpp"

#include <algorithm>
#include <utility>

#include "vrrp/packet/packet_writer.hpp"

namespace sempervivum::vrrp {
namespace {

using Bytes = std::span<const std::byte>;

// RFC 2402 section 2
constexpr std::size_t ah_sequence_offset = 8;
constexpr std::size_t ah_digest_offset = 12;
constexpr std::size_t ah_digest_size = ah_header_size - ah_digest_offset;
constexpr unsigned length_in_words = ah_header_size / 4 - 2;

// RFC 791 section 3.1
constexpr std::size_t tos_offset = 1;
constexpr std::size_t fragment_offset = 6;
constexpr std::size_t ip_ttl_offset = 8;
constexpr std::size_t ip_checksum_offset = 10;
constexpr std::size_t ip_source_offset = 12;
constexpr std::size_t ip_destination_offset = 16;

Bytes source_of(const Ipv4Header &ip) { return Bytes{ip}.subspan(ip_source_offset, 4); }

bool is_multicast(const Ipv4Header &ip) {
  return base::IpAddress{base::Family::ipv4, Bytes{ip}.subspan(ip_destination_offset)}.is_multicast();
}

void clear(Ipv4Header &ip, std::size_t offset, std::size_t size) {
  std::ranges::fill(std::span{ip}.subspan(offset, size), std::byte{0});
}

/// Returns the header with zeros in the fields that may change in transit.
Ipv4Header immutable_part(Ipv4Header ip) {
  clear(ip, tos_offset, 1);
  clear(ip, fragment_offset, 2);
  clear(ip, ip_checksum_offset, 2);
  if (!is_multicast(ip)) clear(ip, ip_ttl_offset, 1);
  return ip;
}

/// Writes all fields except the digest.
void put_fields(AhHeader &header, const Ipv4Header &ip, std::uint32_t sequence) {
  ByteWriter writer{header};
  writer.put8(ip_protocol);
  writer.put8(length_in_words);
  writer.put16(0);
  writer.put(source_of(ip));
  store_big(header, ah_sequence_offset, sequence);
}

KeyedDigest::Value ah_digest_of(KeyedDigest &digest, const Ipv4Header &ip, const AhHeader &header, Bytes advert) {
  static constexpr std::array<std::byte, ah_digest_size> nothing{};
  return digest.of({immutable_part(ip), Bytes{header}.first(ah_digest_offset), nothing, advert});
}

}  // namespace

AhAuth::AhAuth(const AuthData &password) : digest_{KeyedDigest::Algorithm::md5, password} {}

void AhAuth::set_password(const AuthData &password) { digest_ = KeyedDigest{KeyedDigest::Algorithm::md5, password}; }

AhHeader AhAuth::seal(const Ipv4Header &ip, Bytes advert) {
  AhHeader header{};
  put_fields(header, ip, sequence_);
  const auto digest = ah_digest_of(digest_, ip, header, advert);
  std::ranges::copy(Bytes{digest}.first(ah_digest_size), header.begin() + ah_digest_offset);
  return header;
}

std::expected<Bytes, RejectReason> AhAuth::open(const Ipv4Header &ip, Bytes payload) {
  if (payload.size() < ah_header_size) return std::unexpected(RejectReason::truncated);
  const auto received = payload.first(ah_header_size);
  const auto advert = payload.subspan(ah_header_size);
  const auto sequence = load_big<std::uint32_t>(received, ah_sequence_offset);
  // Build the header that a peer would have sent, and compare all fields.
  AhHeader expected{};
  put_fields(expected, ip, sequence);
  const auto digest = ah_digest_of(digest_, ip, expected, advert);
  std::ranges::copy(Bytes{digest}.first(ah_digest_size), expected.begin() + ah_digest_offset);
  if (!same_digest(expected, received)) return std::unexpected(RejectReason::auth_failure);
  const bool accepts_any = std::exchange(accepts_any_sequence_, false);
  if (sequence <= sequence_ && !accepts_any) return std::unexpected(RejectReason::auth_sequence);
  sequence_ = sequence;
  return advert;
}

}  // namespace sempervivum::vrrp
