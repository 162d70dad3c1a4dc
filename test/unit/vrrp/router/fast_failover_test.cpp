// The option --fast-failover in the core: its value, the router, and the watch of the ports.
#include "vrrp/plan/fast_failover.hpp"

#include <string>
#include <vector>

#include "catch.hpp"
#include "router_bench.hpp"
#include "vrrp/driver/port_watch.hpp"
#include "vrrp/engine/handover_state.hpp"

namespace fast_failover_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace sempervivum::vrrp::test;
using namespace std::chrono_literals;

namespace {

/// A backup of priority 100 that heard its master at 0 ms. It is 500 ms now, and its timer ends at 3609 ms.
Bench backup(bool has_scripts, const Tweak &tweak = {}) {
  Bench bench{[&](RouterConfig &config) {
    config.fast_failover = true;
    config.tracks_scripts = has_scripts;
    if (tweak) tweak(config);
  }};
  bench.run("start; hear 10.0.0.8 150; wait 500");
  return bench;
}

constexpr double ordinary = 3609.375;
constexpr double skew = 609.375;
constexpr double short_skew = skew / 16;

double due_after(Bench bench, std::string_view inputs) {
  bench.run(inputs);
  return bench.due(Timer::master_down);
}

using Ports = std::vector<ListeningPort>;
const base::Instant zero{1h};
const ListeningPort web{80};
const ListeningPort ssh{22};

}  // namespace

TEST_CASE("--fast-failover takes 0 to 10 seconds") {
  CHECK(parse_fast_failover("") == 250ms);
  CHECK(parse_fast_failover("0") == 0s);
  CHECK(parse_fast_failover("0.1") == 100ms);
  CHECK(parse_fast_failover("10") == 10s);
  for (const auto *wrong : {"10.1", "-1", "nan", "inf", "1s", "0,5", " 1"}) CHECK_FALSE(parse_fast_failover(wrong));
}

TEST_CASE("with --fast-failover a master advertises a lower priority at once and keeps its schedule") {
  auto bench = backup(false);
  bench.run("expire master_down; wait 300");
  const auto next = bench.due(Timer::advert);
  CHECK(bench.run("priority 40") == "priority_changed MASTER>MASTER; send 40");
  CHECK(bench.due(Timer::advert) == next);
  CHECK(bench.run("priority 100") == "priority_changed MASTER>MASTER");
  CHECK(bench.run("switchover; priority 40") == "priority_changed MASTER>MASTER");
  CHECK(Bench{}.run("start; expire master_down; priority 40") == "priority_changed MASTER>MASTER");
}

TEST_CASE("a backup without scripts waits the short skew time") {
  for (const auto *event : {"hear 10.0.0.8 0", "lose", "hear 10.0.0.8 90", "hear 10.0.0.8 0; wait 1; hear 10.0.0.8 0"})
    CHECK(due_after(backup(false), event) == Approx(500 + short_skew));
}

TEST_CASE("a backup with scripts keeps its ordinary timer until they have passed") {
  auto bench = backup(true);
  CHECK(bench.run("hear 10.0.0.8 90") == "preempting BACKUP>BACKUP; run scripts");
  CHECK(bench.due(Timer::master_down) == ordinary);
  CHECK(bench.run("wait 10; pass") == "master_down@538.086; fell_short_skew BACKUP>BACKUP");
  CHECK(bench.run("pass").empty());
  CHECK_THAT(bench.run("expire master_down"), has_substring("preempted BACKUP>MASTER"));
  CHECK(backup(true).run("hear 10.0.0.8 0") == "master_down@1109.38; checks_first BACKUP>BACKUP; run scripts");
  CHECK(due_after(backup(true), "hear 10.0.0.8 0; wait 200; pass") == 700);
  CHECK(due_after(backup(true), "hear 10.0.0.8 0; wait 700; pass") == 500 + skew);
}

TEST_CASE("a backup does not take over early from a master that was lower before, or that it may not preempt") {
  CHECK(due_after(backup(false), "priority 160; hear 10.0.0.8 90") == Approx(3375));
  CHECK(due_after(backup(false), "hear 10.0.0.9 90") == ordinary);
  CHECK(backup(true).run("hear 10.0.0.8 90; hear 10.0.0.8 80") == "preempting BACKUP>BACKUP");
  const auto nopreempt = [](RouterConfig &config) { config.nopreempt = true; };
  const auto delay = [](RouterConfig &config) { config.preempt_delay = 5s; };
  CHECK(due_after(backup(false, nopreempt), "hear 10.0.0.8 90") == 500 + ordinary);
  CHECK(due_after(backup(false, delay), "hear 10.0.0.8 90") == 500 + ordinary);
  CHECK(due_after(backup(false), "switchover; hear 10.0.0.8 90") > 500 + ordinary);
}

TEST_CASE("a better advert or a new priority of its own ends a backup's short wait") {
  CHECK(due_after(backup(false), "hear 10.0.0.8 90; hear 10.0.0.8 100") == 500 + ordinary);
  CHECK(due_after(backup(true), "hear 10.0.0.8 90; hear 10.0.0.8 150; pass") == 500 + ordinary);
  CHECK(due_after(backup(false), "hear 10.0.0.8 90; priority 40") == 3843.75);
  CHECK(due_after(backup(true), "hear 10.0.0.8 90; priority 40; pass") == 3843.75);
  CHECK(backup(true).run("hear 10.0.0.8 0; fault; pass").empty());
}

TEST_CASE("among more than two routers a backup waits the whole skew time") {
  const auto two_peers = [](RouterConfig &config) { config.unicast_peers = 2; };
  CHECK(due_after(backup(false, two_peers), "hear 10.0.0.8 0") == 500 + skew);
  CHECK(due_after(backup(false, two_peers), "hear 10.0.0.8 90") == 500 + skew);
  CHECK(due_after(backup(false), "fault; hear 10.0.0.9 140; clear; hear 10.0.0.9 140; hear 10.0.0.9 0") == 500 + skew);
  CHECK(backup(true, two_peers).run("hear 10.0.0.8 0") ==
        "master_down@1109.38; master_resigned BACKUP>BACKUP; run scripts");
}

TEST_CASE("a third router is remembered across a handover") {
  auto bench = backup(false);
  bench.run("hear 10.0.0.9 160");
  HandoverState state;
  state.instances.push_back(
      {.name = "VI_1", .vrid = base::Vrid{51}, .memory = bench.router().snapshot(), .sequence = 0});
  Router next{bench.router().config(), {}};
  Effects effects;
  next.resume(decode_handover_state(encode(state)).value().instances.at(0).memory, {}, effects);
  CHECK(next.snapshot().heard_several);
}

TEST_CASE("a port is reported once, when it has been closed for the grace period") {
  PortWatch watch{250ms};
  watch.update({web, ssh, web}, zero);
  CHECK(watch.update({web, ssh}, zero + 5s).empty());
  CHECK_FALSE(watch.deadline());
  CHECK(watch.update({ssh}, zero + 6s).empty());
  CHECK(watch.deadline() == zero + 6250ms);
  CHECK(watch.update({ssh}, zero + 6249ms).empty());
  CHECK(watch.update({ssh}, zero + 6250ms) == Ports{web});
  CHECK(watch.update({ssh}, zero + 7s).empty());
}

TEST_CASE("a listening port is monitored after five seconds, or at once after count_all()") {
  PortWatch watch{0s};
  watch.update({web, ssh}, zero);
  CHECK(watch.update({ssh}, zero + 4999ms).empty());
  watch.update({web, ssh}, zero + 5s);
  watch.count_all();
  CHECK(watch.update({}, zero + 5001ms) == Ports{ssh, web});
}

TEST_CASE("a port that reopens within the grace period is not reported, and stays monitored") {
  PortWatch watch{250ms};
  watch.update({web}, zero);
  watch.update({}, zero + 6s);
  CHECK(watch.update({web}, zero + 6250ms).empty());
  watch.update({}, zero + 7s);
  CHECK(watch.update({}, zero + 7250ms) == Ports{web});
}

}  // namespace fast_failover_test
