/// A trouble that `health` shows. The component that knows it gives it its kind, level and text, in a member function
/// `add_problems(Problems &)`. That function reports the present state, so a problem ends with its cause.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/describe.hpp"
#include "base/omittable.hpp"

namespace sempervivum::base {

/// The values are the exit codes of a Nagios plugin.
enum class HealthLevel : std::uint8_t { ok, warning, critical, unknown };
BOOST_DESCRIBE_ENUM(HealthLevel, ok, warning, critical, unknown)

constexpr std::string_view to_string(HealthLevel level) {
  constexpr std::array<std::string_view, 4> names{"OK", "WARNING", "CRITICAL", "UNKNOWN"};
  return names[static_cast<std::size_t>(level)];
}

/// The names are JSON values and metric labels. A reader takes a name that it does not know for `other`.
BOOST_DEFINE_ENUM_CLASS(ProblemKind, other, process_hangs, waiting, reload_refused, lines_skipped, file_changed,
                        maintenance, hold, fault, group_fault, check_fails, check_dropped, vip_missing, kernel_error,
                        split_brain, past_split_brain, near_failover, quorum_lost, server_down, server_override,
                        address_in_use, process_died, vip_left, shortage, filter_missing, script_unusable,
                        script_delayed, notify_failed, no_vip, vips_differ, vip_blocked, stray_vip, vrid_in_use,
                        script_overtaken, nothing_runs, feature_missing, fifo_refused, service_missing, server_missing,
                        not_checked, flapping, fetch_failed, source_missing, ssl_file, no_master, role_check_unknown,
                        link_down, state_unreadable, two_primaries, file_ignored, no_preemption, edit_undone)

/// The described members are JSON keys.
struct Problem {
  HealthLevel level = HealthLevel::warning;
  /// "chk_haproxy fails"
  std::string text{};
  ProblemKind kind = ProblemKind::other;
  /// The instance that has the problem. If several share a check or a command, this is the first of them.
  Omittable<std::string> instance{};
  Omittable<std::vector<std::string>> other_instances{};
  /// The tracker that fails or is dropped, or the process that is still starting.
  Omittable<std::string> subject{};

  bool concerns(const std::string &name) const {
    return instance == name || (other_instances && std::ranges::count(*other_instances, name) > 0);
  }
  void share_with(const std::string &name) {
    if (concerns(name)) return;
    if (!other_instances) other_instances.emplace();
    other_instances->push_back(name);
  }
};
BOOST_DESCRIBE_STRUCT(Problem, (), (level, text, kind, instance, other_instances, subject))

struct Problems {
  std::vector<Problem> list{};

  void warn(ProblemKind kind, std::string text) { list.push_back({HealthLevel::warning, std::move(text), kind}); }
  /// Adds a critical problem, with which the node is not ready.
  void fail(ProblemKind kind, std::string text) { list.push_back({HealthLevel::critical, std::move(text), kind}); }
};

}  // namespace sempervivum::base
