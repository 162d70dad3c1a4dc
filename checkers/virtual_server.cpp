#include "checkers/virtual_server.hpp"

#include <algorithm>

#include "checkers/plan/messages.hpp"

namespace sempervivum::checkers {
namespace {

constexpr std::uint32_t sorry_weight = 1;

/// Persistence and hashing choose a server even if its weight is 0, so a dead one has to leave the table.
bool binds_clients(const netlink::IpvsService &service) {
  const auto &scheduler = service.scheduler;
  return (service.flags & netlink::IpvsService::persistent) != 0 || scheduler == "sh" || scheduler == "mh" ||
         scheduler == "dh";
}

}  // namespace

VirtualServer::VirtualServer(std::shared_ptr<const ServicePlan> plan, const Settings &settings)
    : plan_{std::move(plan)}, settings_{settings} {
  servers_.reserve(plan_->servers.size());
  for (const auto &server : plan_->servers) {
    servers_.push_back({static_cast<std::uint32_t>(checks_.size()), no_origin, server.weight()});
    for (const auto &check : server.checks) checks_.push_back({!check.verdict.alpha, {!check.verdict.alpha}, {}});
    update_alive(servers_.size() - 1);
  }
  checks_.shrink_to_fit();
}

std::span<const VirtualServer::Check> VirtualServer::checks_of(std::size_t server) const {
  return std::span{checks_}.subspan(servers_[server].first_check, plan_->servers[server].checks.size());
}

std::size_t VirtualServer::failed_checks(std::size_t server) const {
  return static_cast<std::size_t>(
      std::ranges::count_if(checks_of(server), [](const Check &check) { return !check.up; }));
}

void VirtualServer::update_alive(std::size_t server) { set_alive(servers_[server], failed_checks(server) == 0); }

void VirtualServer::set_alive(Server &server, bool alive) {
  if (alive && !server.alive) ++servers_up_;
  if (!alive && server.alive) --servers_up_;
  server.alive = alive;
}

void VirtualServer::preset(CheckId id, bool up, const Contribution &contribution) {
  checks_[number(id)].up = up;
  checks_[number(id)].contribution = contribution;
  update_alive(id.server);
}

void VirtualServer::start(Effects &effects) {
  for (std::size_t index = 0; index < servers_.size(); ++index)
    if (settings_.notify_at_start) notify_server(plan_->servers[index], servers_[index].alive, effects);
  if (enough()) return gain_quorum(Occasion::start, effects);
  quorum_ = false;
  // Nothing went down, so the missing quorum is reported only if a sorry server takes over.
  if (!plan_->sorry) return;
  log(effects, messages::starting_down, plan_->quorum, plan_->hysteresis, gain_level(), live_weight(), plan_->name);
  log_sorry_added(effects);
  notify_quorum(false, Occasion::start, effects);
}

void VirtualServer::set_check_state(CheckId id, bool up, Effects &effects) {
  if (check_up(id) == up) return;
  checks_[number(id)].up = up;
  mail_check_change(id, up, effects);
  const bool was = alive(id.server);
  update_alive(id.server);
  if (alive(id.server) == was) return;
  if (was) servers_[id.server].failed_in_drain = servers_[id.server].state == AdminState::drain;
  report_server_change(id.server, effects);
  update_quorum(effects);
}

void VirtualServer::set_contribution(CheckId id, const Contribution &contribution, Effects &effects) {
  const auto before = weight(id.server);
  checks_[number(id)].contribution = contribution;
  on_weight_changed(id.server, before, effects);
}

void VirtualServer::set_weight(std::size_t server, std::int32_t weight, Effects &effects) {
  const auto before = this->weight(server);
  servers_[server].weight = weight;
  on_weight_changed(server, before, effects);
}

void VirtualServer::set_state(std::size_t server, AdminState state, Effects &effects) {
  const auto before = weight(server);
  servers_[server].state = state;
  if (state != AdminState::drain) servers_[server].failed_in_drain = false;
  on_weight_changed(server, before, effects);
}

void VirtualServer::on_weight_changed(std::size_t server, std::int32_t before, Effects &effects) {
  const auto after = weight(server);
  if (before == after) return;
  log(effects, messages::changing_weight, before, after, servers_[server].alive ? "active" : "inactive",
      plan_->servers[server].name(), plan_->name);
  update_quorum(effects);
}

ServiceStatus VirtualServer::status() const {
  ServiceStatus status{.quorum = quorum_, .servers = {}};
  for (std::size_t index = 0; index < servers_.size(); ++index)
    status.servers.push_back({servers_[index].alive, weight(index), static_cast<std::uint32_t>(failed_checks(index))});
  return status;
}

ServiceDetails VirtualServer::details() const {
  netlink::IpvsTableState table;
  fill(table);
  ServiceDetails details{quorum_, reloaded_, table.begin()->second.destinations.size()};
  for (std::size_t index = 0; index < servers_.size(); ++index) {
    const auto &server = servers_[index];
    ServerDetails shown{.alive = server.alive,
                        .in_table = weight_in(table, plan_->servers[index].destination).has_value(),
                        .reloaded = origin(index) != npos,
                        .previous_weight = server.weight_before_reload,
                        .weight = weight(index),
                        .raw_weight = server.weight};
    for (const auto &check : checks_of(index)) {
      shown.checks.push_back({check.up, added_weight(check.contribution, server.weight)});
      shown.raw_weight += shown.checks.back().added_weight;
    }
    if (server.state != AdminState::ready) shown.raw_weight = 0;
    details.servers.push_back(std::move(shown));
  }
  return details;
}

std::int32_t VirtualServer::weight(std::size_t server) const {
  const auto configured = servers_[server].weight;
  std::int64_t added = 0;
  for (const auto &check : checks_of(server)) added += added_weight(check.contribution, configured);
  return real_server_weight(configured, added, servers_[server].state);
}

bool VirtualServer::depends_on(std::size_t server) const {
  return quorum_ && alive(server) && is_too_little(live_weight() - weight(server));
}

std::int64_t VirtualServer::live_weight() const {
  std::int64_t sum = 0;
  for (std::size_t index = 0; index < servers_.size(); ++index)
    if (servers_[index].alive) sum += weight(index);
  return sum;
}

void VirtualServer::update_quorum(Effects &effects) {
  if (!quorum_ && enough()) return gain_quorum(Occasion::change, effects);
  if (quorum_ && is_too_little(live_weight())) lose_quorum(effects);
}

void VirtualServer::gain_quorum(Occasion occasion, Effects &effects) {
  const bool was_without = !quorum_;
  quorum_ = true;
  log(effects, messages::gained_quorum, plan_->quorum, plan_->hysteresis, gain_level(), live_weight(), plan_->name);
  if (was_without && plan_->sorry) log_sorry_removed(effects);
  notify_quorum(true, occasion, effects);
}

void VirtualServer::lose_quorum(Effects &effects) {
  quorum_ = false;
  log(effects, messages::lost_quorum, plan_->quorum, plan_->hysteresis, loss_level(), live_weight(), plan_->name);
  if (plan_->sorry) log_sorry_added(effects);
  notify_quorum(false, Occasion::change, effects);
}

bool VirtualServer::stays_in_table(std::size_t server) const {
  if (plan_->servers[server].inhibit) return true;
  if (servers_[server].state != AdminState::drain) return false;
  return alive(server) || (servers_[server].failed_in_drain && std::ranges::none_of(plan_->entries, binds_clients));
}

void VirtualServer::fill(netlink::IpvsTableState &picture) const {
  for (const auto &entry : plan_->entries) {
    const auto [target, fresh] = picture.try_emplace(entry.key);
    if (fresh) target->second.service = entry;
    fill(entry, target->second);
  }
}

void VirtualServer::fill(const netlink::IpvsService &entry, netlink::IpvsEntry &target) const {
  netlink::IpvsEntry::Destinations::sequence_type wanted;
  wanted.reserve(draining_.size() + 1 + servers_.size());
  const auto put = [&](const netlink::IpvsDestination &planned, std::uint32_t weight) {
    const bool tunnelled = planned.forwarding == netlink::IpvsForwarding::tunnel;
    if (!tunnelled && planned.key.address.family() != entry.key.family) return;
    wanted.push_back(destination_for(planned, entry.key));
    wanted.back().weight = weight;
  };
  // The first of equal destinations wins, because a real server may also be the sorry server.
  if (sorry_is_active()) put(plan_->sorry->destination, sorry_weight);
  for (std::size_t index = 0; index < servers_.size(); ++index) {
    const auto &server = plan_->servers[index];
    const auto state = servers_[index].state;
    const bool alive = servers_[index].alive;
    if (state == AdminState::off) continue;
    if (alive && !sorry_is_active())
      put(server.destination, static_cast<std::uint32_t>(weight(index)));
    else if (stays_in_table(index))
      put(server.destination, 0);
  }
  if (plan_->sorry && plan_->sorry->inhibit) put(plan_->sorry->destination, 0);
  for (const auto &server : draining_) put(server.destination, 0);
  target.put(std::move(wanted));
}

}  // namespace sempervivum::checkers
