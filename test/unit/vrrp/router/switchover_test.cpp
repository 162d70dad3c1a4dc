// Manual failover in Router and SyncGroup.
#include <string_view>
#include <vector>

#include "catch.hpp"
#include "router_bench.hpp"
#include "sync_group_bench.hpp"

namespace switchover_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace sempervivum::vrrp::test;

namespace {

struct Row {
  const char *what;
  std::string_view given;
  std::string_view input;
  std::string_view expected;
};

constexpr auto switching_over = "start; expire master_down; switchover; wait 100";
constexpr auto forced = "start; expire master_down; switchover forced; wait 100";
constexpr auto held = "start; expire master_down; switchover; wait 100; hear 10.0.0.8 90; wait 500";
constexpr auto gone = "start; expire master_down; switchover forced; expire advert";

const std::vector<Row> router_rows{
    {"a master resigns once, and keeps its addresses for an interval and a second",
     "start; expire master_down; wait 100", "switchover",
     "send 0; -advert; -announce_again; advert@5709.38; awaiting_successor MASTER>MASTER"},
    {"until it receives the new master's advert and becomes a held backup", switching_over, "hear 10.0.0.8 90",
     "-addresses; -advert; master_down@7728.42; switched_over MASTER>BACKUP; notify backup"},
    {"or enters FAULT for maintenance", "start; expire master_down; switchover faulted; wait 100", "hear 10.0.0.8 90",
     "-addresses; -advert; switched_over MASTER>FAULT; notify fault"},
    {"without a successor it stays master and reports that", switching_over, "expire advert",
     "send 100; announce 5; advert@6609.38; announce_again@10609.4; no_other_master MASTER>MASTER"},
    {"also after a late wake-up", switching_over, "expire advert 1500",
     "send 100; announce 5; advert@8109.38; announce_again@12109.4; no_other_master MASTER>MASTER"},
    {"a forced failover releases the VIPs anyway", forced, "expire advert",
     "-addresses; master_down@9628.42; released_by_force MASTER>BACKUP; notify backup"},
    {"and does not take over because no master is heard", gone, "expire master_down", "master_down@13647.5"},
    {"but when another router has been master",
     "start; expire master_down; switchover forced; expire advert; hear 10.0.0.8 90", "expire master_down",
     "send 100; +addresses; announce 5; advert@10628.4; announce_again@14628.4; master_silent BACKUP>MASTER; notify "
     "master"},
    {"one that resigns as well is no successor", switching_over, "hear 10.0.0.8 0", ""},
    {"repeating the command changes nothing", switching_over, "switchover", ""},
    {"a fault ends it without another resignation", switching_over, "fault",
     "-addresses; -advert; faulted MASTER>FAULT; notify fault"},
    {"so does a stop", switching_over, "stop", "-addresses; -advert; stopped MASTER>INIT; notify stop"},
    {"unless that waits for a successor too", switching_over, "stop_gracefully",
     "-advert; advert@4759.38; awaiting_successor MASTER>MASTER"},
    {"after a failback meanwhile it stays master", switching_over, "back",
     "send 100; announce 5; advert@4709.38; announce_again@8709.38; no_other_master MASTER>MASTER"},
    {"a held backup follows a master of lower priority", held, "hear 10.0.0.8 90", "master_down@8228.42"},
    {"takes over from one that resigns, but later than any other backup", held, "hear 10.0.0.8 0",
     "master_down@5228.42; master_resigned BACKUP>BACKUP"},
    {"and preempts normally after a failback",
     "start; expire master_down; switchover; wait 100; hear 10.0.0.8 90; back", "hear 10.0.0.8 90",
     "preempting BACKUP>BACKUP"},
    {"or at once", "start; expire master_down; switchover; wait 100; hear 10.0.0.8 90; back", "preempt",
     "send 100; +addresses; announce 5; -master_down; advert@4709.38; announce_again@8709.38; preempted BACKUP>MASTER; "
     "notify master"},
    {"but not from a higher priority", "start; hear 10.0.0.8 110; back", "preempt", ""},
    {"a backup that was about to preempt does not", "start; hear 10.0.0.8 90; wait 500", "switchover",
     "master_down@4019.04; master_down@4519.04"},
    {"becoming master ends the hold",
     "start; expire master_down; switchover; wait 100; hear 10.0.0.8 90; expire master_down; hear 10.0.0.8 110",
     "hear 10.0.0.8 90", "preempting BACKUP>BACKUP"},
    {"a fault does not end it", "start; expire master_down; switchover; wait 100; hear 10.0.0.8 90; fault; clear",
     "hear 10.0.0.8 90", "master_down@7728.42; following BACKUP>BACKUP"},
};

constexpr std::string_view masters_switch_over =
    "start; expire a master_down; expire b master_down; switchover; wait 100";

struct GroupRow {
  const char *what;
  std::string_view given;
  std::string_view input;
  std::string_view expected;
  std::string_view states;
};

const std::vector<GroupRow> group_rows{
    {"all members resign and keep their addresses", "start; expire a master_down; expire b master_down", "switchover",
     "a send 0; a awaiting_successor MASTER>MASTER; b send 0; b awaiting_successor MASTER>MASTER", "MASTER MASTER"},
    {"each goes when it hears another master", masters_switch_over, "hear a 10.0.0.8 90",
     "a -addresses; a switched_over MASTER>BACKUP; a notify backup", "BACKUP MASTER"},
    {"and the group with the last",
     "start; expire a master_down; expire b master_down; switchover; wait 100; hear a 10.0.0.8 90",
     "hear b 10.0.0.8 90", "b -addresses; b switched_over MASTER>BACKUP; b notify backup; group notify backup",
     "BACKUP BACKUP"},
    {"if one member has no successor, all are master again",
     "start; expire a master_down; expire b master_down; switchover; wait 100; hear a 10.0.0.8 90", "expire b advert",
     "b send 100; b no_other_master MASTER>MASTER; a send 100; a +addresses; a master_silent BACKUP>MASTER; a notify "
     "master",
     "MASTER MASTER"},
    {"also if the other one was about to have a fault",
     "start; expire a master_down; expire b master_down; switchover faulted; wait 100; hear a 10.0.0.8 90",
     "expire b advert",
     "b send 100; b no_other_master MASTER>MASTER; a recovered FAULT>BACKUP; a notify backup; a send 100; a "
     "+addresses; "
     "a master_silent BACKUP>MASTER; a notify master",
     "MASTER MASTER"},
    {"a fault of one is the fault of all, and is reported once", masters_switch_over, "fault b",
     "b -addresses; b faulted MASTER>FAULT; b notify fault; a -addresses; a group_faulted MASTER>FAULT; a notify "
     "fault; "
     "group notify fault",
     "FAULT FAULT"},
    {"after a failback all preempt together",
     "start; expire a master_down; expire b master_down; switchover; wait 100; hear a 10.0.0.8 90; hear b 10.0.0.8 90",
     "back",
     "a send 100; a +addresses; a preempted BACKUP>MASTER; a notify master; b send 100; b +addresses; "
     "b preempted BACKUP>MASTER; b notify master; group notify master",
     "MASTER MASTER"},
    {"but only if all may",
     "start; expire a master_down; expire b master_down; switchover; wait 100; hear a 10.0.0.8 90; hear b 10.0.0.8 110",
     "back", "", "BACKUP BACKUP"},
    {"otherwise the failback ends the hold, and they preempt normally",
     "start; expire a master_down; expire b master_down; switchover; wait 100; hear a 10.0.0.8 90; "
     "hear b 10.0.0.8 110; back",
     "hear b 10.0.0.8 90", "b preempting BACKUP>BACKUP", "BACKUP BACKUP"},
    {"after a failback during the move all stay master", masters_switch_over, "back",
     "a send 100; a no_other_master MASTER>MASTER; b send 100; b no_other_master MASTER>MASTER", "MASTER MASTER"},
    {"a new group of the same members ends the move", masters_switch_over, "start",
     "a send 100; a no_other_master MASTER>MASTER; b send 100; b no_other_master MASTER>MASTER", "MASTER MASTER"},
};

}  // namespace

TEST_CASE("a router performs a manual failover") {
  const auto row = GENERATE(from_range(router_rows));
  INFO(row.what);
  Bench bench;
  bench.run(row.given);
  CHECK(bench.run(row.input) == row.expected);
}

TEST_CASE("a sync group performs a manual failover as a whole") {
  const auto row = GENERATE(from_range(group_rows));
  INFO(row.what);
  GroupBench bench{{Tweak{}, Tweak{}}};
  bench.run(row.given);
  CHECK(bench.run(row.input) == row.expected);
  CHECK(bench.states() == row.states);
}

TEST_CASE("a new group that ends a half-finished switchover leaves no member held") {
  GroupBench bench{{Tweak{}, Tweak{}}};
  bench.run(masters_switch_over);
  bench.run("hear a 10.0.0.8 90");
  REQUIRE(bench.router(0).is_held_backup());
  bench.run("start");
  CHECK(bench.states() == "BACKUP BACKUP");
  CHECK_FALSE(bench.router(0).is_held_backup());
  CHECK_FALSE(bench.router(1).is_held_backup());
}

TEST_CASE("after a pause a switchover ends only for a successor that still advertises") {
  const auto [queued, end] = GENERATE(table<std::string_view, std::string_view>({
      {"hear 10.0.0.8 90 1000 1100", "switched_over MASTER>BACKUP; notify backup"},
      {"hear 10.0.0.8 90 1000 1100; hear 10.0.0.8 0 1000 1000", "no_other_master MASTER>MASTER"},
      {"hear 10.0.0.8 90 1000 1100; hear 10.0.0.9 0 1000 1000", "switched_over MASTER>BACKUP; notify backup"},
      {"hear 10.0.0.8 90 1000 1600", "no_other_master MASTER>MASTER"},
  }));
  CAPTURE(queued);
  Bench bench;
  bench.run("start; expire master_down; switchover; wait 1900");
  bench.run(queued);
  CHECK(bench.run("expire advert").ends_with(end));
}

TEST_CASE("the successor of a cancelled switchover does not make the master step down at a later stall") {
  Bench bench;
  bench.run(switching_over);
  // An advert that was queued leaves the decision to the timer, and the failback comes first.
  bench.run("hear 10.0.0.8 90 1000 50; back");
  REQUIRE(bench.router().state() == State::master);
  bench.run("wait 4000; expire advert");
  CHECK(bench.router().state() == State::master);
}

TEST_CASE("a held backup waits as others do if it has one unicast peer") {
  Bench bench{[](RouterConfig &config) { config.unicast_peers = 1; }};
  bench.run(held);
  CHECK(bench.run("hear 10.0.0.8 0") == "master_down@4818.75; master_resigned BACKUP>BACKUP");
}

TEST_CASE("the reason for a takeover says how the master was lost") {
  CHECK(Bench{}
            .run("start; hear 10.0.0.8 110; hear 10.0.0.8 0; expire master_down")
            .ends_with("master_left BACKUP>MASTER; notify master"));
  CHECK(Bench{}
            .run("start; hear 10.0.0.8 110; lose; expire master_down")
            .ends_with("master_silent BACKUP>MASTER; notify master"));
}

TEST_CASE("a router in fault forgets its master") {
  Bench bench;
  bench.run("start; hear 10.0.0.8 110; fault");
  CHECK(!bench.router().master());
}

TEST_CASE("a router that becomes an owner is no longer held") {
  Bench bench;
  bench.run(held);
  CHECK(bench.router().is_held_backup());
  bench.reconfigure([](RouterConfig &config) { config.priority = base::owner_priority; });
  CHECK(!bench.router().is_held_backup());
}

}  // namespace switchover_test
