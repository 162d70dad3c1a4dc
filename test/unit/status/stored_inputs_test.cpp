// The bytes with which a report stores each kind of a router's input.
#include <set>
#include <sstream>
#include <vector>

#include "catch.hpp"
#include "daemon/api/json.hpp"
#include "daemon/api/recording_json.hpp"
#include "status/data.hpp"

namespace stored_inputs_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace std::chrono_literals;

namespace {

/// Returns every kind of input, with both values of each flag and with each reason.
std::vector<RouterInput> all_inputs() {
  const HeardAdvert advert{base::IpAddress::parse("10.0.0.7").value(), base::Priority{120}, 1s};
  const auto address = base::IpAddress::parse("fe80::8").value();
  RouterConfig config;
  config.preempt_delay = 7s;
  using What = RouterInput::What;
  return {
      {.what = What::start, .ready = true, .faulted = false},
      {.what = What::start, .ready = false, .faulted = true},
      {.what = What::ready},
      {.what = What::fault, .faulted = true, .why = Why::group_faulted},
      {.what = What::fault, .faulted = false, .why = Why::faulted},
      {.what = What::priority, .advert = {.sender = {}, .priority = base::Priority{90}, .interval = {}}},
      {.what = What::source, .advert = {.sender = address, .priority = {}, .interval = {}}},
      {.what = What::gate, .may_become_master = true},
      {.what = What::gate, .may_become_master = false},
      {.what = What::advert, .advert = advert},
      {.what = What::advert, .advert = advert, .queued_for = 30ms},
      {.what = What::timer, .timer = Timer::master_down},
      {.what = What::timer, .timer = Timer::announce_lower},
      {.what = What::master_lost},
      {.what = What::yield, .returns_soon = true, .why = Why::yielded},
      {.what = What::yield, .returns_soon = false, .why = Why::group_left},
      {.what = What::join_master},
      {.what = What::join_backup},
      {.what = What::join_announcement},
      {.what = What::stop, .event = Event::deleted},
      {.what = What::stop_gracefully, .event = Event::stop},
      {.what = What::reload, .config = std::make_shared<const RouterConfig>(config)},
      {.what = What::begin_switchover, .switchover = {.patience = 5s, .forced = true}},
      {.what = What::begin_switchover, .switchover = {.for_fault = true}},
      {.what = What::release_hold},
      {.what = What::preempt},
      {.what = What::link_passes, .link_passes = true},
      {.what = What::link_passes, .link_passes = false},
      {.what = What::scripts_pass},
      {.what = What::restore_hold, .awaits_other = true},
      {.what = What::restore_hold, .awaits_other = false},
      {.what = What::reclaim},
      {.what = What::refuse_successor, .delay = 250ms},
      {.what = What::take_back, .advert = advert},
  };
}

RecordedRun run_with_all_inputs() {
  RecordedRun run{.name = "VI_1", .before = {}, .inputs = {}};
  base::Instant now{1h};
  for (auto input : all_inputs()) {
    input.at = now += 1s;
    run.inputs.push_back({.input = input});
  }
  run.inputs.back().adverts = 3;
  run.inputs.back().last_advert = now - 500ms;
  return run;
}

}  // namespace

TEST_CASE("every kind of input is written with its pinned bytes") {
  std::set<RouterInput::What> kinds;
  for (const auto &input : all_inputs()) kinds.insert(input.what);
  CHECK(kinds.size() == router_input_count);
  CHECK(daemon::to_lines({run_with_all_inputs()}, {}) == test::data_file("status/router_inputs.jsonl"));
}

TEST_CASE("every kind of input is read whole from its pinned bytes") {
  const auto pinned = test::data_file("status/router_inputs.jsonl");
  std::istringstream lines{pinned};
  daemon::RecordingReader reader;
  for (std::string line; std::getline(lines, line);) CHECK(reader.add(as_object(read_json(line))));
  CHECK(daemon::to_lines(reader.take(), {}) == pinned);
}

}  // namespace stored_inputs_test
