#include "vrrp/simulation/forecast.hpp"

#include <algorithm>
#include <tuple>

#include "base/format.hpp"
#include "catch.hpp"
#include "simulation/files.hpp"

namespace forecast_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using simulation::Forecast;
using simulation::Holders;
using simulation::Succession;

namespace {

constexpr auto tolerance = 5ms;

Forecast forecast_scenario(const simulation::ClusterPlan &plan, const std::string &event) {
  const auto all = simulation::scenarios(plan);
  const auto found = std::ranges::find(all, event, &simulation::Scenario::name);
  REQUIRE(found != all.end());
  return simulation::forecast_scenario(plan, *found);
}

bool is_about(const simulation::Range &range, base::Duration min, base::Duration max) {
  return std::chrono::abs(range.min - min) < tolerance && std::chrono::abs(range.max - max) < tolerance;
}

const Files &pair() {
  static const Files files{{script("weight -20") + instance("priority 100\n track_script { chk }"),
                            script("weight -20") + instance("priority 90\n track_script { chk }")}};
  return files;
}

std::vector<std::string> names(const simulation::ClusterPlan &plan) {
  std::vector<std::string> names;
  for (const auto &scenario : simulation::scenarios(plan)) names.push_back(scenario.name);
  return names;
}

}  // namespace

TEST_CASE("the events of a pair are listed") {
  CHECK(names(pair().plans()[0]) == std::vector<std::string>{"lb1 dies", "lb1 is stopped", "lb1 gives way by order",
                                                             "lb1 comes back", "lb1's link fails", "chk fails on lb1",
                                                             "chk fails on lb2 as well", "lb1 stands still for 10 s",
                                                             "nothing passes between them"});
}

TEST_CASE("an interface that is an instance's own and tracked as well fails once") {
  const Files files{{instance("priority 100\n track_interface { eth0\n eth1 }"), instance("priority 90")}};
  const auto all = names(files.plans()[0]);
  CHECK(std::ranges::count(all, "lb1's link fails") == 1);
  CHECK(std::ranges::count(all, "lb1's eth0 fails") == 0);
  CHECK(std::ranges::count(all, "lb1's eth1 fails") == 1);
}

TEST_CASE("a master that dies is replaced when its adverts have been missed") {
  // Three intervals and (256 - 90)/256 s, less what has passed since the last advert.
  const auto dies = forecast_scenario(pair().plans()[0], "lb1 dies");
  CHECK(dies.masters == std::vector<Succession>{{Holders{1}}});
  CHECK(is_about(*dies.after, 2648ms, 3648ms));
  CHECK(is_about(dies.no_master, 2648ms, 3648ms));
  CHECK(dies.two == simulation::Range{});
}

TEST_CASE("a planned stop causes no outage") {
  const auto stopped = forecast_scenario(pair().plans()[0], "lb1 is stopped");
  CHECK(is_about(*stopped.after, 648ms, 648ms));
  CHECK(stopped.no_master.max == 0s);
  CHECK(stopped.two.max < 10ms);
}

TEST_CASE("a manual failover causes no outage and is permanent") {
  const auto moved = forecast_scenario(pair().plans()[0], "lb1 gives way by order");
  CHECK(moved.masters == std::vector<Succession>{{Holders{1}}});
  CHECK(is_about(*moved.after, 648ms, 648ms));
  CHECK(moved.no_master.max == 0s);
  CHECK(moved.two.max < 10ms);
}

TEST_CASE("an address owner has no manual failover") {
  const Files files{{instance("priority 255"), instance("priority 90")}};
  const auto all = names(files.plans()[0]);
  CHECK(std::ranges::count(all, "lb1 dies") == 1);
  CHECK(std::ranges::count(all, "lb1 gives way by order") == 0);
}

TEST_CASE("a sync group fails over as a whole") {
  const Files files{{sync_group(100, 100), sync_group(90, 90)}};
  const auto moved = forecast_scenario(files.plans()[0], "lb1 gives way by order");
  CHECK(moved.masters == std::vector<Succession>{{Holders{1}}});
  CHECK(moved.no_master.max == 0s);
}

TEST_CASE("a failing check moves the VIP after the master down interval") {
  const auto fails = forecast_scenario(pair().plans()[0], "chk fails on lb1");
  CHECK(fails.masters == std::vector<Succession>{{Holders{1}}});
  CHECK(is_about(*fails.after, 2648ms, 5648ms));
  CHECK(fails.no_master.max == 0s);
  CHECK(forecast_scenario(pair().plans()[0], "chk fails on lb2 as well").masters ==
        std::vector<Succession>{{Holders{0}}});
}

TEST_CASE("a weight that is too small moves nothing") {
  const Files files{{script("weight 2") + instance("priority 200\n track_script { chk }"),
                     script("weight 2") + instance("priority 100\n track_script { chk }")}};
  const auto fails = forecast_scenario(files.plans()[0], "chk fails on lb1");
  CHECK_FALSE(fails.moves());
  CHECK_FALSE(fails.after.has_value());
}

TEST_CASE("a check without weight that fails everywhere leaves no master") {
  const Files files{{script("") + instance("priority 100\n track_script { chk }"),
                     script("") + instance("priority 90\n track_script { chk }")}};
  CHECK(forecast_scenario(files.plans()[0], "chk fails on lb2 as well").masters ==
        std::vector<Succession>{{Holders{}}});
}

TEST_CASE("a partition causes a split brain until it heals") {
  const auto apart = forecast_scenario(pair().plans()[0], "nothing passes between them");
  CHECK(apart.masters == std::vector<Succession>{{Holders{0, 1}}});
  // The backup's adverts leave 648 ms after the master's: that is the longest time without any.
  CHECK(is_about(apart.two, 0ms, 648ms));
}

TEST_CASE("a stalled machine takes its VIPs back") {
  const auto still = forecast_scenario(pair().plans()[0], "lb1 stands still for 10 s");
  CHECK(still.masters == std::vector<Succession>{{Holders{1}, Holders{0}}});
}

TEST_CASE("a node that stays master with nopreempt has its own events in the forecast") {
  const Files files{
      {instance("state BACKUP\n nopreempt\n priority 100"), instance("state BACKUP\n nopreempt\n priority 90")}};
  const auto plan = files.plans()[0];
  CHECK_FALSE(forecast_scenario(plan, "lb1 comes back").moves());
  CHECK(forecast_scenario(plan, "lb2 dies").masters == std::vector<Succession>{{Holders{0}}});
}

TEST_CASE("of two nodes with one source address the second never takes over") {
  const std::string own = "unicast_src_ip 10.0.0.1\n unicast_peer { 10.0.0.2 }\n priority ";
  const Files files{{instance(own + "100"), instance(own + "90")}};
  const auto plan = files.plans()[0];
  CHECK(forecast_scenario(plan, "lb1 dies").masters == std::vector<Succession>{{Holders{}}});
  CHECK(forecast_scenario(plan, "lb1 gives way by order").masters == std::vector<Succession>{{Holders{0}}});
}

TEST_CASE("with three nodes the forecast includes two simultaneous failures") {
  const Files files{{instance("priority 100"), instance("priority 90"), instance("priority 80")}};
  CHECK(forecast_scenario(files.plans()[0], "lb1 and lb2 die").masters == std::vector<Succession>{{Holders{2}}});
}

TEST_CASE("either of two backups with one priority may take over") {
  const Files files{{instance("priority 100"), instance("priority 90"), instance("priority 90")}};
  CHECK(forecast_scenario(files.plans()[0], "lb1 dies").masters == std::vector<Succession>{{Holders{1}}, {Holders{2}}});
}

TEST_CASE("sync groups with crossed priorities may take over at once and unseat each other") {
  // A group waits for its lowest priority: three intervals and (256 - 70)/256 s, and that again after a collision.
  const auto [second, third, longest] = GENERATE(table<std::string, std::string, base::Duration>({
      {sync_group(70, 120), sync_group(120, 70), 2 * 3727ms},
      {sync_group(120, 70), sync_group(70, 70), 2 * 3727ms},
      {sync_group(70, 70), sync_group(120, 70), 2 * 3727ms},
      {sync_group(70, 70), sync_group(70, 70), 3727ms},
  }));
  const Files files{{sync_group(150, 150), second, third}};
  const auto dies = forecast_scenario(files.plans()[0], "lb1 dies");
  CHECK(dies.no_master.min < 2732ms);
  CHECK(std::chrono::abs(dies.no_master.max - longest) < tolerance);
  CHECK(dies.collision_prolongs_outage == (longest > 3727ms));
  CHECK_FALSE(dies.is_outage_endless);
  CHECK_FALSE(dies.has_split_brain());
}

TEST_CASE("a tracker with reverse is failing while the node is healthy") {
  const std::string weight = GENERATE("0", "60", "-60");
  const auto [definition, track, event] = GENERATE(table<std::string, std::string, std::string>({
      {script(""), "track_script { chk", "chk succeeds on lb1"},
      {"", "track_interface { eth1", "lb1's eth1 comes up"},
      {"vrrp_track_process web { process web }\n", "track_process { web", "web starts on lb1"},
      {"bfd_instance gate { neighbor_ip 10.0.0.9 }\n", "track_bfd { gate", "gate is up on lb1"},
  }));
  const auto lines = track + " weight " + weight + " reverse }\n priority ";
  const Files files{{definition + instance(lines + "150"), definition + instance(lines + "100")}};
  const auto forecast = forecast_scenario(files.plans()[0], event);
  CHECK(forecast.before == Holders{0});
  CHECK(forecast.masters == std::vector<Succession>{{Holders{1}}});
}

TEST_CASE("BFD speeds up the takeover") {
  const auto node = [](const std::string &own, const std::string &other, const std::string &priority) {
    return "bfd_instance link { neighbor_ip " + other + "\n source_ip " + own +
           "\n min_rx 50\n min_tx 50\n multiplier 3 }\n" +
           instance("fast_takeover\n priority " + priority + "\n unicast_src_ip " + own + "\n unicast_peer { " + other +
                    " }\n track_bfd { link weight -1 }");
  };
  const Files files{{node("10.0.0.1", "10.0.0.2", "250"), node("10.0.0.2", "10.0.0.1", "240")}};
  const auto dies = forecast_scenario(files.plans()[0], "lb1 dies");
  // The skew time, and three packets of which the first may have been due.
  CHECK(is_about(*dies.after, 162ms, 212ms));
}

TEST_CASE("a node that is stopped is a failure for the BFD session of its peer") {
  const auto node = [](const std::string &own, const std::string &other, const std::string &priority) {
    return "bfd_instance link { neighbor_ip " + other + "\n source_ip " + own + " }\n" +
           instance("priority " + priority + "\n unicast_src_ip " + own + "\n unicast_peer { " + other +
                    " }\n track_bfd { link }");
  };
  const Files files{{node("10.0.0.1", "10.0.0.2", "150"), node("10.0.0.2", "10.0.0.1", "100")}};
  const auto stopped = forecast_scenario(files.plans()[0], "lb1 is stopped");
  CHECK(stopped.before == Holders{0});
  REQUIRE(stopped.masters.size() == 1);
  CHECK(stopped.masters.front().back().empty());
}

TEST_CASE("interfaces that play the same part get the forecasts that a run with all of them gives") {
  const std::string lines = GENERATE("", "nopreempt", "use_vmac", "track_interface { vlan2 }");
  const bool is_unicast = GENERATE(false, true);
  const auto file = [&](int node) {
    std::string text;
    std::string members;
    for (int vlan = 1; vlan <= 6; ++vlan) {
      const auto peers =
          base::format("unicast_src_ip 10.{0}.0.{1}\nunicast_peer {{ 10.{0}.0.{2} }}", vlan, node, 3 - node);
      text += base::format(
          "vrrp_instance VI_{0} {{\ninterface vlan{0}\nvirtual_router_id {0}\npriority {1}\n"
          "virtual_ipaddress {{ 10.{0}.0.9/24 }}\n{2}\n{3}\n}}\n",
          vlan, 200 - 50 * node, is_unicast ? peers : "", vlan == 2 && lines.starts_with("track") ? "" : lines);
      members += base::format("VI_{}\n", vlan);
    }
    return text + "vrrp_sync_group G { group {\n" + members + "} }\n";
  };
  const auto plans = Files{{file(1), file(2)}}.plans();
  const auto whole = simulation::scenarios(plans.at(0));
  const auto reduced = simulation::forecast_all(plans).at(0);
  CAPTURE(lines, is_unicast);
  // A unicast instance tracks its VMAC, which is then an event of its own.
  CHECK((reduced.plan.routers.size() == plans.at(0).routers.size()) == (is_unicast && lines == "use_vmac"));
  REQUIRE(reduced.forecasts.size() == whole.size());
  for (std::size_t at = 0; at < whole.size(); ++at) {
    const auto expected = simulation::forecast_scenario(plans.at(0), whole[at]);
    const auto &found = reduced.forecasts[at];
    CHECK(title_of(reduced.plan, found.scenario) == title_of(plans.at(0), whole[at]));
    CHECK(std::tie(found.masters, found.after, found.no_master, found.two, found.outage) ==
          std::tie(expected.masters, expected.after, expected.no_master, expected.two, expected.outage));
  }
}

}  // namespace forecast_test
