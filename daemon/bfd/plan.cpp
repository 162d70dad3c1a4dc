#include "bfd/plan.hpp"

#include <algorithm>
#include <ranges>

namespace sempervivum::bfd {
namespace {

constexpr int single_hop_ttl = 255;
/// keepalived's default hop limit towards an IPv6 neighbour.
constexpr int keepalived_hop_limit = 64;

/// A neighbour on the same link should send TTL 255 (RFC 5881), as we do. keepalived's default for IPv6 is lower, so
/// that value is accepted unless a TTL is configured.
int min_accepted_ttl(const parser::BfdInstance &instance) {
  const bool ipv4 = instance.neighbor_ip->family() == base::Family::ipv4;
  const int expected = instance.ttl.value_or(static_cast<std::uint8_t>(ipv4 ? single_hop_ttl : keepalived_hop_limit));
  return instance.max_hops < 0 ? 0 : std::max(expected - instance.max_hops, 0);
}

std::chrono::microseconds micro(base::Duration duration) {
  return std::chrono::duration_cast<std::chrono::microseconds>(duration);
}

SessionPlan plan_of(const parser::BfdInstance &instance) {
  return {.name = instance.name,
          .neighbor = *instance.neighbor_ip,
          .interface = instance.neighbor_interface,
          .source = instance.source_ip,
          .timing = {.min_rx = micro(instance.min_rx),
                     .min_tx = micro(instance.min_tx),
                     .idle_tx = micro(instance.idle_tx),
                     .multiplier = instance.multiplier,
                     .passive = instance.passive},
          .ttl = instance.ttl.value_or(single_hop_ttl),
          .min_accepted_ttl = static_cast<std::uint8_t>(min_accepted_ttl(instance)),
          .port = instance.multihop ? multihop_port : single_hop_port,
          .for_vrrp = instance.vrrp || !instance.checker,
          .for_checkers = instance.checker || !instance.vrrp};
}

}  // namespace

std::vector<SessionPlan> make_plan(const std::vector<parser::BfdInstance> &instances) {
  return instances | std::views::transform(plan_of) | std::ranges::to<std::vector>();
}

}  // namespace sempervivum::bfd
