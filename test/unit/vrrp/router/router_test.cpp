#include <vector>

#include "catch.hpp"
#include "router_bench.hpp"
#include "router_rows.hpp"

namespace router_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace sempervivum::vrrp::test;
using namespace sempervivum::vrrp::test::rows;

namespace {

void preempting_late(RouterConfig &config) { config.preempt_delay = std::chrono::seconds{10}; }

// Priority 100, version 2: skew 156/256 s = 609.375 ms, master down interval 3609.375 ms.

const std::vector<Row> start_rows{
    {"a router starts as backup and clears leftovers of an earlier run",
     {},
     "",
     "start",
     "-addresses; master_down@3609.38; started INIT>BACKUP; notify backup"},
    {"an owner is master at once", as_owner, "", "start",
     "send 255; +addresses; announce 5; advert@1000; announce_again@5000; owner INIT>MASTER; notify master"},
    {"but not in state BACKUP",
     [](RouterConfig &config) {
       as_owner(config);
       config.owner_starts_as_backup = true;
     },
     "", "start", "-addresses; master_down@3003.91; started INIT>BACKUP; notify backup"},
    {"a router whose script has not reported stays in init", {}, "", "start unready", "-addresses"},
    {"so does an owner", as_owner, "", "start unready", "-addresses"},
    {"it goes on when the script reports",
     {},
     "start unready; wait 1000",
     "ready",
     "master_down@4609.38; started INIT>BACKUP; notify backup"},
    {"a second report changes nothing", {}, "start", "ready", ""},
    {"a fault at start is a fault", {}, "", "start faulted", "-addresses; faulted INIT>FAULT; notify fault"},
    {"a fault while in init is a fault", {}, "start unready", "fault", "faulted INIT>FAULT; notify fault"},
    {"a fault that clears before the script reports waits on", {}, "start unready; fault", "clear", ""},
    {"and goes on with the report",
     {},
     "start unready; fault; clear",
     "ready",
     "master_down@3609.38; recovered FAULT>BACKUP; notify backup"},
    {"nothing counts before start", {}, "ready; fault; clear; hear 10.0.0.8 0; yield; stop", "hear 10.0.0.8 200", ""},
};

const std::vector<Row> backup_rows{
    {"a silent master is replaced: advert, addresses, announcements, notify",
     {},
     "start",
     "expire master_down",
     "send 100; +addresses; announce 5; advert@4609.38; announce_again@8609.38; master_silent BACKUP>MASTER; "
     "notify master"},
    {"a slightly late wake-up is no different",
     {},
     "start",
     "expire master_down 200",
     "send 100; +addresses; announce 5; advert@4809.38; announce_again@8809.38; master_silent BACKUP>MASTER; "
     "notify master"},
    {"a better master is followed",
     {},
     "start; wait 500",
     "hear 10.0.0.8 102",
     "master_down@4109.38; following BACKUP>BACKUP"},
    {"one of equal priority too, whatever its address",
     {},
     "start; wait 500",
     "hear 10.0.0.1 100",
     "master_down@4109.38; following BACKUP>BACKUP"},
    {"the known master's next advert only restarts the timer",
     {},
     "start; hear 10.0.0.8 102; wait 1000",
     "hear 10.0.0.8 102",
     "master_down@4609.38"},
    {"a change of master is reported",
     {},
     "start; hear 10.0.0.8 102; wait 1000",
     "hear 10.0.0.9 103",
     "master_down@4609.38; following BACKUP>BACKUP"},
    {"a lower one is not listened to, and the timer keeps running",
     {},
     "start; wait 500",
     "hear 10.0.0.8 99",
     "preempting BACKUP>BACKUP"},
    {"unless nopreempt", not_preempting, "start; wait 500", "hear 10.0.0.8 99",
     "master_down@4109.38; following BACKUP>BACKUP"},
    {"and replaced when the timer ends",
     {},
     "start; hear 10.0.0.8 99",
     "expire master_down",
     "send 100; +addresses; announce 5; advert@4609.38; announce_again@8609.38; preempted BACKUP>MASTER; "
     "notify master"},
    {"unless it resigned meanwhile",
     {},
     "start; hear 10.0.0.8 99; hear 10.0.0.8 0",
     "expire master_down",
     "send 100; +addresses; announce 5; advert@1609.38; announce_again@5609.38; master_left BACKUP>MASTER; "
     "notify master"},
    {"a resigning master is replaced after the skew time",
     {},
     "start; hear 10.0.0.8 102; wait 1000",
     "hear 10.0.0.8 0",
     "master_down@1609.38; master_resigned BACKUP>BACKUP"},
    {"its second resignation is not reported again",
     {},
     "start; hear 10.0.0.8 102; wait 1000; hear 10.0.0.8 0",
     "hear 10.0.0.8 0",
     "master_down@1609.38"},
    {"a master that BFD does not reach any more is replaced as quickly",
     {},
     "start; hear 10.0.0.8 102; wait 1000",
     "lose",
     "master_down@1609.38; master_lost BACKUP>BACKUP"},
    {"unless it still sends adverts",
     {},
     "start; hear 10.0.0.8 102; wait 900; lose; wait 100",
     "hear 10.0.0.8 102",
     "master_down@4609.38"},
    {"a master that was never heard cannot be lost", {}, "start", "lose", ""},
    {"and an advert after that is a new master's",
     {},
     "start; hear 10.0.0.8 102; hear 10.0.0.8 0; wait 100",
     "hear 10.0.0.9 101",
     "master_down@3709.38; following BACKUP>BACKUP"},
    {"timers of a master are not ours", {}, "start", "expire advert", ""},
    {"a timer that was re-armed since is ignored",
     {},
     "start; wait 3609; hear 10.0.0.8 102; wait 0.375",
     "expire master_down -1",
     ""},
    {"one that wakes an advert interval late listens once more, for its skew time",
     {},
     "start",
     "expire master_down 1000",
     "master_down@5218.75; woke_late BACKUP>BACKUP"},
    {"what it hears then counts",
     {},
     "start; expire master_down 1000",
     "hear 10.0.0.8 102",
     "master_down@8218.75; following BACKUP>BACKUP"},
    {"if it hears nothing it takes over, however late it wakes again",
     {},
     "start; expire master_down 1000",
     "expire master_down 2000",
     "send 100; +addresses; announce 5; advert@8218.75; announce_again@12218.8; master_silent BACKUP>MASTER; "
     "notify master"},
    {"an advert from its own address is ignored", {}, "start", "hear 10.0.0.5 100", ""},
    {"and so is a resignation", {}, "start; hear 10.0.0.8 102", "hear 10.0.0.5 0", ""},
    {"unless it must come from a router with the same address",
     {},
     "start",
     "hear 10.0.0.5 102",
     "master_down@3609.38; following BACKUP>BACKUP"},
    {"a backup has nothing to yield", {}, "start", "yield", ""},
    {"a fault stops all timers", {}, "start", "fault", "-master_down; faulted BACKUP>FAULT; notify fault"},
    {"a backup stops without an advert", {}, "start", "stop", "-master_down; stopped BACKUP>INIT; notify stop"},
    {"a deleted one reports its deletion", {}, "start", "delete", "-master_down; stopped BACKUP>INIT; notify deleted"},
};

const std::vector<Row> preempt_delay_rows{
    {"the first lower advert starts the delay and is followed", preempting_late, "start; wait 500", "hear 10.0.0.8 99",
     "preempt_delay@10500; master_down@4109.38; following BACKUP>BACKUP"},
    {"the next one does not start it again", preempting_late, "start; hear 10.0.0.8 99; wait 1000", "hear 10.0.0.8 99",
     "master_down@4609.38"},
    {"an equal one ends it", preempting_late, "start; hear 10.0.0.8 99; wait 1000", "hear 10.0.0.8 100",
     "-preempt_delay; master_down@4609.38"},
    {"its end alone changes nothing", preempting_late, "start; hear 10.0.0.8 99", "expire preempt_delay", ""},
    {"after it lower adverts are no longer followed", preempting_late,
     "start; hear 10.0.0.8 99; wait 9000; hear 10.0.0.8 99; expire preempt_delay", "hear 10.0.0.8 99",
     "preempting BACKUP>BACKUP"},
    {"a better master later starts all over", preempting_late,
     "start; hear 10.0.0.8 99; wait 9000; hear 10.0.0.8 99; expire preempt_delay; hear 10.0.0.8 101",
     "hear 10.0.0.8 99", "preempt_delay@20000; master_down@13609.4"},
    {"and so does mastership lost", preempting_late,
     "start; hear 10.0.0.8 99; wait 9000; hear 10.0.0.8 99; expire preempt_delay; expire master_down; "
     "hear 10.0.0.9 200",
     "hear 10.0.0.8 99", "preempt_delay@22609.4; master_down@16218.8; following BACKUP>BACKUP"},
    {"a silent master is replaced although the delay runs", preempting_late, "start; hear 10.0.0.8 99",
     "expire master_down",
     "send 100; +addresses; announce 5; -preempt_delay; advert@4609.38; announce_again@8609.38; "
     "master_silent BACKUP>MASTER; notify master"},
    {"nopreempt needs no delay", [](RouterConfig &config) { preempting_late(config), not_preempting(config); },
     "start; wait 500", "hear 10.0.0.8 99", "master_down@4109.38; following BACKUP>BACKUP"},
};

const std::vector<Row> master_rows{
    {"adverts follow their schedule", {}, mastering, "expire advert", "send 100; advert@5609.38"},
    {"a late one does not move it", {}, mastering, "expire advert 300", "send 100; advert@5609.38"},
    {"missed ones are left out, not made up for", {}, mastering, "expire advert 1400", "send 100; advert@6609.38"},
    {"a better rival wins without a reply",
     {},
     mastering,
     "hear 10.0.0.1 101",
     "-addresses; -advert; -announce_again; master_down@7218.75; higher_priority MASTER>BACKUP; notify backup"},
    {"an equal one with a higher address too",
     {},
     mastering,
     "hear 10.0.0.8 100",
     "-addresses; -advert; -announce_again; master_down@7218.75; higher_address MASTER>BACKUP; notify backup"},
    {"higher_prio_send_advert sends one last advert",
     [](RouterConfig &config) { config.higher_priority_send_advert = true; }, mastering, "hear 10.0.0.1 101",
     "send 100; -addresses; -advert; -announce_again; master_down@7218.75; higher_priority MASTER>BACKUP; "
     "notify backup"},
    {"a lower rival is answered at once",
     {},
     mastering,
     "hear 10.0.0.8 99",
     "send 100; announce 5; announce_lower@8609.38; kept_lower_priority MASTER>MASTER; notify "
     "rx_lower"},
    {"an equal one with a lower address too",
     {},
     mastering,
     "hear 10.0.0.1 100",
     "send 100; announce 5; announce_lower@8609.38; kept_lower_address MASTER>MASTER; notify "
     "rx_lower"},
    {"lower_prio_no_advert sends no advert", [](RouterConfig &config) { config.lower_priority_no_advert = true; },
     mastering, "hear 10.0.0.8 99",
     "announce 5; announce_lower@8609.38; kept_lower_priority MASTER>MASTER; notify rx_lower"},
    {"without bursts for lower rivals there are none",
     [](RouterConfig &config) { config.announce.lower_priority_repeat = 0; }, mastering, "hear 10.0.0.8 99",
     "send 100; kept_lower_priority MASTER>MASTER; notify rx_lower"},
    {"without a delay there is one burst only",
     [](RouterConfig &config) { config.announce.lower_priority_delay = base::Duration::zero(); }, mastering,
     "hear 10.0.0.8 99", "send 100; announce 5; kept_lower_priority MASTER>MASTER; notify rx_lower"},
    {"the last burst comes after the rival's last advert",
     {},
     "start; expire master_down; hear 10.0.0.8 99; wait 1000",
     "hear 10.0.0.8 99",
     "send 100; announce 5; announce_lower@9609.38; kept_lower_priority MASTER>MASTER; notify "
     "rx_lower"},
    {"which is sent once", {}, "start; expire master_down; hear 10.0.0.8 99", "expire announce_lower", "announce 5"},
    {"our own echo is no rival", {}, mastering, "hear 10.0.0.5 100", ""},
    {"a rival that resigns gets an advert at once",
     {},
     mastering,
     "hear 10.0.0.8 0",
     "send 100; rival_resigned MASTER>MASTER"},
    {"the second burst comes once", {}, mastering, "expire announce_again", "announce 5"},
    {"a fault resigns once and takes the addresses away",
     {},
     mastering,
     "fault",
     "send 0; -addresses; -advert; -announce_again; faulted MASTER>FAULT; notify fault"},
    {"so does a stop",
     {},
     mastering,
     "stop",
     "send 0; -addresses; -advert; -announce_again; stopped MASTER>INIT; notify stop"},
    {"one that yields resigns and waits a whole election",
     {},
     mastering,
     "yield",
     "send 0; -addresses; -advert; -announce_again; master_down@7218.75; yielded MASTER>BACKUP; notify backup"},
    {"an owner loses to another owner with a higher address", as_owner, "start", "hear 10.0.0.8 255",
     "-addresses; -advert; -announce_again; master_down@3003.91; higher_address MASTER>BACKUP; notify backup"},
};

constexpr auto stopping = "start; expire master_down; stop_gracefully; wait 100";

const std::vector<Row> graceful_stop_rows{
    {"a graceful stop resigns once and keeps the VIPs",
     {},
     "start; expire master_down; wait 100",
     "stop_gracefully",
     "send 0; -advert; -announce_again; advert@4759.38; awaiting_successor MASTER>MASTER"},
    {"until it hears who is master now, whatever its priority",
     {},
     stopping,
     "hear 10.0.0.1 1",
     "-addresses; -advert; stopped_for_successor MASTER>INIT; notify stop"},
    {"not one that resigns as well", {}, stopping, "hear 10.0.0.8 0", ""},
    {"nor one that sent before it could know of the resignation",
     {},
     "start; expire master_down; stop_gracefully",
     "hear 10.0.0.8 90",
     ""},
    {"or until the timeout",
     {},
     stopping,
     "expire advert",
     "-addresses; stopped_without_successor MASTER>INIT; notify stop"},
    {"which takes longer with a long advert interval", [](RouterConfig &config) { config.successor_timeout *= 2; },
     "start; expire master_down", "stop_gracefully",
     "send 0; -advert; -announce_again; advert@5709.38; awaiting_successor MASTER>MASTER"},
    {"or until it can no longer receive",
     {},
     stopping,
     "fault",
     "-addresses; -advert; stopped_without_successor MASTER>INIT; notify stop"},
    {"an owner that ignores adverts hears this one",
     [](RouterConfig &config) {
       config.priority = base::owner_priority;
       config.owner_ignore_adverts = true;
     },
     "start; wait 100; stop_gracefully; wait 100", "hear 10.0.0.8 100",
     "-addresses; -advert; stopped_for_successor MASTER>INIT; notify stop"},
    {"its priority does not matter any more", {}, stopping, "priority 50", ""},
    {"a backup ends at once", {}, "start", "stop_gracefully", "-master_down; stopped BACKUP>INIT; notify stop"},
};

const std::vector<Row> deferred_preemption_rows{
    {"a lower master is followed",
     {},
     "start; defer; wait 500",
     "hear 10.0.0.8 99",
     "master_down@4109.38; following BACKUP>BACKUP"},
    {"a preemption that has begun is given up",
     {},
     "start; hear 10.0.0.8 99; wait 3000",
     "defer",
     "master_down@6609.38"},
    {"at its end the next advert is not followed",
     {},
     "start; defer; hear 10.0.0.8 99; hear 10.0.0.8 99; undefer",
     "hear 10.0.0.8 99",
     "preempting BACKUP>BACKUP"},
    {"preempt_delay runs meanwhile", preempting_late, "start; defer; wait 500", "hear 10.0.0.8 99",
     "preempt_delay@10500; master_down@4109.38; following BACKUP>BACKUP"},
    {"and does not begin again", preempting_late,
     "start; defer; hear 10.0.0.8 99; wait 9000; hear 10.0.0.8 99; expire preempt_delay; hear 10.0.0.8 99; undefer",
     "hear 10.0.0.8 99", "preempting BACKUP>BACKUP"},
    {"a silent master is replaced",
     {},
     "start; defer; hear 10.0.0.8 99",
     "expire master_down",
     "send 100; +addresses; announce 5; advert@4609.38; announce_again@8609.38; master_silent BACKUP>MASTER; "
     "notify master"},
    {"a master stays master", {}, mastering, "defer", ""},
    {"a master that falls is still followed",
     {},
     "start; defer; hear 10.0.0.8 99",
     "hear 10.0.0.8 79",
     "master_down@3609.38"},
    {"but not by a router whose check cannot run",
     {},
     "start; excuse; hear 10.0.0.8 99",
     "hear 10.0.0.8 79",
     "preempting BACKUP>BACKUP"},
    {"the fall is remembered during preempt_delay", preempting_late,
     "start; excuse; hear 10.0.0.8 99; hear 10.0.0.8 79; wait 9000; hear 10.0.0.8 79; expire preempt_delay",
     "hear 10.0.0.8 79", "preempting BACKUP>BACKUP"},
    {"a master that recovers is followed again",
     {},
     "start; excuse; hear 10.0.0.8 99; hear 10.0.0.8 79",
     "hear 10.0.0.8 99",
     "master_down@3609.38"},
    {"another master with a lower priority has not fallen",
     {},
     "start; excuse; hear 10.0.0.8 99",
     "hear 10.0.0.9 79",
     "master_down@3609.38; following BACKUP>BACKUP"},
    {"an excused router waits one more interval for a free VIP",
     {},
     "start; excuse",
     "expire master_down",
     "master_down@4609.38"},
    {"but only once",
     {},
     "start; excuse; expire master_down",
     "expire master_down",
     "send 100; +addresses; announce 5; advert@5609.38; announce_again@9609.38; master_silent BACKUP>MASTER; notify "
     "master"},
    {"and not if it has heard a master",
     {},
     "start; excuse; hear 10.0.0.8 99",
     "expire master_down",
     "send 100; +addresses; announce 5; advert@4609.38; announce_again@8609.38; master_silent BACKUP>MASTER; notify "
     "master"},
};

void as_ignoring_owner(RouterConfig &config) {
  as_owner(config);
  config.owner_ignore_adverts = true;
}

// Owner at 10.0.0.5; the timeout is two adverts and 1.2 intervals: 3.2 s.
constexpr std::string_view contested =
    "start; hear 10.0.0.1 255; wait 1000; hear 10.0.0.1 255; wait 1000; "
    "hear 10.0.0.1 255; wait 1000; hear 10.0.0.1 255; wait 200";
const std::vector<Row> owner_rows{
    {"an owner with the higher address stays master at first", as_owner, "start", "hear 10.0.0.1 255",
     "send 255; announce 5; announce_lower@5000; kept_lower_address MASTER>MASTER; notify rx_lower"},
    {"but lowers itself when the other one goes on", as_owner, contested, "hear 10.0.0.1 255",
     "priority_changed MASTER>MASTER; -addresses; -advert; -announce_again; -announce_lower; "
     "master_down@6207.81; higher_priority MASTER>BACKUP; notify backup"},
    {"after a pause the other owner's grace period restarts", as_owner,
     "start; hear 10.0.0.1 255; wait 1000; expire advert; wait 1000; expire advert; wait 1000; expire advert; "
     "wait 1000; expire advert",
     "hear 10.0.0.1 255",
     "send 255; announce 5; announce_lower@9000; kept_lower_address MASTER>MASTER; notify "
     "rx_lower"},
};

void refreshing(RouterConfig &config) {
  config.announce.refresh = std::chrono::seconds{60};
  config.announce.refresh_repeat = 2;
}

const std::vector<Row> announce_rows{
    {"the first refresh counts from the second burst", refreshing, "start", "expire master_down",
     "send 100; +addresses; announce 5; advert@4609.38; announce_again@8609.38; announce_refresh@68609.4; "
     "master_silent BACKUP>MASTER; notify master"},
    {"refreshes follow their schedule", refreshing, mastering, "expire announce_refresh 10",
     "announce 2; announce_refresh@128609"},
    {"without a delay there is no second burst",
     [](RouterConfig &config) { config.announce.delay = base::Duration::zero(); }, "start", "expire master_down",
     "send 100; +addresses; announce 5; advert@4609.38; master_silent BACKUP>MASTER; notify master"},
};

const std::vector<Row> fault_rows{
    {"a faulty router hears nothing", {}, "start faulted", "hear 10.0.0.8 102", ""},
    {"a second fault changes nothing", {}, "start faulted", "fault", ""},
    {"it recovers to backup with the full timer",
     {},
     "start faulted; wait 1000",
     "clear",
     "master_down@4609.38; recovered FAULT>BACKUP; notify backup"},
    {"so does an owner", as_owner, "start faulted", "clear",
     "master_down@3003.91; recovered FAULT>BACKUP; notify backup"},
    {"which obeys preempt_delay",
     [](RouterConfig &config) {
       as_owner(config);
       preempting_late(config);
     },
     "start faulted; clear", "hear 10.0.0.8 100", "preempt_delay@10000; master_down@3003.91; following BACKUP>BACKUP"},
    {"it stops without an advert", {}, "start faulted", "stop", "stopped FAULT>INIT; notify stop"},
    {"and stops once", {}, "start faulted; stop", "stop", ""},
};

}  // namespace

TEST_CASE("a router starts in the state that its configuration and health require") {
  check(GENERATE(from_range(start_rows)));
}
TEST_CASE("a backup handles adverts and timers") { check(GENERATE(from_range(backup_rows))); }
TEST_CASE("a backup with preempt_delay waits before it preempts") { check(GENERATE(from_range(preempt_delay_rows))); }
TEST_CASE("a master handles adverts and timers") { check(GENERATE(from_range(master_rows))); }
TEST_CASE("a master announces its VIPs") { check(GENERATE(from_range(announce_rows))); }
TEST_CASE("a backup can defer its preemption") { check(GENERATE(from_range(deferred_preemption_rows))); }
TEST_CASE("a master holds its VIPs during a graceful stop") { check(GENERATE(from_range(graceful_stop_rows))); }
TEST_CASE("an address owner handles a conflict with another owner") { check(GENERATE(from_range(owner_rows))); }

TEST_CASE("an owner that has lowered its priority restores it on becoming master or on any other advert") {
  const auto then = GENERATE("expire master_down", "hear 10.0.0.1 254", "hear 10.0.0.9 255", "hear 10.0.0.1 0");
  Bench bench{as_owner};
  bench.run(contested);
  bench.run("hear 10.0.0.1 255");
  CHECK(bench.router().priority().value() == 254);
  bench.run("hear 10.0.0.1 255");
  CHECK(bench.router().priority().value() == 254);
  bench.run(then);
  CHECK(bench.router().priority() == base::owner_priority);
}

TEST_CASE("owner_ignore_adverts applies only to an owner") {
  Bench owner{as_ignoring_owner};
  CHECK(owner.run("start; hear 10.0.0.8 255") == "");
  Bench other{[](RouterConfig &config) { config.owner_ignore_adverts = true; }};
  CHECK(other.run("start; hear 10.0.0.8 102") != "");
}

TEST_CASE("a router enters and leaves FAULT") { check(GENERATE(from_range(fault_rows))); }

TEST_CASE("a stopped router can be started again") {
  Bench bench;
  bench.run("start; expire master_down; stop");
  CHECK(bench.run("start") == "-addresses; master_down@7218.75; started INIT>BACKUP; notify backup");
}

TEST_CASE("a router remembers its master until it becomes master itself") {
  Bench bench;
  bench.run("start");
  CHECK_FALSE(bench.router().master());
  bench.run("hear 10.0.0.8 102");
  REQUIRE(bench.router().master());
  CHECK(bench.router().master()->priority.value() == 102);
  bench.run("expire master_down");
  CHECK_FALSE(bench.router().master());
  bench.run("hear 10.0.0.9 103");
  CHECK(bench.router().master()->priority.value() == 103);
}

TEST_CASE("the tie-break follows a changed source address") {
  Bench bench;
  bench.run(mastering);
  bench.router().apply(input::SetOwnAddress{*base::IpAddress::parse("10.0.0.9")});
  bench.run("hear 10.0.0.8 100");
  CHECK(bench.router().state() == State::master);
}

}  // namespace router_test
