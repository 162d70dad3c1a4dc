// Writes the recorded instances of a report and reads them back.
#include "daemon/ctl/report/report.hpp"

#include <sstream>

#include "catch.hpp"
#include "daemon/api/recording_json.hpp"
#include "daemon/ctl/common/event_lines.hpp"
#include "vrrp/router/replay.hpp"

namespace report_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using vrrp::RouterInput;

namespace {

const auto rival = base::IpAddress::parse("10.0.0.7").value();
const auto own = base::IpAddress::parse("10.0.0.8").value();
/// Of the recorded machine; 1970 was before its clock began.
const base::Instant beginning{1h};
const base::Instant epoch = beginning - 1'797'000'000s;

struct Recorder final : vrrp::RouterObserver {
  void on_input(const vrrp::Router &router, const RouterInput &input, base::Instant at) override {
    record.add("VI_1", cursor, router, input, at, 0);
  }
  void on_decision(const vrrp::Explain &, base::Instant) override {}

  vrrp::InputRecord record;
  vrrp::InputRecord::Cursor cursor;
};

/// Every kind of input, in some order.
std::vector<vrrp::RecordedRun> full_run() {
  Recorder recorder;
  vrrp::RouterConfig config;
  vrrp::Router router{config, own};
  router.set_observer(&recorder);
  vrrp::Effects effects;
  auto now = beginning;
  const auto next = [&] { return now += 500ms; };
  router.apply(vrrp::input::SetPriority{base::Priority{90}}, now, effects);
  router.apply(vrrp::input::Start{.ready = false, .faulted = false}, next(), effects);
  router.apply(vrrp::input::SetReady{}, next(), effects);
  router.apply(vrrp::input::Advert{{rival, base::Priority{120}, 1s}}, next(), effects);
  router.apply(vrrp::input::Advert{{rival, base::Priority{120}, 1s}}, next(), effects);
  router.apply(vrrp::input::LoseMaster{}, next(), effects);
  router.apply(vrrp::input::SetMayBecomeMaster{false});
  router.apply(vrrp::input::SetMayBecomeMaster{true});
  now += 10s;
  router.apply(vrrp::input::Expire{vrrp::Timer::master_down}, now, effects);
  router.apply(vrrp::input::Expire{vrrp::Timer::master_down}, now += 2s, effects);
  config.advert_interval = 2s;
  router.apply(vrrp::input::Reconfigure{config}, next(), effects);
  router.apply(vrrp::input::JoinAnnouncement{}, next(), effects);
  router.apply(vrrp::input::Yield{vrrp::Why::group_left}, next(), effects);
  router.apply(vrrp::input::JoinMaster{}, next(), effects);
  router.apply(vrrp::input::JoinBackup{}, next(), effects);
  router.apply(vrrp::input::SetFault{true, vrrp::Why::group_faulted}, next(), effects);
  router.apply(vrrp::input::SetFault{false}, next(), effects);
  router.apply(vrrp::input::SetOwnAddress{rival});
  router.apply(vrrp::input::JoinMaster{}, next(), effects);
  router.apply(vrrp::input::StopGracefully{}, next(), effects);
  router.apply(vrrp::input::Stop{vrrp::Event::deleted}, next(), effects);
  return recorder.record.runs();
}

std::string report_of(const std::string &lines, int version = 1) {
  return "{\"report\":" + std::to_string(version) + ",\"node\":\"lb1\"}\n" + lines;
}

auto read_report(const std::string &text, std::size_t max_size = ctl::max_report_size) {
  std::istringstream input{text};
  return ctl::read_report(input, max_size);
}

std::string to_text(const std::vector<vrrp::ReplayedDecision> &all, base::Instant since) {
  std::string text;
  for (const auto &[at, decision] : all)
    text += std::to_string((at - since).count()) + " " + to_string(decision) + "\n";
  return text;
}

/// Returns a report whose record begins with an input at `at`, when the router is running already.
ctl::Report report_from_mid_run(base::Instant at) {
  Recorder recorder;
  vrrp::Router router{vrrp::RouterConfig{}, own};
  vrrp::Effects effects;
  router.apply(vrrp::input::Start{}, beginning, effects);
  router.set_observer(&recorder);
  router.apply(vrrp::input::SetReady{}, at, effects);
  ctl::Report report;
  report.runs = recorder.record.runs();
  return report;
}

/// Returns a decision that no input of report_from_mid_run() causes.
daemon::EventRecord decision_at(base::Instant at, vrrp::Why why, const std::string &instance = "VI_1") {
  return {.at = base::in_seconds(at.time_since_epoch()),
          .name = instance,
          .from = why == vrrp::Why::inherited ? vrrp::State::init : vrrp::State::fault,
          .to = vrrp::State::backup,
          .reason = std::string{reason_name(why)}};
}

}  // namespace

TEST_CASE("a recorded history is read back unchanged") {
  const auto runs = full_run();
  const auto report = read_report(report_of(daemon::to_lines(runs, epoch)));
  REQUIRE(report);
  CHECK(report->damaged == 0);
  REQUIRE(report->runs.size() == 1);
  const auto &read = report->runs.front();
  REQUIRE(read.inputs.size() == runs.front().inputs.size());
  for (std::size_t at = 0; at < read.inputs.size(); ++at)
    CHECK(vrrp::input_name(read.inputs[at].input) == vrrp::input_name(runs.front().inputs[at].input));
  const auto first = replay(runs.front());
  CHECK(first.size() > 10);
  CHECK(to_text(replay(read), base::Instant{}) == to_text(first, epoch));
}

TEST_CASE("a forced failover without a successor is reproduced in a replay") {
  const bool told_before_the_record = GENERATE(false, true);
  Recorder recorder;
  vrrp::Router router{vrrp::RouterConfig{}, own};
  vrrp::Effects effects;
  router.apply(vrrp::input::Start{}, beginning, effects);
  router.apply(vrrp::input::JoinMaster{}, beginning + 1s, effects);
  if (!told_before_the_record) router.set_observer(&recorder);
  router.apply(vrrp::input::BeginSwitchover{{.patience = 7s, .forced = true}}, beginning + 1500ms, effects);
  router.set_observer(&recorder);
  router.apply(vrrp::input::Expire{vrrp::Timer::advert}, router.deadline(vrrp::Timer::advert).value(), effects);
  REQUIRE(router.state() == vrrp::State::backup);

  const auto runs = recorder.record.runs();
  const auto report = read_report(report_of(daemon::to_lines(runs, epoch)));
  REQUIRE(report);
  const auto decisions = replay(report->runs.at(0));
  REQUIRE(!decisions.empty());
  CHECK(decisions.back().decision.to == vrrp::State::backup);
  CHECK(to_text(decisions, base::Instant{}) == to_text(replay(runs.at(0)), epoch));
}

TEST_CASE("a takeover with --await-link and --fast-failover is reproduced from any point of the record") {
  const std::vector<vrrp::RecordedInput> inputs{
      {vrrp::input::Start{.ready = true}, beginning},
      {vrrp::input::SetLinkPasses{false}, beginning},
      {vrrp::input::SetLinkPasses{true}, beginning + 1s},
      {vrrp::input::Advert{{rival, base::Priority{150}, 1s}}, beginning + 2s},
      {vrrp::input::Advert{{rival, base::Priority{90}, 1s}}, beginning + 2500ms},
      {vrrp::input::ConfirmScripts{}, beginning + 2510ms},
      {vrrp::input::Expire{vrrp::Timer::master_down}, beginning + 2540ms}};
  const auto first_recorded = GENERATE(range(std::size_t{0}, std::size_t{6}));
  Recorder recorder;
  vrrp::RouterConfig config;
  config.fast_failover = config.tracks_scripts = true;
  vrrp::Router router{config, own};
  vrrp::Effects effects;
  for (std::size_t at = 0; at < inputs.size(); ++at) {
    if (at == first_recorded) router.set_observer(&recorder);
    dispatch(router, inputs[at].input, inputs[at].at, effects);
  }
  const auto report = read_report(report_of(daemon::to_lines(recorder.record.runs(), epoch)));
  REQUIRE(report);
  const auto text = to_text(replay(report->runs.at(0)), base::Instant{});
  CHECK(text == to_text(replay(recorder.record.runs().at(0)), epoch));
  CHECK_THAT(text, has_substring("preempts 10.0.0.7 at once: its priority fell from 150 to 90, ours is 100"));
  CHECK_THAT(text, Catch::Matchers::EndsWith("preempts 10.0.0.7: priority 90 < 100\n"));
}

TEST_CASE("a report keeps both the preempt delay and the deadline of its timer") {
  const bool timer_runs = GENERATE(false, true);
  Recorder recorder;
  vrrp::RouterConfig config;
  config.preempt_delay = 7s;
  vrrp::Router router{config, own};
  vrrp::Effects effects;
  const vrrp::HeardAdvert lower{rival, base::Priority{50}, 1s};
  if (!timer_runs) router.set_observer(&recorder);
  router.apply(vrrp::input::Start{}, beginning, effects);
  router.apply(vrrp::input::Advert{lower}, beginning + 1s, effects);
  router.set_observer(&recorder);
  router.apply(vrrp::input::Expire{vrrp::Timer::master_down}, router.deadline(vrrp::Timer::master_down).value(),
               effects);

  const auto runs = recorder.record.runs();
  const auto report = read_report(report_of(daemon::to_lines(runs, epoch)));
  REQUIRE(report);
  CHECK(report->damaged == 0);
  CHECK(to_text(replay(report->runs.at(0)), base::Instant{}) == to_text(replay(runs.at(0)), epoch));
}

TEST_CASE("a record that begins in mid-run need not reproduce the decisions of its first time") {
  const auto first = beginning + 1s;
  auto report = report_from_mid_run(first);
  report.decisions = {decision_at(first, vrrp::Why::recovered)};
  CHECK(ctl::replay_report(report).unreproduced.empty());
  report.decisions = {decision_at(first + 2ms, vrrp::Why::recovered)};
  CHECK(ctl::replay_report(report).unreproduced.size() == 1);
}

TEST_CASE("a record need not reproduce a decision from before the handover, even if that has a later time") {
  const auto first = beginning + 1s;
  auto report = report_from_mid_run(first);
  const auto recovery = decision_at(first + 2ms, vrrp::Why::recovered);
  report.decisions = {recovery, decision_at(first, vrrp::Why::inherited)};
  CHECK(ctl::replay_report(report).unreproduced.empty());
  report.decisions = {decision_at(first, vrrp::Why::inherited), recovery};
  CHECK(ctl::replay_report(report).unreproduced.size() == 1);
  report.decisions = {recovery, decision_at(first, vrrp::Why::inherited, "VI_2")};
  CHECK(ctl::replay_report(report).unreproduced.size() == 1);
}

TEST_CASE("a truncated or damaged report loses only the affected part") {
  const auto lines = daemon::to_lines(full_run(), epoch);
  const auto cut = read_report(report_of(lines.substr(0, lines.size() - 20)));
  REQUIRE(cut);
  CHECK(cut->damaged == 1);
  CHECK(cut->runs.front().inputs.size() == full_run().front().inputs.size() - 1);
  const auto strange = read_report(report_of("no JSON\n{\"kind\":\"unheard of\"}\n" + lines));
  REQUIRE(strange);
  CHECK(strange->damaged == 1);
  CHECK(strange->runs.size() == 1);
}

TEST_CASE("a report with any byte changed is handled safely") {
  const auto whole = report_of(daemon::to_lines(full_run(), epoch));
  for (std::size_t at = 0; at < whole.size(); at += 7)
    for (const char other : {'9', '-', '"'}) {
      auto text = whole;
      text[at] = other;
      const auto report = read_report(text);
      if (report)
        for (const auto &run : report->runs) replay(run);
    }
  SUCCEED();
}

TEST_CASE("an invalid report, or one with unknown content, is refused with a reason") {
  CHECK(read_report("").error() == "this is not a keepalivedctl report");
  CHECK(read_report("global_defs {\n}\n").error() == "this is not a keepalivedctl report");
  CHECK(read_report(report_of("", 2)).error().starts_with("this report is of version 2"));
}

TEST_CASE("a file that is not a report is refused by its beginning, and a report has a limit") {
  std::istringstream zeros{std::string(1U << 20U, '\0')};
  CHECK_FALSE(ctl::read_report(zeros));
  CHECK(zeros.tellg() < 5000);
  const auto line = std::string((1U << 20U) - 1, ' ') + "\n";
  CHECK(read_report(report_of(line), 1U << 20U));
  CHECK(read_report(report_of(line + "\n"), 1U << 20U).error() == "a report has at most 1 MiB");
}

TEST_CASE("an event is printed as a line with time, instance, transition and reason") {
  ctl::EventLines lines{0};
  const auto event = [](const char *text) { return record::from_json<daemon::EventRecord>(text).value(); };
  setenv("TZ", "UTC", 1);
  tzset();
  CHECK(lines.line(
            event(R"({"at":11527.1145,"kind":"decision","name":"VI_1","from":"BACKUP","to":"MASTER","text":"why"})")) ==
        "03:12:07.114  VI_1  BACKUP -> MASTER  why\n");
  CHECK(lines.line(event(R"({"at":11528,"kind":"reload","name":"","from":null,"to":null,"text":"reloaded"})")) ==
        "03:12:08.000  -     reload            reloaded\n");
  CHECK(lines.line(
            event(R"({"at":86400,"kind":"decision","name":"VI_1","from":"BACKUP","to":"BACKUP","text":"follows"})")) ==
        "1970-01-02\n00:00:00.000  VI_1  BACKUP            follows\n");
  CHECK(ctl::event_csv(event(R"({"at":1.5,"kind":"fault","name":"VI_1","text":"a, b"})")) ==
        "1.500000,fault,VI_1,,,\"a, b\"\n");
}

}  // namespace report_test
