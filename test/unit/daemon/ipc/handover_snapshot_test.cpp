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

/// The output of zlib at level 1, which earlier releases use, for twenty lines "vrrp_instance VI_1 {".
constexpr auto compressed =
    "\x78\x01\x2b\x2b\x2a\x2a\x88\xcf\xcc\x2b\x2e\x49\xcc\x4b\x4e\x55\x08\xf3\x8c\x37\x54\xa8\xe6\x2a\x1b\x15\x1c\x4c\x01\x02\x00\x47\x01\x94\xe9"sv;

}  // namespace

TEST_CASE("the compressed snapshot of an earlier release is read") {
  std::string text;
  for (int line = 0; line < 20; ++line) text += "vrrp_instance VI_1 {\n";
  CHECK(decode_handover_snapshot(with_size(420, compressed)) == text);
}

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
  const auto good = with_size(420, compressed);
  for (std::size_t size = 0; size < good.size(); ++size) CHECK_FALSE(decode_handover_snapshot(good.substr(0, size)));
  for (const auto size : {419U, 421U, 0x3fffffffU, 0x7fffffffU})
    CHECK_FALSE(decode_handover_snapshot(with_size(size, compressed)));
  auto changed = encode_handover_snapshot("abc");
  changed[changed.find('b')] = 'x';
  CHECK_FALSE(decode_handover_snapshot(changed));
}

}  // namespace handover_snapshot_test
