#include <algorithm>
#include <variant>
#include <vector>

#include "catch.hpp"
#include "sync_group_bench.hpp"
#include "vrrp/packets.hpp"

namespace sync_group_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace sempervivum::vrrp::test;

namespace {

void plain(RouterConfig &) {}
void listening(RouterConfig &config) { config.timer_expired_backup = true; }
void as_owner(RouterConfig &config) { config.priority = base::owner_priority; }

struct Row {
  const char *what;
  std::vector<Tweak> members;
  std::string_view given;
  std::string_view input;
  std::string_view expected;
  std::string_view states;
};

void check(const Row &row) {
  INFO(row.what);
  GroupBench bench{row.members};
  bench.run(row.given);
  CHECK(bench.run(row.input) == row.expected);
  CHECK(bench.states() == row.states);
}

const std::vector<Tweak> pair{plain, plain};
const std::vector<Tweak> listening_pair{listening, listening};
constexpr std::string_view mastering = "start; expire a master_down; expire b master_down";

const std::vector<Row> start_rows{
    {"at start the group is notified before its members", pair, "", "start",
     "group notify backup; a -addresses; a started INIT>BACKUP; a notify backup; b -addresses; "
     "b started INIT>BACKUP; b notify backup",
     "BACKUP BACKUP"},
    {"a fault of one is the fault of all", pair, "", "start b faulted",
     "group notify fault; a -addresses; a faulted INIT>FAULT; a notify fault; b -addresses; b faulted INIT>FAULT; "
     "b notify fault",
     "FAULT FAULT"},
    {"one that waits for its script keeps all in init", pair, "", "start b unready", "a -addresses; b -addresses",
     "INIT INIT"},
    {"until the script has reported", pair, "start b unready", "ready b",
     "group notify backup; b started INIT>BACKUP; b notify backup; a started INIT>BACKUP; a notify backup",
     "BACKUP BACKUP"},
    {"all owners are masters at once, and the group after them",
     {as_owner, as_owner},
     "",
     "start",
     "a send 255; a +addresses; a owner INIT>MASTER; a notify master; b send 255; b +addresses; b owner INIT>MASTER; "
     "b notify master; group notify master",
     "MASTER MASTER"},
    {"an owner beside others waits for them",
     {as_owner, plain},
     "",
     "start",
     "group notify backup; a -addresses; a started INIT>BACKUP; a notify backup; b -addresses; "
     "b started INIT>BACKUP; b notify backup",
     "BACKUP BACKUP"},
    {"and is master when they can be",
     {as_owner, plain},
     "start",
     "expire b master_down",
     "b send 100; b +addresses; b master_silent BACKUP>MASTER; b notify master; a send 255; a +addresses; "
     "a master_silent BACKUP>MASTER; a notify master; group notify master",
     "MASTER MASTER"},
};

const std::vector<Row> backup_rows{
    {"the first whose turn has come waits for the others", pair, "start", "expire a master_down",
     "a awaiting_group BACKUP>BACKUP", "BACKUP BACKUP"},
    {"and reports that once", pair, "start; expire a master_down", "expire a master_down", "", "BACKUP BACKUP"},
    {"the return of its master is no near failover", pair,
     "start; hear a 10.0.0.8 102; expire a master_down; wait 3100", "hear a 10.0.0.8 102", "", "BACKUP BACKUP"},
    {"the last one makes all master, and the group is notified after them", pair, "start; expire a master_down",
     "expire b master_down",
     "b send 100; b +addresses; b master_silent BACKUP>MASTER; b notify master; a send 100; a +addresses; "
     "a master_silent BACKUP>MASTER; a notify master; group notify master",
     "MASTER MASTER"},
    {"with three members all three must be ready",
     {plain, plain, plain},
     "start; expire a master_down; expire c master_down",
     "expire b master_down",
     "b send 100; b +addresses; b master_silent BACKUP>MASTER; b notify master; a send 100; a +addresses; "
     "a master_silent BACKUP>MASTER; a notify master; c send 100; c +addresses; c master_silent BACKUP>MASTER; "
     "c notify master; group notify master",
     "MASTER MASTER MASTER"},
    {"a member that finds a master to follow is no longer ready", pair,
     "start; expire a master_down; hear a 10.0.0.8 102", "expire b master_down", "b awaiting_group BACKUP>BACKUP",
     "BACKUP BACKUP"},
    {"nor one whose master has resigned only now", pair, "start; expire a master_down; hear a 10.0.0.8 0",
     "expire b master_down", "b awaiting_group BACKUP>BACKUP", "BACKUP BACKUP"},
    {"a lower one it would preempt does not change its mind", pair, "start; expire a master_down; hear a 10.0.0.8 99",
     "expire b master_down",
     "b send 100; b +addresses; b master_silent BACKUP>MASTER; b notify master; a send 100; a +addresses; "
     "a preempted BACKUP>MASTER; a notify master; group notify master",
     "MASTER MASTER"},
    {"a group of one waits for nobody",
     {plain},
     "start",
     "expire a master_down",
     "a send 100; a +addresses; a master_silent BACKUP>MASTER; a notify master; group notify master",
     "MASTER"},
};

const std::vector<Row> master_rows{
    {"one that loses makes all backup, without adverts", pair, mastering, "hear b 10.0.0.8 102",
     "b -addresses; b higher_priority MASTER>BACKUP; b notify backup; a -addresses; a group_lost MASTER>BACKUP; "
     "a notify backup; group notify backup",
     "BACKUP BACKUP"},
    {"a fault of one makes all resign", pair, mastering, "fault b",
     "b send 0; b -addresses; b faulted MASTER>FAULT; b notify fault; a send 0; a -addresses; "
     "a group_faulted MASTER>FAULT; a notify fault; group notify fault",
     "FAULT FAULT"},
    {"a second fault changes nothing", pair, "start; expire a master_down; fault b", "fault a", "", "FAULT FAULT"},
    {"one fault gone of two changes nothing", pair, "start; fault b; fault a", "clear b", "", "FAULT FAULT"},
    {"clearing the last fault recovers all", pair, "start; fault b; fault a; clear b", "clear a",
     "a recovered FAULT>BACKUP; a notify backup; b recovered FAULT>BACKUP; b notify backup; group notify backup",
     "BACKUP BACKUP"},
    {"one that steps down makes all resign, and the group is not notified", pair, mastering, "yield a",
     "a send 0; a -addresses; a yielded MASTER>BACKUP; a notify backup; b send 0; b -addresses; "
     "b group_left MASTER>BACKUP; b notify backup",
     "BACKUP BACKUP"},
    {"but it is when they are master again", pair,
     "start; expire a master_down; expire b master_down; yield a; expire a master_down", "expire b master_down",
     "b send 100; b +addresses; b master_silent BACKUP>MASTER; b notify master; a send 100; a +addresses; "
     "a master_silent BACKUP>MASTER; a notify master; group notify master",
     "MASTER MASTER"},
    {"a member that has stalled stays master", pair, mastering, "expire a advert 3000",
     "a stalled_master MASTER>MASTER; a send 100", "MASTER MASTER"},
    {"but does not advertise if another member has found a successor", pair,
     "start; expire a master_down; expire b master_down; wait 4000; hear b 10.0.0.8 102", "expire a advert",
     "b -addresses; b stalled MASTER>BACKUP; b notify backup; b following BACKUP>BACKUP; a -addresses; "
     "a group_lost MASTER>BACKUP; a notify backup; group notify backup",
     "BACKUP BACKUP"},
    {"with timer_expired_backup a stalled member that knows of a peer makes all backup, without adverts",
     listening_pair, "start; hear a 10.0.0.8 102; expire a master_down; expire b master_down; expire a master_down",
     "expire a advert 3000",
     "a -addresses; a stalled MASTER>BACKUP; a notify backup; b -addresses; b stalled MASTER>BACKUP; "
     "b notify backup; group notify backup",
     "BACKUP BACKUP"},
    {"one that knows of none listens as master", listening_pair, mastering, "expire a advert 3000",
     "a stalled_alone MASTER>MASTER", "MASTER MASTER"},
    {"with another that knows of one it is backup", listening_pair,
     "start; hear b 10.0.0.8 102; expire a master_down; expire b master_down; expire a master_down; "
     "expire a advert 3000",
     "expire b advert",
     "b -addresses; b stalled MASTER>BACKUP; b notify backup; a -addresses; a stalled MASTER>BACKUP; "
     "a notify backup; group notify backup",
     "BACKUP BACKUP"},
    {"an advert for one member ends the listening of all", listening_pair,
     "start; expire a master_down; expire b master_down; expire a advert 3000; expire b advert", "hear b 10.0.0.8 102",
     "b -addresses; b stalled MASTER>BACKUP; b notify backup; b following BACKUP>BACKUP; a -addresses; "
     "a stalled MASTER>BACKUP; a notify backup; group notify backup",
     "BACKUP BACKUP"},
    {"a lower rival of one changes nothing", pair, mastering, "hear a 10.0.0.8 99",
     "a send 100; a kept_lower_priority MASTER>MASTER; a notify rx_lower", "MASTER MASTER"},
    {"at stop the members are notified, then the group", pair, mastering, "stop",
     "a send 0; a -addresses; a stopped MASTER>INIT; a notify stop; b send 0; b -addresses; b stopped MASTER>INIT; "
     "b notify stop; group notify stop",
     "INIT INIT"},
    {"in a graceful stop each member keeps its VIPs", pair, mastering, "stop_gracefully",
     "a send 0; a awaiting_successor MASTER>MASTER; b send 0; b awaiting_successor MASTER>MASTER", "MASTER MASTER"},
    {"until they have another master", pair,
     "start; expire a master_down; expire b master_down; stop_gracefully; wait 100", "hear a 10.0.0.8 90",
     "a -addresses; a stopped_for_successor MASTER>INIT; a notify stop", "INIT MASTER"},
    {"and the group is notified after the last", pair,
     "start; expire a master_down; expire b master_down; stop_gracefully; wait 100; hear a 10.0.0.8 90",
     "hear b 10.0.0.8 90", "b -addresses; b stopped_for_successor MASTER>INIT; b notify stop; group notify stop",
     "INIT INIT"},
    {"a member that can no longer receive does not wait", pair,
     "start; expire a master_down; expire b master_down; stop_gracefully; wait 100", "fault b",
     "b -addresses; b stopped_without_successor MASTER>INIT; b notify stop", "MASTER INIT"},
    {"owners that recover wait as backups",
     {as_owner, as_owner},
     "start a faulted",
     "clear a",
     "a recovered FAULT>BACKUP; a notify backup; b recovered FAULT>BACKUP; b notify backup; group notify backup",
     "BACKUP BACKUP"},
};

std::size_t announcing_members(const GroupEffects &effects) {
  return static_cast<std::size_t>(std::ranges::count_if(
      effects, [](const GroupEffect &one) { return std::holds_alternative<Announce>(one.effect); }));
}

std::vector<SyncGroup::Member> enlist(std::initializer_list<Router *> routers) {
  std::vector<SyncGroup::Member> members;
  for (auto *router : routers) members.push_back({router, {}});
  return members;
}

}  // namespace

TEST_CASE("a sync group starts in the state that its members allow") { check(GENERATE(from_range(start_rows))); }
TEST_CASE("a sync group becomes master together") { check(GENERATE(from_range(backup_rows))); }
TEST_CASE("a sync group leaves mastership together") { check(GENERATE(from_range(master_rows))); }

TEST_CASE("a lower-priority advert for one member makes all members announce their VIPs") {
  GroupBench bench{pair};
  bench.run(mastering);
  GroupEffects effects;
  bench.group().on_advert(1, {{address("10.0.0.8"), base::Priority{99}, std::chrono::seconds{1}}}, bench.now(),
                          effects);
  CHECK(announcing_members(effects) == 2);
  CHECK(bench.router(0).deadline(Timer::announce_lower) == bench.router(1).deadline(Timer::announce_lower));
}

TEST_CASE("if a change of health makes one member step down after a stall, the others follow") {
  GroupBench bench{listening_pair};
  // Only the first member knows a peer, so the second alone would stay master.
  bench.run("start; hear a 10.0.0.8 102; expire a master_down; expire b master_down; expire a master_down; wait 4000");
  REQUIRE(bench.states() == "MASTER MASTER");
  GroupEffects effects;
  bench.group().set_health(0, {.ready = false, .faulted = false}, bench.now(), effects);
  CHECK(bench.states() == "BACKUP BACKUP");
}

TEST_CASE("a member added to a master group becomes master without a new group notification") {
  GroupBench bench{pair};
  bench.run(mastering);
  Router fresh{bench_config(), address("10.0.0.5")};
  SyncGroup group{enlist({&bench.router(0), &bench.router(1), &fresh}), bench.group().state()};
  GroupEffects effects;
  group.start(bench.now(), effects);
  CHECK(bench.text(effects) ==
        "c -addresses; c started INIT>BACKUP; c notify backup; c send 100; c +addresses; "
        "c master_silent BACKUP>MASTER; c notify master");
  CHECK(group.state() == State::master);
}

TEST_CASE("running members in different states all become backup") {
  Router master{bench_config(), address("10.0.0.5")};
  Router backup{bench_config(), address("10.0.0.5")};
  Effects ignored;
  base::Instant now{};
  master.apply(input::Start{}, now, ignored);
  now = *master.deadline(Timer::master_down);
  master.apply(input::Expire{Timer::master_down}, now, ignored);
  backup.apply(input::Start{}, now, ignored);
  SyncGroup group{enlist({&master, &backup})};
  GroupEffects effects;
  group.start(now, effects);
  CHECK(master.state() == State::backup);
  CHECK(backup.state() == State::backup);
}

TEST_CASE("a new member without a result joins the masters, and its first result changes nothing") {
  GroupBench bench{pair};
  bench.run(mastering);
  Router fresh{bench_config(), address("10.0.0.5")};
  auto members = enlist({&bench.router(0), &bench.router(1), &fresh});
  members.back().health.ready = false;
  SyncGroup group{members, bench.group().state()};
  GroupEffects effects;
  group.start(bench.now(), effects);
  CHECK(bench.states() == "MASTER MASTER");
  CHECK(fresh.state() == State::master);
  effects.clear();
  group.set_health(2, {}, bench.now(), effects);
  CHECK(effects.empty());
}

TEST_CASE("a group's fault does not end while a member lacks a result") {
  GroupBench bench{pair};
  bench.run("start; fault a");
  GroupEffects effects;
  bench.group().set_health(1, {.ready = false, .faulted = false}, bench.now(), effects);
  bench.group().set_health(0, {}, bench.now(), effects);
  CHECK(bench.states() == "FAULT FAULT");
  bench.group().set_health(1, {}, bench.now(), effects);
  CHECK(bench.states() == "BACKUP BACKUP");
}

}  // namespace sync_group_test
