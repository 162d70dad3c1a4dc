/// Computes the health of an instance from its plan, the kernel's links and addresses, and its trackers.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "netlink/link_cache.hpp"
#include "vrrp/driver/instance_overrides.hpp"
#include "vrrp/driver/tracking.hpp"
#include "vrrp/plan/own_addresses.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/track/script_trouble.hpp"

namespace sempervivum::vrrp {

/// The current results of the tracked objects, by name.
struct TrackerResults {
  std::function<Verdict(const std::string &script)> script = {};
  /// Returns nothing for a file that cannot be watched, which is then not tracked.
  std::function<std::optional<int>(const std::string &file)> file = {};
  std::function<Verdict(const std::string &process)> process = {};
  std::function<Verdict(const std::string &session)> bfd = {};
  /// The result may differ from the kernel's state because of interface_up_down_delays.
  std::function<bool(const netlink::Link &link)> is_up = [](const netlink::Link &link) { return link.is_up(); };
  std::function<ScriptTrouble(const std::string &script)> trouble = [](const std::string &) {
    return ScriptTrouble::none;
  };
  /// Returns whether a script's verdict is that of a command that a reload has replaced.
  std::function<bool(const std::string &script)> is_inherited = [](const std::string &) { return false; };
  /// The instance or its sync group takes part in elections already. Neither init_fail nor an inherited verdict then
  /// causes a fault.
  bool is_running = false;
};

/// The current state of the host.
struct Host {
  const netlink::LinkCache &link_cache;
  const OwnAddresses &own;
  /// Returns whether ip_nonlocal_bind is set, which allows a source address that the host does not have.
  std::function<bool(base::Family family)> sends_from_anywhere = [](base::Family) { return false; };
  /// The instance's configured source address counts as present even if no interface has it (source_presence.hpp).
  bool source_counts_as_present = false;
};

/// Returns the instance's trackers with their current results. They hold views into the plan.
std::vector<Track> tracks(const InstancePlan &plan, const std::function<bool(const std::string &)> &is_link_up,
                          const TrackerResults &results);
std::vector<Track> tracks(const InstancePlan &plan, const netlink::LinkCache &link_cache,
                          const TrackerResults &results);

/// Other causes of a fault.
struct OtherFaultCauses {
  /// The error from opening the advert socket; empty if there is none.
  std::string_view socket = {};
  /// The maintenance that an operator has set, or null.
  const InstanceOverride *maintenance = nullptr;
};

/// Gathers the facts and evaluates them (tracking.hpp). Pure.
Health evaluate_health(const InstancePlan &plan, const Host &host, const TrackerResults &results,
                       const OtherFaultCauses &troubles = {});

}  // namespace sempervivum::vrrp
