#include "daemon/parent/stop_plan.hpp"

#include <array>
#include <functional>
#include <string>
#include <vector>

#include "catch.hpp"

namespace stop_plan_test {

using namespace sempervivum::daemon;
using enum ChildStop;

namespace {

using Change = std::function<void(StopFacts &)>;

/// An administrator restarts a daemon with --handover, three children and a track script.
StopFacts restart_with(const Change &change) {
  StopFacts facts{.sender = "pid 7 (bash)", .has_handover_option = true, .has_track_scripts = true};
  facts.children.all.fill(ChildState::working);
  change(facts);
  return facts;
}

/// What happens to the VRRP, the checker and the BFD process.
using Stops = std::array<ChildStop, 3>;
constexpr Stops all_wait{hand_over, hand_over, hand_over};
constexpr Stops in_order{terminate, terminate_after_vrrp, terminate_after_vrrp};

void by_script(StopFacts &facts) { facts.script = "pid 9 (chk.sh)"; }
void by_series(StopFacts &facts) { facts.series.is_by_script = true; }
void by_systemd(StopFacts &facts) { facts.is_sent_by_systemd = true; }
void as_final(StopFacts &facts) { facts.is_final = true; }
void in_container(StopFacts &facts) { facts.ends_container = true; }
void without_option(StopFacts &facts) { facts.has_handover_option = false; }
void unchanged(StopFacts &) {}

Change caused_by(StopCause cause) {
  return [cause](StopFacts &facts) { facts.cause = cause; };
}
Change with(ChildKind kind, ChildState state) {
  return [kind, state](StopFacts &facts) { facts.children[kind] = state; };
}
Change both(const Change &one, const Change &other) {
  return [one, other](StopFacts &facts) {
    one(facts);
    other(facts);
  };
}

}  // namespace

TEST_CASE("the facts of a stop decide which children wait for a successor") {
  struct Row {
    const char *name;
    Change change;
    bool hands_over;
    Stops stops;
    /// A part of the explanation, or empty if there is none.
    std::string why{};
  };
  const auto no_vrrp = with(ChildKind::vrrp, ChildState::absent);
  const auto denied = [](StopFacts &facts) { facts.denial = "Permission denied"; };
  const auto no_scripts = [](StopFacts &facts) { facts.has_track_scripts = false; };
  const std::vector<Row> rows{
      {"a restart", unchanged, true, all_wait},
      {"without --handover", without_option, false, in_order},
      {"without --handover, by a script", both(without_option, by_script), false, in_order},
      {"a final stop", as_final, false, in_order},
      {"a final stop in a container", both(as_final, in_container), false, in_order},
      {"a container ends", in_container, false, in_order, "container"},
      {"a script in a container that ends", both(in_container, by_script), false, in_order, "container"},
      {"a script was seen", by_script, false, in_order, "pid 9 (chk.sh)"},
      {"the series shows a script", by_series, false, in_order, "seems to restart"},
      {"the series without track scripts", both(by_series, no_scripts), true, all_wait},
      {"a policy denies it", denied, false, in_order, "Permission denied"},
      {"a permanent failure", caused_by(StopCause::failure), false, in_order},
      {"--dont-respawn", both(caused_by(StopCause::child_exit), no_vrrp), true, {nothing, hand_over, hand_over}},
      {"--dont-respawn in a container", both(caused_by(StopCause::child_exit), in_container), false, in_order,
       "container"},
      {"no VRRP process, and no handover", both(no_vrrp, as_final), false, {nothing, terminate, terminate}},
      {"VRRP is starting", with(ChildKind::vrrp, ChildState::starting), false, in_order, "VRRP process"},
      {"VRRP is decommissioned", with(ChildKind::vrrp, ChildState::decommissioned), true, in_order},
      {"the checkers are starting",
       with(ChildKind::checkers, ChildState::starting),
       true,
       {hand_over, terminate, hand_over}},
      {"BFD is decommissioned",
       with(ChildKind::bfd, ChildState::decommissioned),
       true,
       {hand_over, hand_over, terminate}},
      {"no checkers", with(ChildKind::checkers, ChildState::absent), true, {hand_over, nothing, hand_over}},
  };
  for (const auto &row : rows) {
    CAPTURE(row.name);
    const auto plan = plan_stop(restart_with(row.change));
    const auto &stops = plan.children;
    CHECK(plan.hands_over == row.hands_over);
    CHECK(Stops{stops[ChildKind::vrrp], stops[ChildKind::checkers], stops[ChildKind::bfd]} == row.stops);
    CHECK(plan.why_no_handover.has_value() == !row.why.empty());
    CHECK(plan.why_no_handover.value_or("").find(row.why) != std::string::npos);
  }
}

TEST_CASE("the facts of a stop decide the terms of a handover") {
  struct Row {
    const char *name;
    Change change;
    ChildKind child;
    HandOver terms;
  };
  const auto delaying = [](StopFacts &facts) { facts.series.delays_scripts = true; };
  const auto with_socket = [](StopFacts &facts) { facts.has_service_socket = true; };
  const std::vector<Row> rows{
      {"an ordinary restart", unchanged, ChildKind::vrrp, {}},
      {"the table outlasts the VIPs", unchanged, ChildKind::checkers, {.stops_after_vrrp = true}},
      {"a table without VIPs", with(ChildKind::vrrp, ChildState::absent), ChildKind::checkers, {}},
      {"the successor delays its scripts", delaying, ChildKind::vrrp, {.starts_no_checks = true}},
      {"the delay concerns no checker", delaying, ChildKind::checkers, {.stops_after_vrrp = true}},
      {"no signal, so no series", both(delaying, caused_by(StopCause::child_exit)), ChildKind::vrrp, {}},
      {"under systemd", with_socket, ChildKind::vrrp, {.ends_checks = true}},
      {"BFD under systemd", with_socket, ChildKind::bfd, {.ends_checks = true}},
  };
  for (const auto &row : rows) {
    CAPTURE(row.name);
    const auto plan = plan_stop(restart_with(row.change));
    CHECK(plan.children[row.child] == hand_over);
    CHECK(plan.terms[row.child] == row.terms);
  }
}

TEST_CASE("the facts of a stop decide what is recorded and what stays") {
  struct Row {
    const char *name;
    Change change;
    bool records_restart, is_by_script, ends_checks, leaves_no_files;
    std::string asked_by;
  };
  const auto platform = [](StopFacts &facts) { facts.has_own_pid_file = true; };
  const auto in_unit = [](StopFacts &facts) { facts.has_service_manager = true; };
  const auto unseen = [](StopFacts &facts) { facts.sender.reset(); };
  const std::string sender = "pid 7 (bash)";
  const std::string script = "the script with pid 9 (chk.sh)";
  const std::vector<Row> rows{
      {"a restart", unchanged, true, false, false, false, sender},
      {"an unseen sender", unseen, true, false, false, false, "a signal"},
      {"a script", by_script, true, true, false, false, script},
      {"a script without --handover", both(by_script, without_option), false, true, false, false, script},
      {"the series of a final stop", both(by_series, as_final), false, false, false, false, sender},
      {"a container ends", in_container, false, false, false, false, sender},
      {"systemd", by_systemd, true, false, true, false, sender},
      {"a platform", platform, true, false, false, true, sender},
      {"a platform's daemon fails", both(platform, caused_by(StopCause::failure)), false, false, false, true, ""},
      {"a script, with an own pid file", both(platform, by_script), true, true, false, false, script},
      {"systemd, with an own pid file", both(platform, by_systemd), true, false, true, false, sender},
      {"a unit, with an own pid file", both(platform, in_unit), true, false, false, false, sender},
  };
  for (const auto &row : rows) {
    CAPTURE(row.name);
    const auto plan = plan_stop(restart_with(row.change));
    CHECK(plan.records_restart == row.records_restart);
    CHECK(plan.is_by_script == row.is_by_script);
    CHECK(plan.ends_checks == row.ends_checks);
    CHECK(plan.leaves_no_files == row.leaves_no_files);
    CHECK(plan.asked_by == row.asked_by);
  }
}

}  // namespace stop_plan_test
