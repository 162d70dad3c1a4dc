/// States when an object of a director is the same before and after a reload, and so keeps its state. Pure.
///
///   * A service is known by its name, its protocol and the family of its mark. The addresses of a group may change.
///   * A real server is known by its address and port within its service.
///   * A check is known by its kind within its server. Among checks of one kind their settings decide, then the
///     address and port or the program, and then the order.
#pragma once

#include <cstddef>
#include <set>
#include <vector>

#include "checkers/plan/plan.hpp"
#include "netlink/ipvs_table.hpp"

namespace sempervivum::checkers {

/// What a check was before the reload.
struct Predecessor {
  static constexpr std::size_t none = static_cast<std::size_t>(-1);
  /// Its index in the server's previous plan, or `none` if no unpaired check of its kind was left.
  std::size_t index = none;
  /// Whether the check is unchanged apart from its timing.
  bool same = false;

  bool operator==(const Predecessor &) const = default;
};

/// Returns the predecessor of each check of `now`. No check is the predecessor of two.
std::vector<Predecessor> predecessors(const ServerPlan &before, const ServerPlan &now);

/// Returns the previous index of each service of `now`.
std::vector<std::size_t> predecessors(const Plan &before, const Plan &now);

/// Returns the IPVS services that a process with this plan may have left in `table`, also if it could set no marks.
std::set<netlink::IpvsServiceKey> services_of(const Plan &former, const netlink::IpvsTableState &table);

}  // namespace sempervivum::checkers
