#include "vrrp/notify/instance_log.hpp"

#include "vrrp/plan/messages.hpp"

namespace sempervivum::vrrp {
namespace {

using base::Log;

/// Logs keepalived's line for the effect of an advert, including the lines that need -D.
void log_heard(const Log &log, const std::string &name, const Explain &decision) {
  const auto sender = decision.sender ? decision.sender->to_string() : std::string{};
  const auto theirs = decision.their_priority.value();
  const auto ours = decision.own_priority.value();
  switch (decision.why) {
    case Why::higher_priority: return log.info(messages::higher_priority, name, sender, theirs, ours);
    case Why::higher_address: return log.info(messages::higher_address, name, sender, theirs);
    case Why::kept_lower_priority: return log.info(messages::lower_priority_kept, name, sender, theirs, ours);
    case Why::kept_lower_address: return log.info(messages::lower_address_kept, name, sender, theirs);
    case Why::preempting: return log.info(messages::lower_priority_discarded, name, theirs, sender);
    case Why::master_resigned: return log.detail(messages::backup_resigned, name);
    case Why::rival_resigned: return log.detail(messages::master_resigned, name);
    case Why::preempted:
    case Why::awaiting_group:
    case Why::master_left:
    case Why::master_silent: return log.detail(messages::master_down, name);
    default: return;
  }
}

void log_state(const Log &log, const std::string &name, const Explain &decision) {
  const bool at_start = decision.why == Why::started && decision.from == State::init;
  log.info(base::runtime(at_start ? messages::entering_init : messages::entering_state), name, to_string(decision.to));
}

void log_release(const Log &log, const std::string &name, const Explain &decision) {
  const bool resigned = decision.why == Why::faulted || decision.why == Why::stopped || decision.why == Why::yielded;
  if (resigned) log.detail(messages::sent_zero, name);
  log.detail(messages::removing_vips, name);
}

/// Returns whether keepalived's line or another one already gives the reason.
bool needs_no_reason_line(Why why) {
  return why == Why::preempting || why == Why::priority_changed || why == Why::rival_resigned || why == Why::started;
}

}  // namespace

void log_decision(const Log &log, const std::string &name, const Explain &decision, std::string_view cause) {
  log_heard(log, name, decision);
  if (decision.why == Why::awaiting_successor) log.detail(messages::sent_zero, name);
  if (decision.why == Why::inherited) return log.info(messages::decision, name, to_string(decision));
  if (decision.from != decision.to && decision.to != State::init) log_state(log, name, decision);
  if (decision.from == State::master && decision.to != State::master) log_release(log, name, decision);
  if (decision.to == State::master && decision.from != State::master) log.detail(messages::setting_vips, name);
  if (!needs_no_reason_line(decision.why)) log.info(messages::decision, name, to_string(decision, cause));
}

void log_priority(const Log &log, const std::string &name, base::Priority before, base::Priority after) {
  if (before != after) log.info(messages::priority_change, name, before.value(), after.value());
}

void log_setting(const Log &log, const InstancePlan &plan) {
  if (!plan.routes.empty()) log.detail(messages::setting_routes, plan.name);
  if (!plan.rules.empty()) log.detail(messages::setting_rules, plan.name);
}

void log_removing(const Log &log, const InstancePlan &plan) {
  if (!plan.rules.empty()) log.detail(messages::removing_rules, plan.name);
  if (!plan.routes.empty()) log.detail(messages::removing_routes, plan.name);
}

}  // namespace sempervivum::vrrp
