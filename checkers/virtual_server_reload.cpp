// How a virtual server takes over state: from the IPVS table at start-up, and from its predecessor at a reload.
#include <algorithm>
#include <map>

#include "checkers/plan/messages.hpp"
#include "checkers/plan/succession.hpp"
#include "checkers/virtual_server.hpp"

namespace sempervivum::checkers {

void VirtualServer::assume(CheckId id, const Assumption &assumed) {
  auto &check = checks_[number(id)];
  check.up = assumed.up;
  check.assumed = assumed;
}

std::optional<std::uint32_t> VirtualServer::weight_in(const netlink::IpvsTableState &table,
                                                      const netlink::IpvsDestination &destination) const {
  for (const auto &entry : plan_->entries) {
    const auto found = table.find(entry.key);
    if (found == table.end()) continue;
    const auto &servers = found->second.destinations;
    const auto server = servers.find(destination_for(destination, entry.key));
    if (server != servers.end()) return server->weight;
  }
  return std::nullopt;
}

bool VirtualServer::is_known_to(const netlink::IpvsTableState &table) const {
  if (plan_->sorry && weight_in(table, plan_->sorry->destination)) return true;
  return std::ranges::any_of(plan_->servers,
                             [&](const auto &server) { return weight_in(table, server.destination).has_value(); });
}

void VirtualServer::adopt(const netlink::IpvsTableState &table) {
  if (!is_known_to(table)) return;
  for (std::size_t server = 0; server < servers_.size(); ++server) adopt(server, table);
}

// With inhibit_on_failure, weight 0 means a failed server, unless 0 is the configured weight. The table also has the
// weight that a misc_dynamic script has set.
void VirtualServer::adopt(std::size_t server, const netlink::IpvsTableState &table) {
  const auto &plan = plan_->servers[server];
  const auto state = servers_[server].state;
  const auto weight = weight_in(table, plan.destination);
  // A server that an operator has disabled is never in the table, so only its checks can determine its state.
  if (state == AdminState::off) return;
  const bool up =
      state == AdminState::drain ? weight.has_value() : weight && (*weight != 0 || !plan.inhibit || plan.weight() == 0);
  for (std::size_t check = 0; check < plan.checks.size(); ++check) {
    const auto &probe = plan.checks[check].probe;
    if (is_probed(probe)) assume({server, check}, {up});
    const auto *program = std::get_if<MiscProbe>(&probe);
    if (up && state == AdminState::ready && program != nullptr && program->dynamic)
      checks_[number({server, check})].contribution = {*weight, true};
  }
  update_alive(server);
}

// A changed check starts with the state of its predecessor, and a new check with the state of its server.
void VirtualServer::inherit(std::size_t server, const VirtualServer &before, std::size_t old) {
  const auto &plan = plan_->servers[server];
  const auto origins = predecessors(before.plan_->servers[old], plan);
  servers_[server].weight_before_reload = before.weight(old);
  servers_[server].failed_in_drain = before.servers_[old].failed_in_drain;
  for (std::size_t check = 0; check < origins.size(); ++check) {
    const CheckId id{server, check};
    const auto [place, same] = origins[check];
    if (place != Predecessor::none) checks_[number(id)] = before.checks_[before.number({old, place})];
    if (place != Predecessor::none && !same) assume(id, {check_up(id), true});
    if (place == Predecessor::none && is_probed(plan.checks[check].probe)) assume(id, {before.alive(old), true});
  }
  update_alive(server);
}

void VirtualServer::succeed(const VirtualServer &before, base::Instant now, Effects &effects) {
  std::multimap<netlink::IpvsDestinationKey, std::size_t> known;
  for (std::size_t index = 0; index < before.servers_.size(); ++index)
    known.emplace(before.plan_->servers[index].destination.key, index);
  std::vector<bool> kept(before.servers_.size());
  for (std::size_t index = 0; index < servers_.size(); ++index) {
    const auto &plan = plan_->servers[index];
    const auto found = known.find(plan.destination.key);
    if (found == known.end()) continue;
    const auto old = found->second;
    known.erase(found);
    servers_[index].origin = static_cast<std::uint32_t>(old);
    kept[old] = true;
    inherit(index, before, old);
  }
  take_draining(before);
  for (std::size_t index = 0; index < kept.size(); ++index) {
    if (kept[index]) continue;
    const auto &gone = before.plan_->servers[index];
    before.report_server_removed(gone, before.servers_[index].alive, effects);
    const bool used = before.servers_[index].alive && before.servers_[index].state != AdminState::off;
    if (used && plan_->drain > base::Duration::zero()) {
      draining_.push_back({gone.name(), gone.destination, now + plan_->drain});
      log(effects, "Draining service {} of VS {}", gone.name(), plan_->name);
    }
  }
  // A server may have been down because of a check that the reload has removed.
  for (std::size_t index = 0; index < servers_.size(); ++index)
    if (origin(index) != npos && alive(index) != before.alive(origin(index))) report_server_change(index, effects);
  quorum_ = before.quorum_;
  reloaded_ = true;
  update_quorum(effects);
}

bool VirtualServer::configures(const netlink::IpvsDestinationKey &key) const {
  return std::ranges::any_of(plan_->servers, [&](const auto &server) { return server.destination.key == key; });
}

void VirtualServer::take_draining(const VirtualServer &before) {
  if (plan_->drain == base::Duration::zero()) return;
  std::ranges::copy_if(before.draining_, std::back_inserter(draining_),
                       [this](const Draining &server) { return !configures(server.destination.key); });
}

std::optional<base::Instant> VirtualServer::next_drain_expiry() const {
  if (draining_.empty()) return std::nullopt;
  return std::ranges::min(draining_, {}, &Draining::until).until;
}

void VirtualServer::forget(base::Instant now, Effects &effects) {
  for (const auto &server : draining_)
    if (server.until <= now) log(effects, "Service {} of VS {} is drained", server.name, plan_->name);
  std::erase_if(draining_, [now](const Draining &server) { return server.until <= now; });
}

}  // namespace sempervivum::checkers
