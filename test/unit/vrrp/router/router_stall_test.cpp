#include <string>
#include <vector>

#include "catch.hpp"
#include "router_bench.hpp"
#include "router_rows.hpp"

namespace router_stall_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace sempervivum::vrrp::test;
using namespace sempervivum::vrrp::test::rows;

namespace {

// Master at 3609.38, awake again at 7609.38.
constexpr std::string_view paused = "start; hear 10.0.0.8 102; expire master_down; wait 4000";
constexpr std::string_view continues =
    "announce 5; announce_lower@12609.4; stalled_master MASTER>MASTER; send 100; "
    "advert@8609.38";

const std::vector<Row> master_rows{
    {"a master that has stalled keeps its VIPs, and advertises at once", {}, paused, "expire advert", continues},
    {"it announces nothing that a better peer would not correct",
     [](RouterConfig &config) { config.announce.lower_priority_repeat = 0; }, paused, "expire advert",
     "stalled_master MASTER>MASTER; send 100; advert@8609.38"},
    {"a stall that is too short for a takeover is only reported",
     {},
     mastering,
     "expire advert 1500",
     "stalled_master MASTER>MASTER; send 100; advert@6609.38"},
    {"a queued advert decides nothing yet", {}, paused, "hear 10.0.0.8 102", ""},
    {"a fault after a stall resigns, and notifies of nothing else",
     {},
     paused,
     "fault",
     "send 0; -addresses; -advert; -announce_again; faulted MASTER>FAULT; notify fault"},
    {"a switchover after a stall keeps the VIPs until a successor advertises",
     {},
     paused,
     "switchover faulted",
     "send 0; -advert; -announce_again; advert@9609.38; awaiting_successor MASTER>MASTER"},
    {"a stop resigns too",
     {},
     paused,
     "stop_gracefully",
     "send 0; -addresses; -advert; -announce_again; stopped MASTER>INIT; notify stop"},
    {"an owner goes on, and announces what a peer may have announced", as_owner, "start", "expire advert 2008",
     "announce 5; stalled_owner MASTER>MASTER; send 255; advert@4000"},
};

constexpr std::string_view yields =
    "-addresses; -announce_again; master_down@11218.8; stalled MASTER>BACKUP; notify backup; ";
const std::string yields_and_follows = std::string{yields} + "master_down@11218.8; following BACKUP>BACKUP";
const std::string yields_and_preempts = std::string{yields} + "preempting BACKUP>BACKUP";

/// `given` has the adverts that were queued during the stall.
const std::vector<Row> queued_advert_rows{
    {"it follows a better peer that has taken over",
     {},
     "hear 10.0.0.8 102 1000 900",
     "expire advert",
     yields_and_follows},
    {"it yields to a lower one, and preempts it later", {}, "hear 10.0.0.8 99", "expire advert", yields_and_preempts},
    {"with nopreempt it follows that too", not_preempting, "hear 10.0.0.8 99", "expire advert", yields_and_follows},
    {"a peer that has resigned again is no successor",
     {},
     "hear 10.0.0.8 102; hear 10.0.0.8 0",
     "expire advert",
     continues},
    {"nor is one that has fallen silent", {}, "hear 10.0.0.8 102 1000 1500", "expire advert", continues},
    {"the resignation of a third router changes nothing",
     {},
     "hear 10.0.0.8 102; hear 10.0.0.9 0",
     "expire advert",
     yields_and_follows},
};

const std::vector<Row> backup_rows{
    {"a backup that wakes late gives a master that was paused too its skew time",
     {},
     "start; hear 10.0.0.8 102",
     "expire master_down 250",
     "master_down@4468.75; woke_late BACKUP>BACKUP"},
    {"that master's advert is no near failover",
     {},
     "start; hear 10.0.0.8 102; expire master_down 250; wait 100",
     "hear 10.0.0.8 102",
     "master_down@7568.75"},
    {"it does not wait for a master that has resigned",
     {},
     "start; hear 10.0.0.8 102; hear 10.0.0.8 0",
     "expire master_down 250",
     "send 100; +addresses; announce 5; advert@1859.38; announce_again@5859.38; master_left BACKUP>MASTER; notify "
     "master"},
    {"an advert that arrived in time shows a stall of the backup",
     {},
     "start; hear 10.0.0.8 102; wait 5000",
     "hear 10.0.0.8 102 1000 4000",
     "master_down@8609.38; stalled_backup BACKUP>BACKUP"},
    {"one that arrived late shows a near failover",
     {},
     "start; hear 10.0.0.8 102; wait 3100",
     "hear 10.0.0.8 102 1000 100",
     "master_down@6709.38; near_failover BACKUP>BACKUP"},
};

void listening(RouterConfig &config) { config.timer_expired_backup = true; }

/// It has heard of a peer, which is silent now.
constexpr std::string_view after_a_peer = "start; hear 10.0.0.8 102; expire master_down";

const std::vector<Row> listening_rows{
    {"a master that was silent for less than its peers' timeout continues", listening, after_a_peer,
     "expire advert 2007", "stalled_master MASTER>MASTER; send 100; advert@7609.38"},
    {"one that was silent for longer listens first", listening, after_a_peer, "expire advert 2008",
     "-addresses; -announce_again; master_down@10226.8; stalled MASTER>BACKUP; notify backup"},
    {"whatever it hears of first", listening, "start; expire master_down; wait 3008", "hear 10.0.0.8 99",
     "-addresses; -advert; -announce_again; master_down@10226.8; stalled MASTER>BACKUP; notify backup; "
     "preempting BACKUP>BACKUP"},
    {"a better master too", listening, "start; expire master_down; wait 3008", "hear 10.0.0.8 102",
     "-addresses; -advert; -announce_again; master_down@10226.8; stalled MASTER>BACKUP; notify backup; "
     "master_down@10226.8; following BACKUP>BACKUP"},
    {"it stops without an advert", listening, "start; expire master_down; wait 3008", "stop",
     "-addresses; -advert; -announce_again; master_down@10226.8; stalled MASTER>BACKUP; notify backup; "
     "-master_down; stopped BACKUP>INIT; notify stop"},
    {"and goes to fault without an advert", listening, "start; expire master_down; wait 3008", "fault",
     "-addresses; -advert; -announce_again; master_down@10226.8; stalled MASTER>BACKUP; notify backup; "
     "-master_down; faulted BACKUP>FAULT; notify fault"},
    {"timer_expired_backup sets the assumed timeout of the peers",
     [](RouterConfig &config) {
       listening(config);
       config.rival_priority = base::Priority{100};
     },
     after_a_peer, "expire advert 2600", "stalled_master MASTER>MASTER; send 100; advert@7609.38"},
    {"a reply to a rival counts as a sent advert", listening, "start; expire master_down; wait 900; hear 10.0.0.8 99",
     "expire advert 2500", "stalled_master MASTER>MASTER; send 100; advert@7609.38"},
    {"alone it is master again after an election", listening,
     "start; hear 10.0.0.8 102; expire master_down; expire advert 2008", "expire master_down",
     "send 100; +addresses; announce 5; advert@11226.8; announce_again@15226.8; master_silent BACKUP>MASTER; "
     "notify master"},
};

// Master at 3609.38, awake again at 6617.38: it listens until 10226.8.
constexpr std::string_view awake_alone = "start; expire master_down; expire advert 2008";

const std::vector<Row> listening_without_peer_rows{
    {"a master that knows of no peer listens with its addresses", listening, mastering, "expire advert 2008",
     "-announce_again; advert@10226.8; stalled_alone MASTER>MASTER"},
    {"nor is a peer known that has resigned", listening,
     "start; hear 10.0.0.8 102; hear 10.0.0.8 0; expire master_down", "expire advert 2008",
     "-announce_again; advert@7226.75; stalled_alone MASTER>MASTER"},
    {"it goes on when nobody was heard", listening, awake_alone, "expire advert",
     "send 100; announce 5; advert@11226.8; announce_again@15226.8; no_other_master MASTER>MASTER"},
    {"and is as it was before", listening, "start; expire master_down; expire advert 2008; expire advert",
     "expire advert", "send 100; advert@12226.8"},
    {"it follows a better one as a backup would", listening, awake_alone, "hear 10.0.0.8 102",
     "-addresses; -advert; master_down@10226.8; stalled MASTER>BACKUP; notify backup; master_down@10226.8; "
     "following BACKUP>BACKUP"},
    {"and waits for its turn beside a lower one", listening, awake_alone, "hear 10.0.0.8 99",
     "-addresses; -advert; master_down@10226.8; stalled MASTER>BACKUP; notify backup; preempting BACKUP>BACKUP"},
    {"under nopreempt it follows that too",
     [](RouterConfig &config) {
       listening(config);
       not_preempting(config);
     },
     awake_alone, "hear 10.0.0.8 99",
     "-addresses; -advert; master_down@10226.8; stalled MASTER>BACKUP; notify backup; master_down@10226.8; "
     "following BACKUP>BACKUP"},
    {"a resignation shortens the wait to the skew time", listening, awake_alone, "hear 10.0.0.8 0", "advert@7226.75"},
    {"stopped while listening, it sends nothing", listening, awake_alone, "stop",
     "-addresses; -advert; master_down@10226.8; stalled MASTER>BACKUP; notify backup; -master_down; "
     "stopped BACKUP>INIT; notify stop"},
    {"nor in a fault", listening, awake_alone, "fault",
     "-addresses; -advert; master_down@10226.8; stalled MASTER>BACKUP; notify backup; -master_down; "
     "faulted BACKUP>FAULT; notify fault"},
    {"nor when it is to step down", listening, awake_alone, "yield",
     "-addresses; -advert; master_down@10226.8; stalled MASTER>BACKUP; notify backup"},
    {"a second stall makes it listen anew", listening, awake_alone, "expire advert 1000",
     "advert@14836.1; stalled_alone MASTER>MASTER"},
    {"nor when it is stopped gracefully", listening, awake_alone, "stop_gracefully",
     "-addresses; -advert; master_down@10226.8; stalled MASTER>BACKUP; notify backup; -master_down; "
     "stopped BACKUP>INIT; notify stop"},
    {"after a switchover that ends late it listens too", listening, "start; expire master_down; switchover",
     "expire advert 1500", "advert@10718.8; stalled_alone MASTER>MASTER"},
};

}  // namespace

TEST_CASE("a stall alone does not make a master step down") { check(GENERATE(from_range(master_rows))); }

TEST_CASE("after a stall a master yields only to a peer that still advertises") {
  auto row = GENERATE(from_range(queued_advert_rows));
  const auto given = std::string{paused} + "; " + std::string{row.given};
  row.given = given;
  check(row);
}

TEST_CASE("a backup tells its own stall from lost adverts") { check(GENERATE(from_range(backup_rows))); }
TEST_CASE("with timer_expired_backup a master that knows a peer becomes backup after a stall") {
  check(GENERATE(from_range(listening_rows)));
}
TEST_CASE("with timer_expired_backup a master without a peer listens after a stall") {
  check(GENERATE(from_range(listening_without_peer_rows)));
}

}  // namespace router_stall_test
