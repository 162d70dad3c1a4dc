#include "checkers/plan/succession.hpp"

#include <map>
#include <string_view>
#include <tuple>
#include <variant>

namespace sempervivum::checkers {
namespace {

/// Pairs the still unpaired checks for which `fit` is true.
template <class Fit>
void pair(const ServerPlan &before, const ServerPlan &now, std::vector<bool> &taken, std::vector<Predecessor> &found,
          bool same, Fit fit) {
  for (std::size_t index = 0; index < now.checks.size(); ++index) {
    if (found[index].index != Predecessor::none) continue;
    for (std::size_t old = 0; old < before.checks.size(); ++old) {
      if (taken[old] || !fit(before.checks[old].probe, now.checks[index].probe)) continue;
      taken[old] = true;
      found[index] = {old, same};
      break;
    }
  }
}

/// Returns whether two probes are of one kind, and ask the same address and port or run the same program.
bool has_same_subject(const Probe &before, const Probe &now) {
  const auto compare = [&now]<class Kind>(const Kind &old) {
    const auto *fresh = std::get_if<Kind>(&now);
    if (fresh == nullptr) return false;
    if constexpr (requires { old.target; })
      return old.target.address == fresh->target.address && old.target.port == fresh->target.port;
    else if constexpr (requires { old.command; })
      return old.command->argv.front() == fresh->command->argv.front();
    else
      return false;
  };
  return std::visit(compare, before);
}

using Identity = std::tuple<std::string_view, std::optional<parser::Protocol>, std::optional<base::Family>>;

Identity identity(const ServicePlan &service) {
  const auto &first = service.entries.front().key;
  const bool by_mark = first.fwmark != 0 && !service.is_group;
  return {service.name, service.servers.front().protocol, by_mark ? std::optional{first.family} : std::nullopt};
}

}  // namespace

std::vector<Predecessor> predecessors(const ServerPlan &before, const ServerPlan &now) {
  std::vector<Predecessor> found(now.checks.size());
  std::vector<bool> taken(before.checks.size());
  pair(before, now, taken, found, true, [](const Probe &old, const Probe &probe) { return old == probe; });
  pair(before, now, taken, found, false, has_same_subject);
  pair(before, now, taken, found, false,
       [](const Probe &old, const Probe &probe) { return old.index() == probe.index(); });
  return found;
}

std::vector<std::size_t> predecessors(const Plan &before, const Plan &now) {
  std::multimap<Identity, std::size_t> known;
  for (std::size_t index = 0; index < before.services.size(); ++index)
    known.emplace(identity(before.services[index]), index);
  std::vector<std::size_t> found;
  found.reserve(now.services.size());
  for (const auto &service : now.services) {
    const auto old = known.find(identity(service));
    found.push_back(old == known.end() ? Predecessor::none : old->second);
    if (old != known.end()) known.erase(old);
  }
  return found;
}

std::set<netlink::IpvsServiceKey> services_of(const Plan &former, const netlink::IpvsTableState &table) {
  std::set<netlink::IpvsServiceKey> keys;
  for (const auto &service : former.services) {
    for (const auto &entry : service.entries) keys.insert(entry.key);
    for (const auto &range : service.marked) {
      const auto end = table.upper_bound(range.key_at(range.last));
      for (auto found = table.lower_bound(range.key_at(range.first)); found != end; ++found)
        if (found->first.port == range.port) keys.insert(found->first);
    }
  }
  return keys;
}

}  // namespace sempervivum::checkers
