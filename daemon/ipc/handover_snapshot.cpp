#include "daemon/ipc/handover_snapshot.hpp"

#include <boost/beast/zlib/inflate_stream.hpp>
#include <cstdint>

#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::uint32_t max_snapshot_size = 1U << 30U;
/// Deflate needs at least two bits for its longest match, which has 258 bytes.
constexpr std::size_t max_compression_ratio = 1032;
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
  namespace zlib = boost::beast::zlib;
  std::uint32_t size = 0;
  const auto prefix = sizeof size + zlib_header.size();
  if (bytes.size() < prefix || !ByteReader{bytes}.read(size) || size > max_snapshot_size) return std::nullopt;
  // A damaged size must not cost a gigabyte of memory.
  if (size / max_compression_ratio > bytes.size()) return std::nullopt;
  std::string snapshot(size, '\0');
  zlib::z_params buffers;
  buffers.next_in = bytes.data() + prefix;
  buffers.avail_in = bytes.size() - prefix;
  buffers.next_out = snapshot.data();
  buffers.avail_out = snapshot.size();
  boost::system::error_code error;
  zlib::inflate_stream{}.write(buffers, zlib::Flush::finish, error);
  if (error != zlib::error::end_of_stream || buffers.avail_out != 0 || !bytes.ends_with(zlib_trailer(snapshot)))
    return std::nullopt;
  return snapshot;
}

}  // namespace sempervivum::daemon
