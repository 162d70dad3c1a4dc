/// Cuts the plan of some instances out of a node's plan, in time that does not depend on the size of the rest.
#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <string_view>

#include "vrrp/plan/plan.hpp"

namespace sempervivum::simulation {

class PlanIndex {
 public:
  /// `plan` must outlive the index.
  explicit PlanIndex(const vrrp::Plan &plan);

  /// Returns a plan with only these instances, their sync groups and their trackers. `instances` are ascending
  /// indexes. An instance with `fast_takeover` depends on every BFD session, whether it tracks it or not.
  vrrp::Plan excerpt(std::span<const std::size_t> instances) const;

 private:
  using Indexes = std::map<std::string_view, std::size_t>;

  const vrrp::Plan *plan_;
  Indexes scripts_;
  Indexes processes_;
  Indexes sessions_;
  /// The index of each instance's sync group, if it has one.
  std::map<std::size_t, std::size_t> groups_;
};

}  // namespace sempervivum::simulation
