#include "checkers/probes/udp_probe.hpp"

#include "checkers/probes/datagram.hpp"

namespace sempervivum::checkers {
namespace {

/// What is sent where no payload is configured.
constexpr std::string_view default_payload = "keepalived check";

std::span<const std::byte> payload_of(const UdpProbe &plan) {
  const std::string_view text = plan.payload ? std::string_view{*plan.payload} : default_payload;
  return std::as_bytes(std::span{text.data(), text.size()});
}

}  // namespace

Outcome evaluate_udp_reply(const UdpProbe &plan, std::span<const std::byte> reply) {
  // As in keepalived, the length is checked only if there is a pattern.
  if (!plan.reply) return good();
  if (reply.size() < plan.min_reply_length || reply.size() > plan.max_reply_length)
    return bad("reply of the wrong length");
  const auto &bytes = plan.reply->bytes;
  const auto &mask = plan.reply->mask;
  if (reply.size() < bytes.size()) return bad("reply data mismatch");
  for (std::size_t index = 0; index < bytes.size(); ++index) {
    const auto wanted = static_cast<std::byte>(bytes[index]);
    const auto bits = index < mask.size() ? static_cast<std::byte>(mask[index]) : std::byte{0xff};
    if (((reply[index] ^ wanted) & bits) != std::byte{0}) return bad("reply data mismatch");
  }
  return good();
}

Probing probe(const UdpProbe &plan, ProbeTools tools, base::Instant end) {
  Datagrams socket{tools, plan.target, end, std::size_t{plan.max_reply_length} + 1};
  if (auto failed = socket.send(payload_of(plan), Datagrams::LocalConnectError::fails)) co_return *failed;
  const auto reply = co_await socket.receive();
  if (reply.timed_out) co_return plan.require_reply ? timed_out("no reply", plan.target.timeout) : good();
  if (reply.error) co_return socket_failure(reply.error, bad(reply.error.message()));
  co_return plan.require_reply ? evaluate_udp_reply(plan, reply.bytes) : good();
}

}  // namespace sempervivum::checkers
