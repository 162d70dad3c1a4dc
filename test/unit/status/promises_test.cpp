// The promises of `-H reload`, on a pair whose first node is master and serves port 80.
#include "daemon/ctl/hosts/promises.hpp"

#include <functional>
#include <map>
#include <ranges>
#include <set>

#include "catch.hpp"
#include "daemon/ctl/hosts/client_view.hpp"

namespace promises_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using ctl::ProbeResult;
using vrrp::State;

namespace {

base::IpAddress ip(const std::string &text) { return base::IpAddress::parse(text).value(); }
vrrp::AddressStatus vip(const std::string &text, bool present) {
  return {.address = vrrp::Cidr::parse(text).value(), .present = present};
}
ctl::Endpoint web() { return {ip("10.0.0.100"), 80}; }

ctl::NodePorts listening(const std::vector<ctl::Endpoint> &listeners = {{ip("0.0.0.0"), 80}},
                         const std::vector<ctl::UsedPort> &used = {}) {
  return ctl::NodePorts{{.listeners = listeners, .used_ports = used}};
}

daemon::StatusPage page(int number) {
  const bool is_master = number == 1;
  vrrp::InstanceStatus instance{.name = "VI_1",
                                .vrid = base::Vrid{51},
                                .state = is_master ? State::master : State::backup,
                                .since = 100,
                                .priority = {.effective = base::Priority{static_cast<std::uint8_t>(200 - 50 * number)}},
                                .master = vrrp::MasterStatus{ip("10.0.0.1")},
                                .addresses = {vip("10.0.0.100/24", is_master)},
                                .tracked = {{.name = "chk", .ok = true, .weight = -60}},
                                .source = ip("10.0.0." + std::to_string(number))};
  if (!is_master) instance.takes_over_in = 3;
  return {.reload = {.at = 100}, .instances = {instance}, .time = 200};
}

/// Both nodes have been reloaded, and nothing has changed.
struct Pair {
  ctl::Baseline before{{"lb1", "lb2"}, {{page(1)}, {page(2)}}, {{web(), true, true}}};
  ctl::Moment now{.is_last_step = true, .nodes = {{page(1), listening(), 0s}, {page(2), listening(), 0s}}};
  ProbeResult port = ProbeResult::open;
  unsigned probes = 0;

  vrrp::InstanceStatus &instance(std::size_t node) { return now.nodes[node].page.instances.front(); }
  vrrp::InstanceStatus &former(std::size_t node) { return before.planned[node].page.instances.front(); }
  vrrp::TrackerStatus &check(std::size_t node) { return instance(node).tracked.front(); }

  void set_state(std::size_t node, State state) {
    instance(node).state = state;
    instance(node).since = 199;
    for (auto &address : instance(node).addresses) address.present = state == State::master;
  }
  void move() {
    set_state(0, State::backup);
    set_state(1, State::master);
    std::swap(instance(0).priority, instance(1).priority);
  }
  void change_check() {
    for (auto &node : before.planned)
      node.preview.checks = daemon::ChangedChecks{.trackers = {{vrrp::TrackKind::script, "chk"}}};
  }
  void add_check() {
    change_check();
    for (const auto node : {0U, 1U}) former(node).tracked.clear();
  }
  void drop_vip(std::size_t node) {
    before.planned[node].preview.instances = {{.name = "VI_1", .was = "VI_1", .lost_addresses = {"10.0.0.100/24"}}};
    instance(node).addresses = {};
    instance(node).without_vip = vrrp::WithoutVip::declared;
    before.ports.clear();
  }
  void add_vip(bool is_present) {
    for (const auto node : {0U, 1U}) instance(node).addresses.push_back(vip("10.0.0.101/24", node == 0 && is_present));
  }

  /// Judges five times a second, as the command does. Returns how that ends, and when.
  std::pair<std::string, base::Duration> watch() {
    for (auto &node : now.nodes) node.page.reload.at = 199;
    for (;; now.time += 200ms) {
      for (auto [endpoint, probe] : ctl::judge_promises(before, now).to_probe) {
        probe.result = port;
        now.probes[endpoint] = probe;
        ++probes;
      }
      const auto judgement = ctl::judge_promises(before, now);
      now.broken_since = judgement.broken_since;
      for (const auto &breach : judgement.breaches)
        if (breach.is_overdue) return {breach.text, now.time};
      if (judgement.is_kept())
        return {judgement.not_verified.empty() ? "kept" : "not verified: " + judgement.not_verified.front().why,
                now.time};
      if (now.time >= 90s) return {"awaits " + judgement.awaited.at(0), now.time};
    }
  }
};

struct Row {
  std::string what;
  std::function<void(Pair &)> arrange;
  std::string verdict;
  base::Duration after{};
};

void check_rows(const std::vector<Row> &rows) {
  for (const auto &row : rows) {
    CAPTURE(row.what);
    Pair pair;
    row.arrange(pair);
    const auto [verdict, after] = pair.watch();
    CHECK(verdict == row.verdict);
    CHECK(base::in_seconds(after) == base::in_seconds(row.after));
  }
}

}  // namespace

// clang-format off
TEST_CASE("each VIP has one holder") {
  const auto ahead = [](Pair &it) { it.instance(1).priority.effective = base::Priority{200}; };
  check_rows({
      {"no change", [](Pair &) {}, "kept"},
      {"a move", &Pair::move, "kept"},
      {"two holders", [](Pair &it) { it.set_state(1, State::master); }, "10.0.0.100 is held by lb1 and lb2", 1s},
      {"two holders as before", [](Pair &it) { it.set_state(1, State::master); it.former(1) = it.instance(1); }, "kept"},
      {"all in FAULT", [](Pair &it) { it.set_state(0, State::fault); it.set_state(1, State::fault); },
       "no node holds 10.0.0.100", 1s},
      {"an election", [](Pair &it) { it.set_state(0, State::backup); }, "awaits an election", 90s},
      {"all files drop it", [](Pair &it) { it.drop_vip(0); it.drop_vip(1); }, "kept"},
      {"the master's file drops it", [](Pair &it) { it.drop_vip(0); }, "no node holds 10.0.0.100", 1s},
      {"a new VIP", [](Pair &it) { it.add_vip(true); }, "kept"},
      {"a new VIP without a holder", [](Pair &it) { it.add_vip(false); }, "no node holds 10.0.0.101", 1s},
      {"a master that is not named",
       [](Pair &it) { it.set_state(0, State::backup); it.instance(0).master->address = ip("10.0.0.3"); },
       "not verified: its master is none of these nodes"},
      {"a preemption that does not come", ahead, "not verified: lb2 may take it over later", 45s},
      {"a long preempt_delay", [&](Pair &it) { ahead(it); it.instance(1).preempt_delay = 300; },
       "not verified: lb2 may take it over later"},
      {"nopreempt", [&](Pair &it) { ahead(it); it.instance(1).nopreempt = true; }, "kept"},
      {"new adverts",
       [](Pair &it) { it.before.planned[0].preview.instances = {{.name = "VI_1", .was = "VI_1", .keeps_peers = false, .down_interval = {4.0}}}; },
       "kept", 6s},
  });
}

TEST_CASE("each port that answered still answers") {
  const auto without_listener = [](Pair &it) { it.move(); it.now.nodes[1].ports = {}; };
  const auto with_no_accept = [](Pair &it) { it.instance(0).vip_traffic = vrrp::VipTraffic::refused; it.port = ProbeResult::silent; };
  check_rows({
      {"a filter", [](Pair &it) { it.port = ProbeResult::silent; }, "TCP port 80 of 10.0.0.100 does not answer on lb1", 1s},
      {"a reset", [](Pair &it) { it.move(); it.port = ProbeResult::closed; }, "TCP port 80 of 10.0.0.100 is refused on lb2", 1s},
      {"a router", [](Pair &it) { it.before.ports = {{{web().address, ctl::any_port}}}; it.port = ProbeResult::silent; },
       "10.0.0.100 does not answer on lb1", 1s},
      {"a router that moves", [](Pair &it) { it.before.ports = {{{web().address, ctl::any_port}}}; it.move(); },
       "not verified: it has moved, and no probe shows whether the new holder routes or serves UDP"},
      {"no prober", [](Pair &it) { it.port = ProbeResult::unasked; }, "not verified: no other node can probe it"},
      {"a service that is down", without_listener, "nothing listens at TCP port 80 of 10.0.0.100 on lb2", 1s},
      {"a notify script", [&](Pair &it) { without_listener(it); it.before.planned[1].preview.notifies = true; },
       "nothing listens at TCP port 80 of 10.0.0.100 on lb2", 60s},
      {"a notify script that has not run", [](Pair &it) { it.before.planned[0].preview.notifies = true; it.now.nodes[0].ports = {}; },
       "nothing listens at TCP port 80 of 10.0.0.100 on lb1", 1s},
      {"one node's exporter", [&](Pair &it) { without_listener(it); it.before.ports = {{web()}}; },
       "not verified: nothing listens at TCP port 80 on lb2, and no client was seen at that port"},
      {"no_accept", [&](Pair &it) { with_no_accept(it); it.before.ports = {{web()}}; }, "not verified: it has no_accept on lb1"},
      {"no_accept with clients", with_no_accept, "on lb1, no_accept drops the packets to the VIPs of VI_1"},
      {"no_accept on the backup", [](Pair &it) { it.instance(1).vip_traffic = vrrp::VipTraffic::refused; },
       "on lb2, no_accept drops the packets to the VIPs of VI_1"},
      {"strict mode on the backup", [](Pair &it) { it.instance(1).vip_traffic = vrrp::VipTraffic::dropped; },
       "on lb2, strict mode drops the packets to the VIPs of VI_1"},
  });
}

TEST_CASE("no check that passed fails") {
  const auto fails = [](Pair &it) { it.check(1).ok = false; };
  const auto new_and_failing = [](Pair &it) { it.add_check(); it.check(0).ok = it.check(1).ok = false; };
  const auto in_fault = [&](Pair &it) { fails(it); it.check(1).weight = 0; it.set_state(1, State::fault); it.instance(1).faults = {"chk"}; };
  const auto standby = [](Pair &it) { it.check(1).standby = it.instance(1).standby = true; it.instance(1).heard_master = vrrp::MasterStatus{}; };
  check_rows({
      {"with a weight", fails, "the check chk fails on lb2"},
      {"as before", [&](Pair &it) { in_fault(it); it.change_check(); it.former(1) = it.instance(1); }, "kept"},
      {"since a reload of that node alone",
       [&](Pair &it) { in_fault(it); it.change_check(); it.before.planned[1] = {it.now.nodes[1].page}; },
       "lb2 is CRITICAL: VI_1 cannot become master while chk fails"},
      {"while it recovered", [&](Pair &it) { fails(it); it.former(1) = it.instance(1); it.former(1).tracked[0].unsettled = base::Unsettled::contradicted; },
       "the check chk fails on lb2"},
      {"without a verdict", [](Pair &it) { it.change_check(); it.check(1).unsettled = base::Unsettled::untried; }, "awaits the checks of lb2", 90s},
      {"new, on one node", [&](Pair &it) { it.add_check(); fails(it); }, "kept"},
      {"new, on all nodes", new_and_failing, "the check chk fails on all nodes"},
      {"new, before the last step", [&](Pair &it) { new_and_failing(it); it.now.is_last_step = false; }, "kept"},
      {"new, and missing", [](Pair &it) { it.add_check(); it.check(1).cannot_run = "no such file"; },
       "the check chk cannot run on lb2: no such file"},
      {"new, without a weight", [&](Pair &it) { it.add_check(); in_fault(it); }, "lb2 is CRITICAL: VI_1 is in fault: chk"},
      {"a new role check", [&](Pair &it) { it.add_check(); in_fault(it); standby(it); }, "kept"},
      {"a role check that moves", [&](Pair &it) { fails(it); standby(it); }, "kept"},
      {"a role check that passes on both", [](Pair &it) { it.check(0).primary = it.check(1).primary = true; },
       "the role check chk passes on lb1 and lb2", 1s},
  });
}
// clang-format on

TEST_CASE("a port is probed after its holder's reload and at the end, and ever more seldom while it fails") {
  Pair pair;
  pair.now.is_last_step = false;
  pair.now.nodes[0].reloaded_at.reset();
  const auto probes_after_watch = [&pair] {
    pair.watch();
    return pair.probes;
  };
  CHECK(probes_after_watch() == 0);
  pair.now.nodes[0].reloaded_at = 0s;
  CHECK(probes_after_watch() == 1);
  CHECK(probes_after_watch() == 1);
  pair.now.is_last_step = true;
  CHECK(probes_after_watch() == 2);
  pair.move();
  pair.before.planned[1].preview.notifies = true;
  pair.port = ProbeResult::silent;
  CHECK(probes_after_watch() == 2 + 10);
}

TEST_CASE("the survey names what it cannot verify, and spares sshd") {
  Pair pair;
  auto ports = listening({{ip("0.0.0.0"), 22}, {ip("0.0.0.0"), 80}, {ip("::"), 443}});
  std::map<std::uint16_t, ProbeResult> results{
      {80, ProbeResult::open}, {443, ProbeResult::closed}, {0, ProbeResult::open}};
  std::vector<std::uint16_t> expected;
  std::string why;
  SECTION("a service") { expected = {80}; }
  SECTION("a filter that admits only the clients") {
    results[80] = ProbeResult::silent;
    expected = {ctl::any_port};
    why = "the other nodes get no answer at TCP port 80";
  }
  SECTION("UDP behind a filter") {
    ports = {};
    results[0] = ProbeResult::silent;
    why = "it answers no other node by TCP";
  }
  SECTION("a new route") {
    pair.before.planned[1].preview.changes_routes = true;
    expected = {80};
    why = "the edit changes routes or rules, which may affect only the clients";
  }
  SECTION("a director") {
    pair.before.planned[1].preview.balanced = {{"web", web().address}};
    why = "virtual servers are not probed, and only their checks and their quorum count";
  }
  const auto probe = [&results](std::span<const ctl::Endpoint> endpoints) {
    ctl::ProbeResults found;
    for (const auto &endpoint : endpoints) found[endpoint] = results.at(endpoint.port);
    return found;
  };
  std::vector<ctl::NotVerified> gaps;
  const auto answering = ctl::find_answering_ports(pair.before.planned, std::vector{ports, ports}, probe, gaps);
  CHECK(std::ranges::equal(answering, expected, {}, [](const auto &one) { return one.endpoint.port; }));
  CHECK((gaps.empty() ? "" : gaps.front().why) == why);
}

TEST_CASE("a VIP may be dropped unless a client is connected") {
  const bool is_connected = GENERATE(false, true);
  Pair pair;
  const std::vector ports{listening({web()}, {{web(), is_connected}}), listening()};
  pair.drop_vip(0);
  CHECK(ctl::dropped_with_clients(pair.before.planned, ports).empty());
  pair.drop_vip(1);
  CHECK(ctl::dropped_with_clients(pair.before.planned, ports).size() == (is_connected ? 1 : 0));
}

TEST_CASE("doctor names a port that does not answer only if a counterpart does") {
  using Texts = std::set<std::string>;
  // The addresses whose port 80 answers, whether the VIP itself does, and whether clients are connected.
  const auto [open, is_alive, has_clients, is_named] = GENERATE(table<Texts, bool, bool, bool>({
      {{"10.0.0.100", "10.0.0.1", "10.0.0.2"}, true, false, false},
      {{"10.0.0.2"}, true, false, true},
      {{"10.0.0.2"}, false, true, true},
      {{}, true, false, false},
      {{"10.0.0.1", "10.0.0.2"}, true, false, true},
      {{"10.0.0.1", "10.0.0.2"}, true, true, false},
      {{"10.0.0.1", "10.0.0.2"}, false, false, false},
  }));
  const std::vector<ctl::ServingNode> nodes{{"lb1", page(1), listening({{ip("0.0.0.0"), 80}}, {{web(), has_clients}})},
                                            {"lb2", page(2), listening()}};
  const auto probe = [&](std::span<const ctl::Endpoint> endpoints) {
    ctl::ProbeResults found;
    for (const auto &one : endpoints)
      found[one] = (one.port == ctl::any_port ? is_alive : open.contains(one.address.to_string()))
                       ? ProbeResult::open
                       : ProbeResult::silent;
    return found;
  };
  CHECK(ctl::examine_as_client(nodes, probe).findings.size() == (is_named ? 1 : 0));
}

}  // namespace promises_test
