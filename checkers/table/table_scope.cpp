#include "checkers/table/table_scope.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "checkers/table/reconcile.hpp"

namespace sempervivum::checkers {
namespace {

/// Weight 0 takes a server out of service, which is no reason to put it back into the table.
ServerExtent extent_of_change(const netlink::IpvsDestination &before, const netlink::IpvsDestination &after) {
  if (before.weight == after.weight) return ServerExtent::settings;
  return after.weight == 0 ? ServerExtent::weight : ServerExtent::presence;
}

/// Returns `actual` with the parts in the scope taken from `desired`.
netlink::IpvsEntry entry_within(const ServiceScope &scope, const netlink::IpvsEntry &desired,
                                const netlink::IpvsEntry &actual) {
  netlink::IpvsEntry::Destinations::sequence_type servers;
  for (const auto &key : desired.order) {
    const auto extent = scope.servers.find(key);
    if (extent == scope.servers.end()) continue;
    const auto found = actual.destinations.find(key);
    if (found == actual.destinations.end() && extent->second != ServerExtent::presence) continue;
    servers.push_back(*desired.destinations.find(key));
    if (extent->second == ServerExtent::settings) servers.back().weight = found->weight;
  }
  for (const auto &server : actual.destinations)
    if (!scope.servers.contains(server.key)) servers.push_back(server);
  netlink::IpvsEntry entry;
  entry.service = scope.settings ? desired.service : actual.service;
  entry.put(std::move(servers));
  return entry;
}

}  // namespace

void ServiceScope::widen(const netlink::IpvsDestinationKey &server, ServerExtent extent) {
  auto &known = servers.try_emplace(server, extent).first->second;
  known = std::max(known, extent);
}

void ServiceScope::widen(const ServiceScope &other) {
  settings = settings || other.settings;
  for (const auto &[server, extent] : other.servers) widen(server, extent);
}

ServiceScope differences(const netlink::IpvsEntry *before, const netlink::IpvsEntry &after) {
  static const netlink::IpvsEntry::Destinations none;
  const auto &old = before != nullptr ? before->destinations : none;
  ServiceScope scope{.settings = before == nullptr || before->service != after.service};
  for (const auto &server : after.destinations) {
    const auto found = old.find(server);
    if (found == old.end())
      scope.widen(server.key, ServerExtent::presence);
    else if (*found != server)
      scope.widen(server.key, extent_of_change(*found, server));
  }
  for (const auto &server : old)
    if (!after.destinations.contains(server)) scope.widen(server.key, ServerExtent::presence);
  return scope;
}

TableScope differences(const netlink::IpvsTableState &before, const netlink::IpvsTableState &after) {
  TableScope scope;
  for (const auto &[key, entry] : after) {
    const auto old = before.find(key);
    scope.emplace(key, differences(old == before.end() ? nullptr : &old->second, entry));
  }
  for (const auto &[key, entry] : before) scope.try_emplace(key);
  return scope;
}

std::vector<netlink::IpvsChange> reconcile_within(const TableScope &scope, const netlink::IpvsTableState &desired,
                                                  const netlink::IpvsTableState &actual) {
  netlink::IpvsTableState target;
  std::set<netlink::IpvsServiceKey> removed;
  for (const auto &[key, service_scope] : scope) {
    const auto wanted = desired.find(key);
    const auto found = actual.find(key);
    if (wanted == desired.end())
      removed.insert(key);
    else if (found == actual.end())
      target.insert(*wanted);
    else
      target.emplace(key, entry_within(service_scope, wanted->second, found->second));
  }
  return reconcile(target, actual, removed);
}

}  // namespace sempervivum::checkers
