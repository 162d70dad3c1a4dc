#include "daemon/ipc/handover_snapshot.hpp"

#include <algorithm>
#include <cstdint>

#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::size_t block_header_size = 5;
constexpr std::size_t max_stored_block = 0xffff;
/// Deflate with a window of 32 KiB.
constexpr std::string_view zlib_header = "\x78\x01";

/// The Adler-32 checksum that ends a zlib stream.
std::string zlib_trailer(std::string_view data) {
  constexpr std::uint32_t modulus = 65521;
  std::uint32_t low = 1;
  std::uint32_t high = 0;
  for (const char byte : data) {
    low = (low + static_cast<unsigned char>(byte)) % modulus;
    high = (high + low) % modulus;
  }
  return {static_cast<char>(high >> 8U), static_cast<char>(high), static_cast<char>(low >> 8U), static_cast<char>(low)};
}

/// RFC 1951, section 3.2.4.
std::string stored_block(std::string_view data, bool is_last) {
  std::string block(1, is_last ? '\1' : '\0');
  for (const auto length : {data.size(), ~data.size()})
    block += {static_cast<char>(length), static_cast<char>(length >> 8U)};
  return block.append(data);
}

}  // namespace

std::string encode_handover_snapshot(std::string_view snapshot) {
  auto bytes = ByteWriter{}.put(static_cast<std::uint32_t>(snapshot.size())).take();
  bytes += zlib_header;
  auto rest = snapshot;
  do {
    const auto data = rest.substr(0, max_stored_block);
    rest.remove_prefix(data.size());
    bytes += stored_block(data, rest.empty());
  } while (!rest.empty());
  return bytes + zlib_trailer(snapshot);
}

std::optional<std::string> decode_handover_snapshot(std::string_view bytes) {
  std::uint32_t size = 0;
  if (!ByteReader{bytes}.read(size)) return std::nullopt;
  std::string snapshot;
  auto at = sizeof size + zlib_header.size() + block_header_size;
  for (; snapshot.size() < size && at < bytes.size(); at += max_stored_block + block_header_size)
    snapshot += bytes.substr(at, std::min(max_stored_block, size - snapshot.size()));
  // A snapshot has only one encoding, so this checks the size, the headers and the checksum.
  if (encode_handover_snapshot(snapshot) != bytes) return std::nullopt;
  return snapshot;
}

}  // namespace sempervivum::daemon
