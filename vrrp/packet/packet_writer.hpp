/// Reads and writes the fields of a packet in network byte order, and computes its checksum.
#pragma once

#include <algorithm>
#include <boost/endian/conversion.hpp>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <span>

#include "base/address.hpp"

namespace sempervivum::vrrp {

/// Returns the number in network order at `offset`. The caller must check the length; subspan() asserts it.
template <std::unsigned_integral Number>
Number load_big(std::span<const std::byte> bytes, std::size_t offset) {
  const auto *field = reinterpret_cast<const unsigned char *>(bytes.subspan(offset, sizeof(Number)).data());
  return boost::endian::endian_load<Number, sizeof(Number), boost::endian::order::big>(field);
}

/// Writes a number in network order at `offset`, under the same condition.
template <std::unsigned_integral Number>
void store_big(std::span<std::byte> bytes, std::size_t offset, Number value) {
  auto *field = reinterpret_cast<unsigned char *>(bytes.subspan(offset, sizeof(Number)).data());
  boost::endian::endian_store<Number, sizeof(Number), boost::endian::order::big>(field, value);
}

/// The caller must provide a buffer that is large enough.
class ByteWriter {
 public:
  explicit ByteWriter(std::span<std::byte> buffer) : buffer_{buffer} {}

  void put8(unsigned value) { buffer_[used_++] = static_cast<std::byte>(value & 0xff); }
  void put16(unsigned value) {
    put8(value >> 8);
    put8(value);
  }
  void put(std::span<const std::byte> bytes) {
    std::ranges::copy(bytes, buffer_.subspan(used_).begin());
    used_ += bytes.size();
  }
  /// Writes `bytes`, truncated or padded with zeros to `size`.
  void put_padded(std::span<const std::byte> bytes, std::size_t size) {
    const auto shown = bytes.first(std::min(bytes.size(), size));
    put(shown);
    std::ranges::fill(buffer_.subspan(used_, size - shown.size()), std::byte{0});
    used_ += size - shown.size();
  }
  std::size_t used() const { return used_; }

 private:
  std::span<std::byte> buffer_;
  std::size_t used_ = 0;
};

// The Internet checksum (RFC 1071) in the two steps that pseudo headers need.

/// Returns the unfolded sum of 16-bit words in network order. A last odd byte is the high half of a word.
std::uint64_t sum_words(std::span<const std::byte> bytes);

/// Returns the sum of the pseudo header: addresses, protocol and length, for IPv4 (RFC 793) and IPv6 (RFC 8200 section
/// 8.1) alike.
std::uint64_t sum_pseudo_header(const base::IpAddress &source, const base::IpAddress &destination,
                                std::uint8_t protocol, std::size_t length);

/// Folds the sum without complementing it. Data with a correct checksum gives 0xffff.
std::uint16_t fold_sum(std::uint64_t sum);

/// Returns the value for the checksum field, which must have been summed as 0.
inline std::uint16_t finish_checksum(std::uint64_t sum) { return static_cast<std::uint16_t>(~fold_sum(sum)); }

}  // namespace sempervivum::vrrp
