#include "bfd/packet.hpp"

#include <random>
#include <vector>

#include "catch.hpp"

namespace packet_test {

using namespace sempervivum::bfd;
using namespace std::chrono_literals;

namespace {

const Packet sample{.diagnostic = Diagnostic::neighbor_signaled_down,
                    .state = State::up,
                    .poll = true,
                    .demand = true,
                    .multiplier = 3,
                    .my_discriminator = 0x01020304,
                    .your_discriminator = 0xfffefdfc,
                    .desired_min_tx = 50ms,
                    .required_min_rx = 100ms};

std::vector<std::byte> bytes_of(const Packet &packet) {
  const auto bytes = encode(packet);
  return {bytes.begin(), bytes.end()};
}

}  // namespace

TEST_CASE("a packet is encoded as RFC 5880 specifies") {
  const std::vector<unsigned> expected{0x23, 0xe2, 3,    24,   0x01, 0x02, 0x03, 0x04, 0xff, 0xfe, 0xfd, 0xfc,
                                       0,    0,    0xc3, 0x50, 0,    1,    0x86, 0xa0, 0,    0,    0,    0};
  std::vector<unsigned> found;
  for (const auto byte : encode(sample)) found.push_back(std::to_integer<unsigned>(byte));
  CHECK(found == expected);
  CHECK(decode(bytes_of(sample)).value() == sample);
}

TEST_CASE("padding after a packet is ignored") {
  auto bytes = bytes_of(sample);
  bytes.resize(64);
  CHECK(decode(bytes).value() == sample);
}

TEST_CASE("each kind of invalid packet is rejected with its reason") {
  struct Row {
    const char *text;
    RejectReason reason;
    void (*damage)(std::vector<std::byte> &);
  };
  const Row rows[] = {
      {"Packet is too small: 23 bytes", RejectReason::too_short, [](auto &bytes) { bytes.pop_back(); }},
      {"Packet size mismatch: length field: 25 bytes, buffer size: 24 bytes", RejectReason::wrong_length,
       [](auto &bytes) { bytes[3] = std::byte{25}; }},
      {"Packet size mismatch: length field: 5 bytes, buffer size: 24 bytes", RejectReason::wrong_length,
       [](auto &bytes) { bytes[3] = std::byte{5}; }},
      {"Packet is of unsupported version: 2", RejectReason::wrong_version,
       [](auto &bytes) { bytes[0] = std::byte{0x40}; }},
      {"Packet 'detection multiplier' field is zero", RejectReason::no_multiplier, [](auto &bytes) { bytes[2] = {}; }},
      {"Packet has 'multipoint' flag", RejectReason::multipoint, [](auto &bytes) { bytes[1] |= std::byte{1}; }},
      {"Packet 'my discriminator' field is zero", RejectReason::no_my_discriminator,
       [](auto &bytes) { std::fill_n(bytes.begin() + 4, 4, std::byte{}); }},
      {"Packet 'your discriminator' field is zero and 'state' field is not Down or AdminDown",
       RejectReason::no_your_discriminator, [](auto &bytes) { std::fill_n(bytes.begin() + 8, 4, std::byte{}); }},
      {"Packet has both poll and final  flags set", RejectReason::poll_and_final,
       [](auto &bytes) { bytes[1] |= std::byte{0x10}; }},
      {"Packet has invalid 'diag' field: 9", RejectReason::wrong_diagnostic,
       [](auto &bytes) { bytes[0] = std::byte{0x29}; }},
      {"auth bit is set, but no authentication  is in use", RejectReason::authenticated,
       [](auto &bytes) { bytes[1] |= std::byte{4}; }},
  };
  for (const auto &[text, reason, damage] : rows) {
    INFO(text);
    auto bytes = bytes_of(sample);
    damage(bytes);
    const auto packet = decode(bytes);
    REQUIRE_FALSE(packet);
    CHECK(packet.error().reason == reason);
    CHECK(to_string(packet.error()) == text);
  }
}

TEST_CASE("any input is either a packet that can be encoded again or is rejected with a reason") {
  std::mt19937 random{7};
  std::size_t taken = 0;
  for (int round = 0; round < 20000; ++round) {
    auto bytes = bytes_of(sample);
    for (int change = 0; change < 2; ++change) bytes[random() % bytes.size()] = static_cast<std::byte>(random());
    bytes.resize(bytes.size() - (random() % 8 == 0 ? random() % 25 : 0));
    const auto packet = decode(bytes);
    if (packet) ++taken;
    if (packet) CHECK(decode(bytes_of(*packet)).value() == *packet);
  }
  CHECK(taken > 1000);
}

}  // namespace packet_test
