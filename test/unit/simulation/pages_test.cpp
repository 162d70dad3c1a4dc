#include "daemon/ctl/simulate/pages.hpp"

#include <algorithm>
#include <boost/json/value_to.hpp>

#include "catch.hpp"
#include "simulation/files.hpp"

namespace pages_test {

using namespace sempervivum;

namespace {

std::vector<simulation::ClusterForecast> forecast_all(const std::string &first, const std::string &second) {
  return simulation::forecast_all(Files{{first, second}}.plans());
}

std::string tracked(const std::string &weight, const std::string &priority) {
  return script(weight) + instance("priority " + priority + "\n track_script { chk }");
}

/// Returns the line of an event and the remark below it.
std::string line_of(const std::string &table, const std::string &event) {
  const auto begin = table.find("\n" + event) + 1;
  const auto end = table.find('\n', begin);
  const auto remark = table.find('\n', end + 1);
  const bool has_remark = table.substr(end + 1, 6) == "      ";
  return table.substr(begin, (has_remark ? remark : end) - begin);
}

}  // namespace

TEST_CASE("the table of a pair shows masters and times") {
  const auto table = ctl::simulated_table(forecast_all(tracked("weight -20", "100"), tracked("weight -20", "90")));
  CHECK(table.starts_with("10.0.0.51 (VI_1): lb1, then lb2\n"));
  CHECK(line_of(table, "lb1 dies") == "lb1 dies                  lb2            2.6-3.7 s  2.6-3.7 s    -");
  CHECK(line_of(table, "lb1 comes back") == "lb1 comes back            lb1            3.6 s      -            -");
  CHECK(table.ends_with("\n\n" + std::string{ctl::not_simulated} + "\n"));
}

TEST_CASE("the forecast explains why a failure moves no VIP") {
  const auto table = ctl::simulated_table(forecast_all(tracked("weight 2", "200"), tracked("weight 2", "100")));
  CHECK(line_of(table, "chk fails on lb1").ends_with("\n      no failover: lb1 has priority 200, lb2 102"));
}

TEST_CASE("the table says when the longest outage comes from a collision") {
  const auto row = [](const std::string &third) {
    const Files files{{sync_group(150, 150), sync_group(70, 120), third}};
    return line_of(ctl::simulated_table(simulation::forecast_all(files.plans())), "lb1 dies");
  };
  CHECK(row(sync_group(120, 70)).find("\n      two backups may take over at once") != std::string::npos);
  CHECK(row(sync_group(60, 110)).find('\n') == std::string::npos);
}

TEST_CASE("a timeline names the nodes whichever of them has the highest address in its run") {
  const Files files{{sync_group(150, 150), sync_group(70, 120), sync_group(120, 70)}};
  const auto all = simulation::forecast_all(files.plans());
  REQUIRE_FALSE(all[0].forecasts.empty());
  for (const auto &forecast : all[0].forecasts)
    CHECK(ctl::simulated_timeline(all[0], forecast).find("240.0.0.") == std::string::npos);
}

TEST_CASE("alternatives with several masters in turn are set apart") {
  const Files files{{instance("priority 100"), instance("priority 90"), instance("priority 90")}};
  const auto table = ctl::simulated_table(simulation::forecast_all(files.plans()));
  CHECK(line_of(table, "lb1 dies").find(" lb2 or lb3 ") != std::string::npos);
  CHECK(line_of(table, "lb1 freezes").find(" lb2, then lb1; or lb3, then lb1 ") != std::string::npos);
}

TEST_CASE("the time on a master whose check fails is an outage") {
  const auto moves = forecast_all(tracked("weight -20", "100"), tracked("weight -20", "90"));
  const auto &fails =
      *std::ranges::find(moves[0].forecasts, "chk fails on lb1", [](const auto &one) { return one.scenario.name; });
  CHECK(fails.outage == fails.after);
  CHECK(fails.no_master.max == base::Duration{0});
  CHECK_FALSE(fails.is_outage_endless);
  CHECK_FALSE(fails.has_split_brain());
  CHECK_THAT(ctl::simulated_timeline(moves[0], fails), has_substring("M!!!"));

  const auto stays = forecast_all(tracked("weight 2", "200"), tracked("weight 2", "100"));
  CHECK_THAT(line_of(ctl::simulated_table(stays), "chk fails on lb1"), has_substring("until fixed"));
  CHECK_THAT(ctl::simulated_svg(stays), has_substring("class=\"endless\""));
}

TEST_CASE("a backup whose check fails is not drawn as a healthy one") {
  const auto all = forecast_all(tracked("weight 2", "200"), tracked("weight 2", "100"));
  const auto &both = *std::ranges::find(all[0].forecasts, "chk fails on lb2 as well",
                                        [](const auto &one) { return one.scenario.name; });
  CHECK(ctl::drawn_spans(all[0].plan, both.worst)[1].back().state == ctl::SpanState::failing_backup);
  CHECK(ctl::spans_of(all[0].plan, both.worst)[1].back().state == ctl::SpanState::backup);
  CHECK_THAT(ctl::simulated_timeline(all[0], both), has_substring("b???"));
}

TEST_CASE("the SVG says who is master when, and marks the end of a partition") {
  const auto svg = ctl::simulated_svg(forecast_all(instance("priority 100"), instance("priority 90")));
  for (const std::string label :
       {"keepalived stops on lb1", "master after 2.6-3.7 s: lb2, then lb1", "the partition ends", "not running"})
    CHECK_THAT(svg, has_substring(">" + label + "<"));
}

TEST_CASE("a key file is assumed to be usable, and a key that is too short is a fault") {
  const auto with_key = [](const std::string &key) {
    return instance("priority 200\n auth_hmac {\n key 1 " + key + "\n active_key 1\n }");
  };
  CHECK(forecast_all(with_key("file:/key"), with_key("file:/key"))[0].at_rest.size() == 1);
  CHECK(forecast_all(with_key("short"), with_key("short"))[0].at_rest.empty());
}

TEST_CASE("a node in FAULT does not take over, whatever its priority") {
  const std::string own = "unicast_src_ip 10.0.0.1\n unicast_peer { 10.0.0.2 }\n priority ";
  const auto table = ctl::simulated_table(forecast_all(instance(own + "100"), instance(own + "90")));
  CHECK(
      line_of(table, "manual failover on lb1").ends_with("\n      no failover: lb1 has priority 100, lb2 is in FAULT"));
}

TEST_CASE("nodes that do not receive each other's adverts are both master from the start") {
  const auto table = ctl::simulated_table(forecast_all(instance("advert_int 1"), instance("advert_int 2")));
  CHECK(table.find("both are master at once") != std::string::npos);
}

TEST_CASE("a sync group with crossed priorities elects the node that is first") {
  const auto node = [](const std::string &first, const std::string &second) {
    return instance("priority " + first) + instance("priority " + second, "VI_2", 52) +
           "vrrp_sync_group G { group { VI_1\n VI_2 } }\n";
  };
  const auto all = forecast_all(node("150", "100"), node("100", "150"));
  CHECK(ctl::failover_order(all[0]) == "lb1, then lb2; or lb2, then lb1 (a tie: timing or the higher address decides)");
}

TEST_CASE("members of a sync group that behave identically are simulated once") {
  std::string members;
  std::string text;
  for (int vrid = 1; vrid <= 40; ++vrid) {
    members += "VI_" + std::to_string(vrid) + "\n";
    text += instance(vrid == 7 ? "advert_int 2" : "", "VI_" + std::to_string(vrid), vrid);
  }
  text += "vrrp_sync_group G { group {\n" + members + "} }\n";
  const auto all = forecast_all(text, text);
  CHECK(all[0].plan.routers.size() == 2);
  CHECK(all[0].routers.size() == 40);
}

TEST_CASE("the SVG uses no CSS variables and escapes names") {
  const auto svg = ctl::simulated_svg(forecast_all(instance("priority 100", "a]]>\xfc"), instance("priority 90")));
  CHECK(svg.find("var(") == std::string::npos);
  CHECK(svg.find("(a]]&gt;&#xfffd;)") != std::string::npos);
}

TEST_CASE("routers with the same forecast share a table") {
  std::string text;
  for (int vrid = 1; vrid <= 40; ++vrid) text += instance("priority 100", "VI_" + std::to_string(vrid), vrid);
  const auto all = forecast_all(text, text);
  REQUIRE(all.size() == 1);
  CHECK(ctl::title_of(all[0]) == "10.0.0.1 (VI_1), 10.0.0.2 (VI_2), 10.0.0.3 (VI_3) and 37 more");
}

TEST_CASE("the JSON lists each event and its preconditions") {
  const auto all = forecast_all(tracked("weight -20", "100"), tracked("weight -20", "90"));
  const auto page = ctl::simulated_json(all);
  const auto &events = page.at("clusters").at(0).at("events").as_array();
  const auto find = [&](std::string_view name) {
    return *std::ranges::find_if(events, [&](const auto &one) { return one.at("event").as_string() == name; });
  };
  using Strings = std::vector<std::string>;
  const auto words = [](const boost::json::value &list) { return boost::json::value_to<Strings>(list); };
  const auto second = find("chk fails on lb2 as well");
  CHECK(words(second.at("before")) == Strings{"chk fails on lb1"});
  CHECK(words(second.at("happens")) == Strings{"chk fails on lb2"});
  CHECK(second.at("lasts").is_null());
  CHECK(find("lb1 stands still for 10 s").at("lasts").as_double() == 10);
}

TEST_CASE("a timeline shows the states and the reasons") {
  const auto all = forecast_all(instance("priority 100"), instance("priority 90"));
  const auto &dies = all[0].forecasts[0];
  const auto timeline = ctl::simulated_timeline(all[0], dies);
  CHECK(timeline.find("lb1  MMMMM") != std::string::npos);
  CHECK(timeline.find(" s  lb2  master is silent: taking over with priority 90") != std::string::npos);
  const auto spans = ctl::spans_of(all[0].plan, dies.worst);
  CHECK(spans[0].back().state == ctl::SpanState::gone);
  CHECK(spans[1].back().state == ctl::SpanState::master);
}

}  // namespace pages_test
