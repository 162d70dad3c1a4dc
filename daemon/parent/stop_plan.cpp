#include "daemon/parent/stop_plan.hpp"

namespace sempervivum::daemon {
namespace {

/// VRRP stops first. IPVS must keep balancing while this node still answers for a VIP, and the BFD sessions must stay
/// up while a peer takes over. So the other children wait for a successor only if no VRRP process is terminated.
void plan_children(const StopFacts &facts, StopPlan &plan) {
  const auto can_wait = [&](ChildKind kind) { return plan.hands_over && facts.children[kind] == ChildState::working; };
  const bool terminates_vrrp = facts.children[ChildKind::vrrp] != ChildState::absent && !can_wait(ChildKind::vrrp);
  for (const auto &child : child_table) {
    if (facts.children[child.kind] == ChildState::absent) continue;
    if (terminates_vrrp && child.kind != ChildKind::vrrp)
      plan.children[child.kind] = ChildStop::terminate_after_vrrp;
    else
      plan.children[child.kind] = can_wait(child.kind) ? ChildStop::hand_over : ChildStop::terminate;
    plan.terms[child.kind].ends_checks = facts.has_service_socket;
  }
  plan.terms[ChildKind::vrrp].starts_no_checks = plan.records_restart && facts.series.delays_scripts;
  plan.terms[ChildKind::checkers].stops_after_vrrp = can_wait(ChildKind::vrrp);
}

/// Describes the daemon's own script that has asked for the stop, if there is one.
std::optional<std::string> asking_script(const StopFacts &facts, bool records_restart) {
  if (facts.script) return "the script with " + *facts.script;
  if (records_restart && facts.series.is_by_script)
    return "a track script that seems to restart the daemon at each run";
  return std::nullopt;
}

/// Returns what prevents the handover of a daemon that may be started again. A script that asks for a stop wants a
/// failover.
std::optional<std::string> handover_obstacle(const StopFacts &facts, const std::optional<std::string> &script) {
  if (facts.ends_container) return "There is no handover, because the container ends with this stop";
  if (script) return "There is no handover, so that the VIPs move: " + *script + " has asked for this stop";
  if (facts.children[ChildKind::vrrp] == ChildState::starting)
    return "There is no handover, because the VRRP process has not completed its start";
  if (facts.denial) return "A handover is denied, so this is an ordinary stop: " + *facts.denial;
  return std::nullopt;
}

}  // namespace

StopPlan plan_stop(const StopFacts &facts) {
  const bool is_signalled = facts.cause == StopCause::signal;
  const bool wants_handover = facts.has_handover_option && facts.cause != StopCause::failure && !facts.is_final;
  StopPlan plan;
  plan.records_restart = wants_handover && is_signalled && !facts.ends_container && facts.has_track_scripts;
  const auto script = asking_script(facts, plan.records_restart);
  if (wants_handover) plan.why_no_handover = handover_obstacle(facts, script);
  plan.hands_over = wants_handover && !plan.why_no_handover;
  plan_children(facts, plan);
  plan.ends_checks = facts.is_sent_by_systemd;
  plan.is_by_script = script.has_value();
  // A platform such as OpenStack Neutron runs a daemon with its own pid file for each router, and signals it to stop.
  // A script or systemd may be restarting such a daemon instead.
  plan.leaves_no_files = facts.has_own_pid_file && !script && !facts.has_service_manager && !facts.is_sent_by_systemd;
  if (is_signalled) plan.asked_by = script.value_or(facts.sender.value_or("a signal"));
  return plan;
}

}  // namespace sempervivum::daemon
