#include "vrrp/engine/engine.hpp"

namespace sempervivum::vrrp {
namespace {

// The previous process has notified scripts and FIFOs of the state; only the observer is new.
void report_inherited_state(const Instance &instance, Observer &observer) {
  const auto &router = instance.router();
  if (const auto event = event_of(router.state()))
    observer.note({{Subject::Kind::instance, instance.plan().name}, *event, router.priority()}, &instance);
}

}  // namespace

HandoverState Engine::hand_over() {
  orders_.cancel_switchovers(base::Clock::now());
  early_runner_.reset();
  examiner_.stop();
  const auto restart_peer_timers = [this] {
    for (const auto &instance : instances_) instance->send_advert_now();
    sockets_.flush();
  };
  // Aborting waits for a list of the host's sockets, if one is being read.
  if (resetter_.is_running()) restart_peer_timers();
  resetter_.abort();
  deferred_effects_.finish();
  // The successor does not know which notify scripts are still waiting.
  notify_scripts_.release();
  restart_peer_timers();
  HandoverState handover_state;
  handover_state.scripts = scripts_.verdicts();
  handover_state.settings = host_setup_.settings().originals();
  for (const auto &instance : instances_)
    if (instance->router().state() != State::init) handover_state.instances.push_back(instance->handover_record());
  for (const auto &group : groups_.all()) handover_state.groups.emplace(group->plan().name, group->state());
  for (const auto &session : plan_.trackers.sessions)
    handover_state.sessions.emplace(session.name, trackers_.is_session_up(session.name));
  host_setup_.settings().forget();
  return handover_state;
}

/// Restores the last results of the trackers.
void Engine::recall(const HandoverState &handover_state) {
  scripts_.recall(handover_state.scripts);
  for (const auto &[session, up] : handover_state.sessions) trackers_.recall_bfd(session, up);
}

void Engine::take_over(const HandoverState &handover_state, base::Instant now) {
  host_setup_.settings().inherit(handover_state.settings);
  groups_.recall(handover_state.groups);
  for (const auto &instance : instances_) {
    const auto *before = handover_state.find(instance->plan().name, instance->plan().router.vrid);
    if (before == nullptr) continue;
    instance->resume(*before, now);
    report_inherited_state(*instance, options_.observer);
  }
}

}  // namespace sempervivum::vrrp
