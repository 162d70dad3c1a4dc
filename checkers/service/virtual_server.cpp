#include "checkers/service/virtual_server.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <ranges>
#include <utility>

#include "checkers/plan/messages.hpp"
#include "checkers/plan/names.hpp"
#include "checkers/plan/probe_name.hpp"
#include "checkers/plan/succession.hpp"
#include "parser/model/checker.hpp"

namespace sempervivum::checkers {
namespace {

constexpr std::uint32_t sorry_weight = 1;

/// Persistence and hashing choose a server even if its weight is 0, so a dead one has to leave the table.
bool binds_clients(const netlink::IpvsService &service) {
  return (service.flags & netlink::IpvsService::persistent) != 0 || parser::is_hashing(service.scheduler);
}

void run(Effects &effects, const std::string &subject, const base::Rare<base::Command> &command) {
  if (command) effects.emplace_back(RunScript{subject, *command});
}

constexpr std::string_view up_or_down(bool up) { return up ? "UP" : "DOWN"; }

/// A group has one name for all protocols, and a mark for both families, but their scripts must not share a queue.
std::string script_subject(const ServicePlan &service) {
  auto subject = service.name;
  const auto protocol = service.servers.front().protocol;
  if (service.is_group && protocol != parser::Protocol::tcp) subject += base::format(" {}", protocol_name(protocol));
  const auto &key = service.entries.front().key;
  if (key.fwmark != 0 && service.marked.empty() && key.family == base::Family::ipv6) subject += " inet6";
  return subject;
}

std::string script_subject(const ServicePlan &service, const std::string &server) {
  return script_subject(service) + ' ' + server;
}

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
  for (const auto [server, plan] : std::views::zip(servers_, plan_->servers))
    if (settings_.notify_at_start && server.alive) notify_server(plan, true, effects);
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
  return quorum_ && alive(server) && is_below_quorum(live_weight() - weight(server));
}

bool VirtualServer::refuses_clients_at_weight_0() const {
  const auto &entry = plan_->entries.front();
  return parser::refuses_clients_at_weight_0(entry.scheduler, (entry.flags & netlink::IpvsService::scheduler_1) != 0);
}

std::int64_t VirtualServer::live_weight() const {
  std::int64_t sum = 0;
  for (std::size_t index = 0; index < servers_.size(); ++index)
    if (servers_[index].alive) sum += weight(index);
  return sum;
}

void VirtualServer::update_quorum(Effects &effects) {
  if (!quorum_ && enough()) return gain_quorum(Occasion::change, effects);
  if (quorum_ && is_below_quorum(live_weight())) lose_quorum(effects);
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

void VirtualServer::fill(netlink::IpvsTableState &ipvs_table) const {
  for (const auto &entry : plan_->entries) {
    const auto [target, fresh] = ipvs_table.try_emplace(entry.key);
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
  const auto is_active_sorry = [&](const netlink::IpvsDestination &planned) {
    return sorry_is_active() &&
           destination_for(planned, entry.key).key == destination_for(plan_->sorry->destination, entry.key).key;
  };
  // The order is keepalived's: the real servers as in the file, then the sorry server. A real server may also be the
  // sorry server, and the first of equal destinations wins.
  for (std::size_t index = 0; index < servers_.size(); ++index) {
    const auto &server = plan_->servers[index];
    const auto state = servers_[index].state;
    const bool alive = servers_[index].alive;
    if (state == AdminState::off) continue;
    if (alive && !sorry_is_active())
      put(server.destination, static_cast<std::uint32_t>(weight(index)));
    else if (stays_in_table(index) && is_active_sorry(server.destination))
      put(plan_->sorry->destination, sorry_weight);
    else if (stays_in_table(index))
      put(server.destination, 0);
  }
  if (sorry_is_active()) put(plan_->sorry->destination, sorry_weight);
  if (plan_->sorry && plan_->sorry->inhibit) put(plan_->sorry->destination, 0);
  for (const auto &server : draining_) put(server.destination, 0);
  target.put(std::move(wanted));
}

// The notifications: log lines, scripts, FIFOs, mails and SNMP traps.

bool has_script(const ServicePlan &service, const RunScript &script) {
  if (!script.subject.starts_with(service.name)) return false;
  const auto is_it = [&](const base::Rare<base::Command> &command) { return command && *command == script.command; };
  if (script.subject == script_subject(service)) return is_it(service.quorum_up) || is_it(service.quorum_down);
  return std::ranges::any_of(service.servers, [&](const ServerPlan &server) {
    return (is_it(server.notify_up) || is_it(server.notify_down)) &&
           script.subject == script_subject(service, server.name());
  });
}

void VirtualServer::report_server_removed(const ServerPlan &server, bool alive, Effects &effects) const {
  log(effects, messages::server_gone, server.name());
  log(effects, messages::removing_service, server.name(), plan_->name);
  if (alive) notify_server(server, false, effects);
}

void VirtualServer::confirm(CheckId id, Effects &effects) const {
  notify_server(plan_->servers[id.server], servers_[id.server].alive, effects);
}

void VirtualServer::report_server_change(std::size_t index, Effects &effects) const {
  const auto &server = plan_->servers[index];
  const bool alive = servers_[index].alive;
  const auto coming = server.inhibit ? messages::enabling_service : messages::adding_service;
  const auto going = server.inhibit ? messages::disabling_service : messages::removing_service;
  log(effects, base::runtime(alive ? coming : going), server.name(), plan_->name);
  notify_server(server, alive, effects);
}

void VirtualServer::notify_server(const ServerPlan &server, bool up, Effects &effects) const {
  announce_server(server, up, effects);
  report_state_change(static_cast<std::size_t>(&server - plan_->servers.data()), up, false, effects);
}

void VirtualServer::announce_server(const ServerPlan &server, bool up, Effects &effects) const {
  const auto name = server.name();
  run(effects, script_subject(*plan_, name), up ? server.notify_up : server.notify_down);
  effects.emplace_back(WriteLine{base::format("RS {} {} {}", name, plan_->name, up_or_down(up))});
}

void VirtualServer::mail_check_change(CheckId id, bool up, Effects &effects) const {
  const auto &server = plan_->servers[id.server];
  const bool last = failed_checks(id.server) == (up ? 0 : 1);
  if (!server.smtp_alert || (settings_.no_checker_mails && !last)) return;
  const auto name = probe_name(server.checks[id.check].probe).mail;
  effects.emplace_back(
      SendMail{{base::format(messages::server_subject, server.name(), plan_->name, up_or_down(up)),
                base::format(base::runtime(up ? messages::check_body_up : messages::check_body_down), name)}});
}

void VirtualServer::report_state_change(std::optional<std::size_t> server, bool up, bool stopping,
                                        Effects &effects) const {
  effects.emplace_back(ReportStateChange{plan_, server, up, stopping, servers_up_});
}

void VirtualServer::log_sorry_added(Effects &effects) const {
  const auto &sorry = *plan_->sorry;
  log(effects, base::runtime(sorry.inhibit ? messages::enabling_sorry : messages::adding_sorry), sorry.name,
      plan_->name);
  log(effects, messages::removing_alive, plan_->name);
}

void VirtualServer::log_sorry_removed(Effects &effects) const {
  const auto &sorry = *plan_->sorry;
  log(effects, base::runtime(sorry.inhibit ? messages::disabling_sorry : messages::removing_sorry), sorry.name,
      plan_->name);
  log(effects, messages::adding_alive, plan_->name);
}

void VirtualServer::notify_quorum(bool up, Occasion occasion, Effects &effects) const {
  announce_quorum(up, occasion, effects);
  report_state_change(std::nullopt, up, false, effects);
}

void VirtualServer::announce_quorum(bool up, Occasion occasion, Effects &effects) const {
  run(effects, script_subject(*plan_), up ? plan_->quorum_up : plan_->quorum_down);
  effects.emplace_back(WriteLine{base::format("VS {} {}", plan_->name, up_or_down(up))});
  if (!plan_->smtp_alert) return;
  effects.emplace_back(
      SendMail{{base::format(messages::quorum_subject, plan_->name, up_or_down(up)), quorum_mail_body(up, occasion)}});
}

// keepalived writes "+" and "<=" whichever way the quorum went, and the level that it compared the weight with.
std::string VirtualServer::quorum_mail_body(bool up, Occasion occasion) const {
  if (occasion == Occasion::shutdown) return std::string{messages::shutdown_body};
  const bool starting = occasion == Occasion::start;
  const auto at_start = up ? messages::quorum_starts_up : messages::quorum_starts_down;
  const auto at_change = up ? messages::quorum_gained : messages::quorum_lost;
  return base::format(messages::quorum_body, starting ? at_start : at_change, plan_->quorum, plan_->hysteresis,
                      up || starting ? gain_level() : loss_level(), live_weight());
}

void VirtualServer::stop(bool keeps_table, Effects &effects) {
  const bool announces = plan_->omega && !keeps_table;
  for (std::size_t index = 0; index < servers_.size(); ++index) {
    const auto &server = plan_->servers[index];
    const bool alive = servers_[index].alive;
    log(effects, messages::shutting_down, server.inhibit && !alive ? messages::inhibited : "", server.name(),
        plan_->name);
    if (!alive) continue;
    set_alive(servers_[index], false);
    if (announces) announce_server(server, false, effects);
    report_state_change(index, false, true, effects);
  }
  if (!quorum_) return;
  if (announces) announce_quorum(false, Occasion::shutdown, effects);
  report_state_change(std::nullopt, false, true, effects);
}

void VirtualServer::remove(Effects &effects) {
  for (std::size_t index = 0; index < servers_.size(); ++index) {
    const auto &server = plan_->servers[index];
    log(effects, messages::removing_service, server.name(), plan_->name);
    if (servers_[index].alive) notify_server(server, false, effects);
  }
  if (quorum_) notify_quorum(false, Occasion::change, effects);
  log(effects, messages::removing_virtual_server, plan_->name);
}

// The state that is inherited from the IPVS table at start-up, and from the predecessor at a reload.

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

void VirtualServer::init_from_table(const netlink::IpvsTableState &table) {
  if (!is_known_to(table)) return;
  for (std::size_t server = 0; server < servers_.size(); ++server) init_from_table(server, table);
}

// With inhibit_on_failure, weight 0 means a failed server, unless 0 is the configured weight. The table also has the
// weight that a misc_dynamic script has set.
void VirtualServer::init_from_table(std::size_t server, const netlink::IpvsTableState &table) {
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
  const bool keeps_a_check = std::ranges::any_of(origins, [](auto one) { return one.index != Predecessor::none; });
  servers_[server].weight_before_reload = before.weight(old);
  servers_[server].failed_in_drain = before.servers_[old].failed_in_drain;
  for (std::size_t check = 0; check < origins.size(); ++check) {
    const CheckId id{server, check};
    const auto [index, same] = origins[check];
    if (index != Predecessor::none) checks_[number(id)] = before.checks_[before.number({old, index})];
    if (index != Predecessor::none && !same) assume(id, {check_up(id), true});
    if (index == Predecessor::none && is_probed(plan.checks[check].probe))
      assume(id, {.up = before.alive(old), .proven = true, .is_borrowed = keeps_a_check});
    // Without misc_dynamic no later result would take the script's weight back.
    const auto *program = std::get_if<MiscProbe>(&plan.checks[check].probe);
    if (program != nullptr && !program->dynamic) checks_[number(id)].contribution = {};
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
  inherit_draining(before);
  for (std::size_t index = 0; index < kept.size(); ++index) {
    if (kept[index]) continue;
    const auto &gone = before.plan_->servers[index];
    before.report_server_removed(gone, before.servers_[index].alive, effects);
    const bool used = before.servers_[index].alive && before.servers_[index].state != AdminState::off;
    if (used && drains_removed_servers()) {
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

void VirtualServer::mark_added_servers() {
  for (std::size_t server = 0; server < servers_.size(); ++server) {
    if (origin(server) != npos) continue;
    for (std::size_t check = 0; check < plan_->servers[server].checks.size(); ++check)
      checks_[number({server, check})].assumed.is_added = true;
  }
}

bool VirtualServer::configures(const netlink::IpvsDestinationKey &key) const {
  return std::ranges::any_of(plan_->servers, [&](const auto &server) { return server.destination.key == key; });
}

bool VirtualServer::drains_removed_servers() const {
  return plan_->drain > base::Duration::zero() && !refuses_clients_at_weight_0();
}

void VirtualServer::inherit_draining(const VirtualServer &before) {
  if (!drains_removed_servers()) return;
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

// The state that is saved and restored for a handover.

SavedService VirtualServer::state() const {
  SavedService state{.name = plan_->name, .quorum = quorum_};
  for (std::size_t index = 0; index < servers_.size(); ++index) {
    SavedServer server{.name = plan_->servers[index].name(),
                       .weight = servers_[index].weight,
                       .failed_in_drain = servers_[index].failed_in_drain};
    for (const auto &check : checks_of(index))
      server.checks.push_back(
          {check.up, check.assumed.retries_first_failure(), check.contribution.amount, check.contribution.replaces});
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
