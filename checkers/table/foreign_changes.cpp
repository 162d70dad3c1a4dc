#include "checkers/table/foreign_changes.hpp"

#include "checkers/table/reconcile.hpp"

namespace sempervivum::checkers {

// Each change that would restore `written` is the reverse of another program's change.
ForeignChanges foreign_changes(const netlink::IpvsTableState &written, const netlink::IpvsTableState &actual) {
  using Undo = netlink::IpvsChange::Kind;
  using Foreign = ForeignServerChange::Kind;
  ForeignChanges changes;
  for (const auto &[undo, service, server] : reconcile(written, actual, {})) {
    if (undo == Undo::add_service) changes[service.key].is_missing = true;
    if (undo == Undo::add_destination) changes[service.key].servers[server.key] = {Foreign::removed, 0};
    if (undo == Undo::remove_destination) changes[service.key].servers[server.key] = {Foreign::added, server.weight};
    if (undo != Undo::set_destination) continue;
    const auto weight = actual.at(service.key).destinations.find(server)->weight;
    if (weight != server.weight) changes[service.key].servers[server.key] = {Foreign::weight, weight};
  }
  return changes;
}

}  // namespace sempervivum::checkers
