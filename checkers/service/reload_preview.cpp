#include "checkers/service/reload_preview.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <ranges>
#include <set>

#include "checkers/plan/succession.hpp"
#include "checkers/service/virtual_server.hpp"
#include "checkers/table/reconcile.hpp"

namespace sempervivum::checkers {
namespace {

using netlink::IpvsChange;

std::shared_ptr<const ServicePlan> borrowed(const ServicePlan &plan) { return {std::shared_ptr<void>{}, &plan}; }

void set_all_checks_up(VirtualServer &server, const ServicePlan &plan) {
  Effects ignored;
  for (std::size_t at = 0; at < plan.servers.size(); ++at)
    for (std::size_t check = 0; check < plan.servers[at].checks.size(); ++check)
      server.set_check_state({at, check}, true, ignored);
}

/// Returns a started virtual server with all checks up.
VirtualServer started_with_all_up(const ServicePlan &plan) {
  VirtualServer server{borrowed(plan), {}};
  set_all_checks_up(server, plan);
  Effects ignored;
  server.start(ignored);
  return server;
}

std::vector<std::string> scripts_of(const Effects &effects) {
  std::vector<std::string> paths;
  for (const auto &effect : effects)
    if (const auto *script = std::get_if<RunScript>(&effect)) paths.push_back(script->command.path);
  return paths;
}

/// Returns the name of the real server or sorry server that `change` refers to.
std::string name_of(const IpvsChange &change, const ServicePlan &plan) {
  for (const auto &server : plan.servers)
    if (destination_for(server.destination, change.service.key).key == change.destination.key) return server.name();
  return plan.sorry ? plan.sorry->name : std::string{};
}

std::uint32_t weight_in(const netlink::IpvsTableState &table, const IpvsChange &change) {
  const auto entry = table.find(change.service.key);
  if (entry == table.end()) return 0;
  const auto server = entry->second.destinations.find(change.destination);
  return server == entry->second.destinations.end() ? 0 : server->weight;
}

struct Tables {
  netlink::IpvsTableState before;
  netlink::IpvsTableState after;
};

/// Lists each server once, however many entries the service has.
std::vector<ServerChange> changes_of(const Tables &tables, const ServicePlan &before, const ServicePlan &after) {
  const auto all = tables.before | std::views::keys | std::ranges::to<std::set>();
  std::vector<ServerChange> changes;
  for (const auto &change : reconcile(tables.after, tables.before, all)) {
    using enum IpvsChange::Kind;
    if (change.kind != add_destination && change.kind != set_destination && change.kind != remove_destination) continue;
    ServerChange server_change{.weight_before = weight_in(tables.before, change),
                               .weight = weight_in(tables.after, change)};
    server_change.server = name_of(change, change.kind == add_destination ? after : before);
    const bool configured =
        std::ranges::any_of(after.servers, [&](const auto &one) { return one.name() == server_change.server; });
    if (change.kind == add_destination) server_change.kind = ServerChange::Kind::added;
    if (change.kind == remove_destination) server_change.kind = ServerChange::Kind::removed;
    if (change.kind == set_destination && !configured) server_change.kind = ServerChange::Kind::drained;
    if (!std::ranges::contains(changes, server_change)) changes.push_back(std::move(server_change));
  }
  return changes;
}

/// `before` has no servers for a service that the reload adds.
std::vector<std::string> rechecked_servers(const std::vector<ServerPlan> &before, const ServicePlan &after) {
  std::map<netlink::IpvsDestinationKey, const ServerPlan *> running;
  for (const auto &server : before) running.emplace(server.destination.key, &server);
  const ServerPlan none{};
  std::vector<std::string> names;
  for (const auto &server : after.servers) {
    const auto found = running.find(server.destination.key);
    if (!std::ranges::all_of(predecessors(found == running.end() ? none : *found->second, server), &Predecessor::same))
      names.push_back(server.name());
  }
  return names;
}

ServiceChange added(const ServicePlan &plan) {
  VirtualServer server{borrowed(plan), {}};
  Effects effects;
  server.start(effects);
  return {.kind = ServiceChange::Kind::added,
          .service = plan.name,
          .given = plan.given,
          .scripts = scripts_of(effects),
          .rechecked = rechecked_servers({}, plan)};
}

ServiceChange removed(const ServicePlan &plan) {
  auto server = started_with_all_up(plan);
  Effects effects;
  server.remove(effects);
  return {.kind = ServiceChange::Kind::removed,
          .service = plan.name,
          .given_before = plan.given,
          .scripts = scripts_of(effects)};
}

ServiceChange changed(const ServicePlan &before, const ServicePlan &after) {
  const auto old = started_with_all_up(before);
  VirtualServer fresh{borrowed(after), {}};
  Effects effects;
  fresh.succeed(old, {}, effects);
  const bool loses_quorum = old.has_quorum() && !fresh.has_quorum();
  // A new server counts as added, even if alpha mode admits it only after its first check.
  set_all_checks_up(fresh, after);
  Tables tables;
  old.fill(tables.before);
  fresh.fill(tables.after);
  return {.service = after.name,
          .given_before = before.given,
          .given = after.given,
          .servers = changes_of(tables, before, after),
          .scripts = scripts_of(effects),
          .loses_quorum = loses_quorum,
          .is_replaced = before.marked.empty() != after.marked.empty(),
          .rechecked = rechecked_servers(before.servers, after)};
}

/// Whether the two differ at most in their position in the configuration.
bool is_alike(ServicePlan before, const ServicePlan &after) {
  before.given = after.given;
  return before == after;
}

}  // namespace

std::vector<ServiceChange> preview_reload(const Plan &before, const Plan &after) {
  const auto origins = predecessors(before, after);
  std::vector<ServiceChange> changes;
  for (std::size_t index = 0; index < before.services.size(); ++index)
    if (!std::ranges::contains(origins, index)) changes.push_back(removed(before.services[index]));
  for (std::size_t index = 0; index < after.services.size(); ++index) {
    const auto &service = after.services[index];
    if (origins[index] == Predecessor::none)
      changes.push_back(added(service));
    else if (!is_alike(before.services[origins[index]], service))
      changes.push_back(changed(before.services[origins[index]], service));
  }
  return changes;
}

}  // namespace sempervivum::checkers
