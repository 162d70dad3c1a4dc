// Sync groups in the engine: members on two links, each the owner of its address.
#include <algorithm>

#include "engine_fixture.hpp"

namespace group_test {

using namespace sempervivum;
using sempervivum::test::EngineFixture;
using sempervivum::test::ip;
using sempervivum::test::make_link;

namespace {

constexpr std::string_view lan_address = "192.0.2.100";
constexpr std::string_view wan_address = "198.51.100.100";

vrrp::InstancePlan owner(const std::string &name, std::uint8_t vrid, const std::string &interface,
                         std::string_view address) {
  auto plan = sempervivum::test::instance(name, vrid, interface);
  plan.router.priority = base::owner_priority;
  plan.addresses = {sempervivum::test::planned(address, 24, interface)};
  plan.multicast_group = sempervivum::test::ip_address("224.0.0.18");
  return plan;
}

vrrp::Plan grouped() {
  vrrp::Plan plan;
  plan.instances = {owner("A", 1, "lan0", lan_address), owner("B", 2, "wan0", wan_address)};
  plan.groups = {{.name = "G", .members = {0, 1}, .notify = {}}};
  plan.groups[0].notify.set_any(sempervivum::test::command("/group"));
  return plan;
}

struct GroupFixture : EngineFixture {
  GroupFixture() { engine->start(grouped()); }

  bool both(bool held) {
    return sempervivum::test::run_until(
        io, [&] { return has(lan_address, "lan0") == held && has(wan_address, "wan0") == held; });
  }
  /// What follows the addresses, in later turns: lines of both, and the group's script.
  bool all_done() {
    return wait_line("(A) Entering MASTER STATE") && wait_line("(B) Entering MASTER STATE") &&
           sempervivum::test::run_until(io, [&] { return !runner.started.empty(); });
  }
};

#define AT_GROUP_SITE                  \
  IN_NETWORK_NAMESPACE                 \
  make_link();                         \
  make_link("wan", "198.51.100.1/24"); \
  GroupFixture fixture;                \
  REQUIRE(fixture.both(true));         \
  REQUIRE(fixture.all_done())

}  // namespace

TEST_CASE("a fault of one member puts the other in FAULT, and both recover together") {
  AT_GROUP_SITE;
  ip("link set wan1 down");
  CHECK(fixture.wait_line("(A) Entering FAULT STATE"));
  CHECK(fixture.wait_line("VRRP_Group(G) Syncing instances to FAULT state"));
  CHECK(fixture.both(false));
  ip("link set wan1 up");
  CHECK(fixture.both(true));
  CHECK(fixture.wait_line("(A) Entering MASTER STATE", 2));
}

TEST_CASE("a group that is renamed or gets other notify scripts continues without notifications") {
  AT_GROUP_SITE;
  auto plan = grouped();
  plan.groups[0].name = "H";
  const auto lines = fixture.book.lines.size();
  const auto scripts = fixture.runner.started.size();
  fixture.engine->reload(plan);
  CHECK(fixture.book.lines.size() == lines);
  CHECK(fixture.runner.started.size() == scripts);
  ip("link set wan1 down");
  CHECK(fixture.wait_line("VRRP_Group(H) Syncing instances to FAULT state"));
}

TEST_CASE("a member that leaves its group continues with its own health") {
  AT_GROUP_SITE;
  ip("link set wan1 down");
  REQUIRE(fixture.both(false));
  auto plan = grouped();
  SECTION("because the group is gone") { plan.groups.clear(); }
  SECTION("because it is in no group any more") { plan.groups[0].members = {1}; }
  fixture.engine->reload(plan);
  CHECK(fixture.wait_for(lan_address));
  CHECK_FALSE(fixture.has(wan_address, "wan0"));
}

TEST_CASE("a member that is deleted leaves the others as they are") {
  AT_GROUP_SITE;
  auto plan = grouped();
  plan.instances.pop_back();
  plan.groups[0].members = {0};
  fixture.engine->reload(plan);
  CHECK(sempervivum::test::run_until(fixture.io, [&] { return !fixture.has(wan_address, "wan0"); }));
  CHECK(fixture.has(lan_address));
  CHECK(fixture.book.count("(A) Entering MASTER STATE") == 1);
}

TEST_CASE("the recorded inputs of a member that is deleted end with its stop") {
  AT_GROUP_SITE;
  auto plan = grouped();
  plan.instances.pop_back();
  plan.groups.clear();
  fixture.engine->reload(plan);
  const auto runs = fixture.engine->recorded_runs();
  const auto deleted = std::ranges::find(runs, "B", &vrrp::RecordedRun::name);
  REQUIRE(deleted != runs.end());
  REQUIRE_FALSE(deleted->inputs.empty());
  CHECK(std::holds_alternative<vrrp::input::Stop>(deleted->inputs.back().input));
}

TEST_CASE("a new member joins a master group without an election") {
  AT_GROUP_SITE;
  auto plan = grouped();
  auto third = owner("C", 3, "lan0", "192.0.2.103");
  third.router.priority = base::Priority{100};
  plan.instances.push_back(third);
  plan.groups[0].members = {0, 1, 2};
  fixture.engine->reload(plan);
  CHECK(fixture.wait_for("192.0.2.103"));
  CHECK(fixture.book.count("(A) Entering MASTER STATE") == 1);
}

TEST_CASE("members resign together at stop") {
  AT_GROUP_SITE;
  bool stopped = false;
  fixture.engine->stop(vrrp::StopPolicy::off, [&] { stopped = true; });
  CHECK(sempervivum::test::run_until(fixture.io, [&] {
    while (fixture.runner.running() > 0) fixture.runner.end();
    return stopped;
  }));
  CHECK(fixture.both(false));
}

}  // namespace group_test
