/// Predicts which instances a reload would put into FAULT, or take out of it. Pure.
///
/// The old and the new plan are both evaluated by track/instance_health against the host as it is now, so only a
/// difference that the reload causes is reported.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/describe.hpp"
#include "netlink/link_cache.hpp"
#include "vrrp/driver/tracking.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// What only the running VRRP process knows. A script or BFD session without an entry has no known result.
struct RunningResults {
  std::map<std::string, bool> scripts{};
  std::map<std::string, bool> sessions{};
  /// The instances with a fault that no configuration decides: maintenance, or a socket that cannot be opened.
  std::vector<std::string> kept_in_fault{};
};
BOOST_DESCRIBE_STRUCT(RunningResults, (), (scripts, sessions, kept_in_fault))

struct PreviewHost {
  const netlink::LinkCache &link_cache;
  const RunningResults &running;
  /// Returns whether ip_nonlocal_bind is set.
  std::function<bool(base::Family)> sends_from_anywhere = [](base::Family) { return false; };
  /// Returns whether a local route covers the instance's configured source address.
  std::function<bool(const InstancePlan &)> has_local_source = [](const InstancePlan &) { return false; };
};

/// A plan, and the present results of its tracked files and processes (see TrackerResults).
struct ProbedPlan {
  const Plan &plan;
  std::function<std::optional<int>(const std::string &)> file;
  std::function<Verdict(const std::string &)> process;
};

/// With `unknown` the state depends on a tracker that has no result yet.
BOOST_DEFINE_ENUM_CLASS(FaultOutcome, enters, leaves, unknown)

/// The described members are JSON keys: add new ones at the end.
struct FaultChange {
  std::string name{};
  /// The name in the running configuration; empty for an instance that the reload adds.
  std::optional<std::string> was{};
  FaultOutcome change = FaultOutcome::enters;
  /// The faults that begin or end, or the names of the trackers without a result.
  std::vector<std::string> causes{};
  /// The paths of the notify scripts that the change would run.
  std::vector<std::string> scripts{};
};
BOOST_DESCRIBE_STRUCT(FaultChange, (), (name, was, change, causes, scripts))

std::vector<FaultChange> preview_faults(const ProbedPlan &before, const ProbedPlan &after, const PreviewHost &host);

/// Returns the tracked scripts whose next result is unknown, because they have not run with this command.
std::set<std::string> new_scripts(const Plan &before, const Plan &after);

}  // namespace sempervivum::vrrp
