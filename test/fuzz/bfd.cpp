// Any packets at any times to a BFD session: it makes progress, its next deadline is always
// known, and it sends only valid packets.
//
// Input: records of one byte, the milliseconds until something happens, and a datagram of
// 24 bytes; what is left at the end is a datagram as well.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <span>
#include <vector>

#include "bfd/session.hpp"

namespace {

using namespace sempervivum::bfd;

void require(bool truth) {
  if (!truth) std::abort();
}

void check_effects(const Effects &effects) {
  for (const auto &effect : effects) {
    const auto *sent = std::get_if<SendPacket>(&effect);
    if (sent == nullptr) continue;
    const auto bytes = encode(sent->packet);
    const auto again = decode(bytes);
    require(again || again.error().reason == RejectReason::no_your_discriminator);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t *data, std::size_t size) {
  std::span<const std::uint8_t> rest{data, size};
  sempervivum::base::Instant now{std::chrono::hours{1}};
  Session session{{}, 7};
  Effects effects;
  session.start(now, effects);
  while (!rest.empty()) {
    now += std::chrono::milliseconds{rest[0]};
    rest = rest.subspan(1);
    const auto length = std::min(rest.size(), packet_size);
    std::vector<std::byte> datagram(length);
    std::transform(rest.begin(), rest.begin() + static_cast<std::ptrdiff_t>(length), datagram.begin(),
                   [](std::uint8_t octet) { return std::byte{octet}; });
    rest = rest.subspan(length);
    effects.clear();
    if (session.next() <= now) session.pass(now, effects);
    require(session.next() > now);
    if (const auto packet = decode(datagram)) session.on_packet(*packet, now, effects);
    check_effects(effects);
  }
  return 0;
}
