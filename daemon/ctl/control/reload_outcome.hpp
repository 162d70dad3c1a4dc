/// Evaluates what a reload has done to a node, from its preview and the status pages before and after it. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/describe.hpp"
#include "daemon/api/page.hpp"
#include "daemon/api/preview.hpp"

namespace sempervivum::ctl {

/// A BFD session is down until it is established, which takes a few packets at one a second.
inline constexpr std::chrono::seconds session_setup_time{10};

/// The names are JSON values. Of the states that a check has in several instances, the last in this list counts.
///
///   not_run     This host cannot run the check now, so it has no result.
///   recovering  Its last run has passed, and `rise` is not yet reached.
///   failing     Its last run has failed, and `fall` or `retry` is not yet reached.
///   pending     It has no result with its new settings yet.
BOOST_DEFINE_FIXED_ENUM_CLASS(CheckState, std::uint8_t, passed, not_run, recovering, failing, failed, pending)

/// A check that the reload has added or changed. The described members are JSON keys.
struct CheckOutcome {
  /// The name of a tracker, or "[10.0.1.11]:tcp:443 of [10.0.0.1]:tcp:443".
  std::string name{};
  CheckState state = CheckState::pending;
  /// Why it has failed or cannot run, if that is known.
  std::string why{};
  /// It is empty for a real server.
  base::Omittable<vrrp::TrackKind> kind{};
};
BOOST_DESCRIBE_STRUCT(CheckOutcome, (), (name, state, why, kind))

struct ReloadOutcome {
  std::vector<CheckOutcome> checks{};
  /// The critical problems that the node did not have before. A changed check that fails counts even if the instance
  /// was in FAULT or in maintenance before, because it would do the same harm on the next node. Its name is
  /// then the `subject`.
  std::vector<daemon::Problem> critical{};
  /// The critical problems that the node had before, and still has.
  std::vector<daemon::Problem> still_critical{};
  /// The page is older than the reload, or a process is starting.
  bool is_incomplete = false;
  /// An instance that was ready waits for an advert or for its link.
  bool has_waiting_instance = false;

  bool has(CheckState state) const;
  bool has_first_results() const { return !is_incomplete && !has(CheckState::pending); }
  /// Returns whether each check has passed or has reached its verdict.
  bool has_verdicts() const;
  bool is_settled() const { return has_verdicts() && !has_waiting_instance; }
  /// Returns whether a check fails or the node has become critical.
  bool has_failure() const;
};

/// What is known of a node before its reload.
struct PlannedReload {
  daemon::StatusPage page{};
  daemon::ReloadPreview preview{};
};

/// `elapsed` is the time from the reload to `after`. A check that the node does not have is left out.
ReloadOutcome evaluate_reload(const PlannedReload &planned, const daemon::ChangedChecks &checks,
                              const daemon::StatusPage &after, base::Duration elapsed);

/// Returns the names of the instances whose adverts a peer with the old file rejects, or may not receive.
std::vector<std::string> changed_adverts(const daemon::ReloadPreview &preview);

/// Returns the added instances that take VIPs from others, and whose peers with the old file do not take them over. The
/// VIPs are away until such an instance has won its first election.
std::vector<const daemon::InstancePreview *> instances_with_election(const daemon::ReloadPreview &preview);

/// Returns the name that an instance has before the reload; empty if it is new.
std::string former_name(const daemon::InstancePreview &change);

/// These return a sentence for each check that has not passed, and for each problem. Long lists are cut. `program` is
/// the command that runs keepalivedctl on the node; without it, there is no advice to try a check.
std::vector<std::string> check_lines(const ReloadOutcome &outcome, std::string_view program = "keepalivedctl");
std::vector<std::string> problem_lines(const std::vector<daemon::Problem> &problems);

/// Returns "VI_1, VI_2", or for a long list its first names and the number of the others.
std::string name_list(const std::vector<std::string> &names);

}  // namespace sempervivum::ctl
