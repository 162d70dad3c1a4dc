#include "daemon/ctl/hosts/reload_order.hpp"

#include <array>
#include <ranges>

#include "base/format.hpp"
#include "catch.hpp"
#include "daemon/ctl/hosts/reload_report.hpp"
#include "pages.hpp"

namespace reload_order_test {

using namespace sempervivum;
using ctl::ReloadMode;
using Kind = ctl::ReloadRisk::Kind;
using Nodes = std::vector<ctl::PlannedReload>;
using Steps = std::vector<std::vector<std::size_t>>;

namespace {

base::IpAddress ip(int number) { return base::IpAddress::parse(base::format("10.0.0.{}", number)).value(); }

/// Node `number` has an edit, and an instance for each letter: M for a master, and B for a backup that follows node 1.
ctl::PlannedReload node(int number, std::string_view states, std::uint8_t priority = 100) {
  ctl::PlannedReload planned{.page = {.health = daemon::HealthLevel::ok}, .preview = {.changes = 1}};
  for (const char state : states)
    planned.page.instances.push_back({.name = base::format("VI_{}", planned.page.instances.size() + 1),
                                      .state = state == 'M' ? vrrp::State::master : vrrp::State::backup,
                                      .priority = {.effective = base::Priority{priority}},
                                      .master = vrrp::MasterStatus{ip(state == 'M' ? number : 1)},
                                      .source = ip(number)});
  return planned;
}

Nodes pair() { return {node(1, "M"), node(2, "B")}; }

Nodes with_new_adverts(Nodes nodes, std::optional<bool> keeps_peers = false) {
  for (auto &one : nodes) one.preview.instances = {{.name = "VI_1", .was = "VI_1", .keeps_peers = keeps_peers}};
  return nodes;
}

daemon::ChangedChecks new_check(const std::string &name) { return {.trackers = {{vrrp::TrackKind::script, name}}}; }

std::optional<Kind> risk(const Nodes &nodes) {
  const auto found = ctl::find_risk(nodes);
  return found ? std::optional{found->kind} : std::nullopt;
}

}  // namespace

TEST_CASE("the node that is master of the fewest instances comes first") {
  const auto [nodes, steps] = GENERATE(table<Nodes, Steps>({
      {pair(), {{1}, {0}}},
      {{node(2, "B"), node(1, "M")}, {{0}, {1}}},
      {{node(1, "MMB"), node(2, "BBM")}, {{1}, {0}}},
      {{node(1, "MB"), node(2, "BM")}, {{0}, {1}}},
      {{node(1, "M", 150), node(2, "B", 100), node(3, "B", 50)}, {{2}, {1}, {0}}},
      {{node(1, "M", 50), node(2, "B", 150)}, {{1}, {0}}},
      {{node(1, ""), node(2, "")}, {{0}, {1}}},
      {{node(1, "M")}, {{0}}},
  }));
  CHECK(ctl::choose_order(nodes) == ctl::ReloadOrder{ReloadMode::one_by_one, steps});
  CHECK_FALSE(risk(nodes));
}

TEST_CASE("a node that runs its file already is watched for the checks that the others will get") {
  Nodes nodes{node(1, "M", 150), node(2, "B", 100), node(3, "B", 50)};
  nodes[1].preview.changes = 0;
  nodes[0].preview.checks = new_check("chk");
  nodes[2].preview.checks = new_check("own");
  const auto order = ctl::choose_order(nodes);
  CHECK(order.steps == Steps{{1}, {2}, {0}});
  CHECK(ctl::changed_checks(nodes).trackers.size() == 2);
}

TEST_CASE("all nodes change together if the adverts of one change, or may change") {
  const auto keeps_peers = GENERATE(std::optional{false}, std::optional<bool>{});
  auto nodes = with_new_adverts(pair(), keeps_peers);
  nodes.push_back(node(3, "B"));
  CHECK(ctl::choose_order(nodes) == ctl::ReloadOrder{ReloadMode::together, {{0, 1, 2}}});
  CHECK_FALSE(risk(nodes));
}

TEST_CASE("all nodes change together if a VIP moves to another instance") {
  Nodes nodes{node(1, "MB"), node(2, "BM")};
  nodes[0].preview.instances = {{.name = "VI_1", .was = "VI_1", .lost_addresses = {"10.0.0.9/24"}},
                                {.name = "VI_2", .was = "VI_2", .new_addresses = {"10.0.0.9/24"}}};
  CHECK(ctl::choose_order(nodes).mode == ReloadMode::together);
  nodes[0].preview.instances.back().was.reset();
  nodes[0].preview.instances.back().replaces = "VI_1";
  CHECK(ctl::choose_order(nodes).mode == ReloadMode::one_by_one);
}

TEST_CASE("new adverts cannot be combined with a changed check, unless no VIP is left to lose") {
  auto nodes = with_new_adverts(pair());
  nodes[1].preview.checks = GENERATE(new_check("chk"), daemon::ChangedChecks{.servers = {{"web", "one"}}});
  CHECK(risk(nodes) == Kind::mixed_edit);
  nodes[1].page.instances.front().state = vrrp::State::fault;
  CHECK(risk(nodes) == Kind::mixed_edit);
  nodes[0].page.instances.front().state = vrrp::State::fault;
  CHECK_FALSE(risk(nodes));
}

TEST_CASE("new adverts cannot be combined with a failure that the dry run foretells") {
  auto nodes = with_new_adverts(pair());
  auto &preview = nodes[1].preview;
  SECTION("a fault") { preview.faults = {{.name = "VI_1", .was = "VI_1"}}; }
  SECTION("a quorum") { preview.services = {{.service = "web", .loses_quorum = true}}; }
  CHECK(risk(nodes) == Kind::would_fail);
}

TEST_CASE("a fault that the dry run foretells for a master needs a node that can take over") {
  auto nodes = pair();
  nodes[0].preview.faults = {{.name = "web", .was = "VI_1", .causes = {"eth1 is down"}}};
  CHECK_FALSE(risk(nodes));
  nodes[1].page.instances.front().state = vrrp::State::fault;
  CHECK(ctl::find_risk(nodes) == ctl::ReloadRisk{Kind::last_holder, 0, "web would be in FAULT: eth1 is down"});
  SECTION("unless the fault is uncertain") { nodes[0].preview.faults.front().change = vrrp::FaultOutcome::unknown; }
  SECTION("unless the instance is new") { nodes[0].preview.faults.front().was.reset(); }
  CHECK_FALSE(risk(nodes));
}

TEST_CASE("an instance in FAULT may get another VRID") {
  auto nodes = with_new_adverts(pair());
  nodes[1].preview.instances = {{.name = "VI_1", .replaces = "VI_1", .keeps_peers = false}};
  nodes[1].preview.faults = {{.name = "VI_1"}};
  CHECK(risk(nodes) == Kind::would_fail);
  nodes[1].page.instances.front().state = vrrp::State::fault;
  CHECK_FALSE(risk(nodes));
}

TEST_CASE("new adverts need the master among the nodes") {
  const Nodes backups{node(2, "B"), node(3, "B")};
  CHECK(ctl::find_risk(with_new_adverts(backups)) == ctl::ReloadRisk{Kind::unnamed_node, 0, "10.0.0.1"});
  CHECK_FALSE(risk(backups));
}

TEST_CASE("new adverts need each unicast peer among the nodes") {
  using Peers = std::vector<base::IpAddress>;
  const auto [before, after, is_safe] = GENERATE(table<Peers, Peers, bool>({
      {{ip(2)}, {ip(2)}, true},
      {{ip(1), ip(2)}, {ip(1), ip(2)}, true},
      {{}, {ip(2)}, true},
      {{ip(2), ip(3)}, {ip(2)}, true},
      // The peer is behind NAT.
      {{ip(22)}, {ip(22)}, true},
      {{}, {ip(22)}, false},
      {{ip(2), ip(3)}, {ip(2), ip(3)}, false},
  }));
  auto nodes = with_new_adverts(pair());
  nodes[0].page.instances.front().peers = before;
  nodes[0].preview.instances.front().peers = after;
  CHECK(risk(nodes) == (is_safe ? std::nullopt : std::optional{Kind::unnamed_node}));
}

TEST_CASE("a unicast peer that the edit removes is retired unless it is one of the nodes") {
  using Peers = std::vector<base::IpAddress>;
  const auto [before, after, retired] = GENERATE(table<Peers, Peers, Peers>({
      {{ip(2), ip(3)}, {ip(2)}, {ip(3)}},
      {{ip(2), ip(3)}, {ip(2), ip(4)}, {ip(3)}},
      {{ip(2), ip(3)}, {}, {ip(3)}},
      {{ip(1), ip(2)}, {}, {}},
      {{ip(22)}, {ip(22)}, {}},
  }));
  auto nodes = with_new_adverts(pair());
  nodes[0].page.instances.front().peers = before;
  nodes[0].preview.instances.front().peers = after;
  CHECK(ctl::retired_peers(nodes) == retired);
}

TEST_CASE("an election lasts until the quickest node of each VIP has taken over") {
  auto nodes = pair();
  daemon::InstancePreview change{
      .name = "VI_1", .new_addresses = {"10.0.0.9/24"}, .replaces = "VI_1", .keeps_peers = false};
  std::optional expected{3.4};
  SECTION("a new VRID") {}
  SECTION("a new VMAC, whose VIP the peer takes over") {
    change.keeps_peers = true;
    expected.reset();
  }
  SECTION("a new VIP") {
    change.replaces.reset();
    expected.reset();
  }
  SECTION("a VIP that gets its own instance") {
    change.replaces.reset();
    for (auto &one : nodes) one.preview.instances = {{.name = "VI_0", .lost_addresses = change.new_addresses}};
  }
  for (const auto &[one, seconds] : std::views::zip(nodes, std::array{3.4, 3.6})) {
    change.election = seconds;
    one.preview.instances.push_back(change);
  }
  CHECK(ctl::election_time(nodes) == expected);
}

TEST_CASE("the last lines name the file of each node, and urge haste if the adverts differ") {
  using enum ctl::NodeState;
  ctl::Invocation invocation;
  invocation.socket = "/run/a b.sock";
  invocation.hosts = {"a", "ops@b"};
  ctl::ClusterReload report{.result = ctl::ClusterResult::no_answer,
                            .mode = ReloadMode::one_by_one,
                            .nodes = {{"a", not_reloaded}, {"b", reloaded}, {"c", unknown}}};
  CHECK(ctl::closing_text(report) ==
        "The new file runs on b.\nThe new file does not run on a.\nIt is unknown which file runs on c.\n");
  CHECK_THAT(ctl::next_step(report, invocation), has_substring("run this command again"));
  report.mode = ReloadMode::together;
  CHECK_THAT(ctl::next_step(report, invocation), has_substring("can both be master. At once"));
  report = {.result = ctl::ClusterResult::port_closed, .nodes = {{"a", undone}, {"b", returning}}, .undone = true};
  CHECK_THAT(ctl::closing_text(report),
             has_substring("copy runs on a, also") && has_substring("returns on b within 15 s"));
  CHECK_THAT(ctl::next_step(report, invocation),
             has_substring("keepalivedctl -s '/run/a b.sock' -H a,ops@b reload --force"));
}

}  // namespace reload_order_test
