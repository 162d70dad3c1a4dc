// Saves and restores the state of a virtual server for a handover.
#include <algorithm>
#include <chrono>
#include <utility>

#include "checkers/virtual_server.hpp"

namespace sempervivum::checkers {
namespace {

/// The table has the method and the thresholds of a draining server, which the configuration no longer has.
std::optional<netlink::IpvsDestination> draining_destination(const SavedDrain &server, const ServicePlan &plan,
                                                             const netlink::IpvsTableState &table) {
  const auto address = base::IpAddress::parse(server.address);
  if (!address) return std::nullopt;
  for (const auto &entry : plan.entries) {
    const auto service = table.find(entry.key);
    if (service == table.end()) continue;
    for (auto destination : service->second.destinations) {
      const auto key = std::exchange(destination.key, {*address, server.port});
      if (destination_for(destination, entry.key).key == key) return destination;
    }
  }
  return std::nullopt;
}

}  // namespace

SavedService VirtualServer::state() const {
  SavedService state{.name = plan_->name, .quorum = quorum_};
  for (std::size_t index = 0; index < servers_.size(); ++index) {
    SavedServer server{.name = plan_->servers[index].name(),
                       .weight = servers_[index].weight,
                       .failed_in_drain = servers_[index].failed_in_drain};
    for (const auto &check : checks_of(index))
      server.checks.push_back({check.up, check.assumed.proven, check.contribution.amount, check.contribution.replaces});
    state.servers.push_back(std::move(server));
  }
  for (const auto &[name, destination, until] : draining_)
    state.draining.push_back({name, destination.key.address.to_string(), destination.key.port,
                              std::chrono::nanoseconds{until.time_since_epoch()}.count()});
  return state;
}

bool VirtualServer::restore(const SavedService &state, const netlink::IpvsTableState &table) {
  const auto is_same_server = [](const SavedServer &server, const ServerPlan &plan) {
    return server.name == plan.name() && server.checks.size() == plan.checks.size();
  };
  if (state.name != plan_->name || !std::ranges::equal(state.servers, plan_->servers, is_same_server)) return false;
  for (std::size_t index = 0; index < servers_.size(); ++index) {
    const auto &server = state.servers[index];
    servers_[index].weight = server.weight;
    servers_[index].failed_in_drain = server.failed_in_drain;
    for (std::size_t check = 0; check < server.checks.size(); ++check) {
      const auto &[up, proven, amount, replaces] = server.checks[check];
      checks_[number({index, check})] = {up, {up, proven}, {amount, replaces}};
    }
    update_alive(index);
  }
  for (const auto &server : state.draining)
    if (const auto destination = draining_destination(server, *plan_, table))
      draining_.push_back({server.name, *destination, base::Instant{std::chrono::nanoseconds{server.until}}});
  quorum_ = state.quorum;
  return true;
}

}  // namespace sempervivum::checkers
