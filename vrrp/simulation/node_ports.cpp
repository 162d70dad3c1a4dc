// The option --fast-failover in the simulation. The service of script number N listens on port N + 1.
#include <algorithm>
#include <cstdint>

#include "vrrp/simulation/node.hpp"

namespace sempervivum::simulation {

vrrp::EarlySite Node::early_site() {
  const auto ports = [this] {
    std::vector<vrrp::ListeningPort> open;
    for (std::size_t at = 0; at < plan_->scripts.size(); ++at)
      if (passes(plan_->scripts[at].name)) open.push_back({.number = static_cast<std::uint16_t>(at + 1)});
    return std::optional{open};
  };
  const auto state = [this](const std::string &script) {
    const auto at = script_index(script);
    const auto &plan = plan_->scripts[at];
    return vrrp::ScriptState{checks_[at].tracker.settled_verdict(), plan.interval, checks_[at].last, plan.fall};
  };
  const auto notified_until = [this](base::Instant now) {
    return plan_->notifies ? std::optional{std::min(notified_until_, now)} : std::nullopt;
  };
  return {.instances = [this] { return drivers(); },
          .ports = ports,
          .script = state,
          .run = [this](const std::string &script, base::Instant now) { checks_[script_index(script)].next = now; },
          .report = [](const auto &, const auto &) {},
          .notified_until = notified_until};
}

void Node::set_restarting(bool restarting, base::Instant now) {
  restarting_ = restarting;
  note_port_change(now);
}

// The daemon needs at most one poll interval to see the change.
void Node::note_port_change(base::Instant now) {
  if (early_) ports_poll_ = std::min(ports_poll_, now + vrrp::PortWatch::poll_interval(plan_->scripts.size()));
}

base::Instant Node::early_deadline() const {
  return early_ ? std::min(ports_poll_, early_->deadline().value_or(vrrp::never)) : vrrp::never;
}

void Node::update_early_checks(base::Instant now) {
  ports_poll_ = vrrp::never;
  early_->update(now);
}

}  // namespace sempervivum::simulation
