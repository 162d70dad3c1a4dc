#include "daemon/ipc/handover_snapshot.hpp"

#include "catch.hpp"
#include "daemon/ipc/byte_stream.hpp"

namespace handover_snapshot_test {

using namespace sempervivum::daemon;
using namespace std::string_view_literals;

namespace {

std::string with_size(std::uint32_t size, std::string_view stream) {
  return ByteWriter{}.put(size).take().append(stream);
}

}  // namespace

TEST_CASE("a snapshot is written as zlib writes it without compression") {
  CHECK(encode_handover_snapshot("abc") == with_size(3, "\x78\x01\x01\x03\x00\xfc\xff\x61\x62\x63\x02\x4d\x01\x27"sv));
}

TEST_CASE("a snapshot of any number of blocks is read back") {
  const auto size = GENERATE(0U, 1U, 65535U, 65536U, 300000U);
  std::string snapshot;
  for (unsigned at = 0; at < size; ++at) snapshot += static_cast<char>(at * 7 % 251);
  CHECK(decode_handover_snapshot(encode_handover_snapshot(snapshot)) == snapshot);
}

TEST_CASE("a damaged snapshot is refused") {
  const auto good = encode_handover_snapshot("abc");
  for (std::size_t size = 0; size < good.size(); ++size) CHECK_FALSE(decode_handover_snapshot(good.substr(0, size)));
  for (const auto size : {2U, 4U, 0x3fffffffU, 0x7fffffffU})
    CHECK_FALSE(decode_handover_snapshot(with_size(size, std::string_view{good}.substr(sizeof size))));
  auto changed = good;
  changed[changed.find('b')] = 'x';
  CHECK_FALSE(decode_handover_snapshot(changed));
}

}  // namespace handover_snapshot_test
