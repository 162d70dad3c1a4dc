/// Matches the services and checks after a reload with those before it. Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "checkers/plan/plan.hpp"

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

/// Returns the predecessor of each check of `now`. Changed checks are paired by kind and order. No check is the
/// predecessor of two.
std::vector<Predecessor> predecessors(const ServerPlan &before, const ServerPlan &now);

/// Returns the previous index of each service of `now`. A service is identified by its name, its protocol and the
/// family of its mark. The addresses of a group may change.
std::vector<std::size_t> predecessors(const Plan &before, const Plan &now);

}  // namespace sempervivum::checkers
