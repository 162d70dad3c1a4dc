// Saves and restores the state of an Engine for a handover.
#include <chrono>
#include <utility>

#include "checkers/engine_service.hpp"

namespace sempervivum::checkers {

void Engine::prepare_hand_over(std::function<void()> done) {
  scripts_.release();
  when_settled(std::move(done));
}

HandoverState Engine::hand_over() {
  HandoverState state{.sessions = {sessions_.begin(), sessions_.end()}};
  for (const auto &service : services_) {
    auto &servers = state.services.emplace_back(service->virtual_server.state()).servers;
    for (std::size_t server = 0; server < service->changed_at.size(); ++server)
      servers[server].since = std::chrono::nanoseconds{service->changed_at[server].time_since_epoch()}.count();
    for (const auto &check : service->checks)
      if (check->verdict().checked()) servers[check->id().server].checks[check->id().check].proven = true;
  }
  if (const auto &timeouts = table_.original_timeouts())
    state.original_timeouts = {timeouts->tcp, timeouts->tcp_fin, timeouts->udp};
  halt();
  scripts_.release();
  // The successor changes ping_group_range again, and must find the host's own value.
  may_ping_.reset();
  return state;
}

void Engine::restore_settings(const HandoverState &state) {
  sessions_.insert(state.sessions.begin(), state.sessions.end());
  if (const auto &timeouts = state.original_timeouts; timeouts.size() == 3)
    table_.restore_original_timeouts({timeouts[0], timeouts[1], timeouts[2]});
}

bool Engine::restore(Service &service, const SavedService &state) {
  if (!service.virtual_server.restore(state, table_.picture())) return false;
  for (const auto &server : state.servers) service.changed_at.emplace_back(std::chrono::nanoseconds{server.since});
  return true;
}

}  // namespace sempervivum::checkers
