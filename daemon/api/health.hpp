/// Evaluates the health of a node from its status page. `health`, `show`, `-H`, the metrics and the alerts all report
/// this verdict. Pure.
///
/// Health does not depend on being master: a backup that could take over is healthy.
#pragma once

#include <string>
#include <vector>

#include "daemon/api/page.hpp"

namespace sempervivum::daemon {

struct Health {
  /// False only if a process hangs, which is the only problem that a restart fixes.
  bool live = true;
  /// The node serves its VIPs, or could take over.
  bool ready = true;
  /// Sorted with the worst first.
  std::vector<Problem> problems;

  HealthLevel level() const { return problems.empty() ? HealthLevel::ok : problems.front().level; }
};

/// Orders the problems of a process by their kinds, because the first one becomes the headline.
void sort_by_kind(std::vector<Problem> &problems);

/// Says that an instance does not track `name`, with the cause if it is a script.
std::string dropped_tracker_text(const std::string &name);

/// Returns whether another program has removed servers of the service or set their weights, and has left none that
/// takes connections.
bool is_emptied(const ServiceReport &service);

/// Says why the kernel's table lacks a service that is `missing`.
std::string missing_service_cause(const ServiceReport &service);

/// `now` is in seconds since 1970.
Health evaluate_health(const StatusPage &page, double now);

/// Returns the part of the verdict that concerns one instance of the page.
Health instance_health(const StatusPage &page, const vrrp::InstanceStatus &instance);
/// Returns the entry of `page.problems` for a problem that instance_health() has found, or null. The daemon may be of
/// another release, and word the problem differently.
const Problem *listed_problem(const StatusPage &page, const Problem &problem);
/// Returns the part that concerns one virtual server of the page.
Health service_health(const StatusPage &page, const ServiceReport &service);
/// Returns the part that concerns the daemon's processes and its configuration as a whole.
Health daemon_health(const StatusPage &page);

/// Returns a text such as "VI_1 does not preempt its master, because chk has no result yet". The instance must have
/// `defers_preemption`.
std::string no_preemption_text(const vrrp::InstanceStatus &instance);

}  // namespace sempervivum::daemon
