// The option --await-link in the simulation. Every link has one gateway, which answers at once or not at all.
#include <algorithm>
#include <utility>

#include "vrrp/simulation/node.hpp"

namespace sempervivum::simulation {

vrrp::LinkWaiter::Site Node::waiter_site() {
  return {.targets = [](const vrrp::InstancePlan &plan) { return std::vector{base::IpAddress::any(plan.family)}; },
          .probe = [this](const auto &interface, const auto &target) { probes_.emplace_back(interface, target); },
          .report = [](const auto &, const auto &) {}};
}

void Node::await_link(vrrp::InstanceDriver &instance) {
  if (is_link_up(instance.plan().base_interface.view())) waiter_->begin(instance, std::max(now_, startup_delay_ends_));
}

void Node::probe_links(base::Instant now) {
  waiter_->expire(now);
  for (const auto &[interface, target] : std::exchange(probes_, {}))
    if (gateway_answers_) waiter_->hear(interface, target, now);
}

}  // namespace sempervivum::simulation
