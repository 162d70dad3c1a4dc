// The bytes with which a report stores each kind of a router's input.

#include <boost/algorithm/string/replace.hpp>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "base/format.hpp"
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
  return {
      input::Start{.ready = true, .faulted = false},
      input::Start{.ready = false, .faulted = true},
      input::SetReady{},
      input::SetFault{true, Why::group_faulted},
      input::SetFault{false, Why::faulted},
      input::SetPriority{base::Priority{90}},
      input::SetOwnAddress{address},
      input::SetMayBecomeMaster{true},
      input::SetMayBecomeMaster{false},
      input::Advert{advert},
      input::Advert{advert, 30ms},
      input::Expire{Timer::master_down},
      input::Expire{Timer::announce_lower},
      input::LoseMaster{},
      input::Yield{.returns_soon = true},
      input::Yield{.why = Why::group_left, .returns_soon = false},
      input::JoinMaster{},
      input::JoinBackup{},
      input::JoinAnnouncement{},
      input::Stop{Event::deleted},
      input::StopGracefully{},
      input::Reconfigure{config},
      input::BeginSwitchover{{.patience = 5s, .forced = true}},
      input::BeginSwitchover{{.for_fault = true}},
      input::ReleaseHold{},
      input::Preempt{},
      input::SetLinkPasses{true},
      input::SetLinkPasses{false},
      input::ConfirmScripts{},
      input::RestoreHold{true},
      input::RestoreHold{false},
      input::Reclaim{},
      input::RefuseSuccessor{250ms},
      input::TakeBack{advert},
      input::DeferPreemption{true},
      input::DeferPreemption{false},
      input::JoinSwitchover{advert},
  };
}

RecordedRun run_with_all_inputs() {
  RecordedRun run{.name = "VI_1", .before = {}, .inputs = {}};
  base::Instant now{1h};
  for (const auto &input : all_inputs()) {
    auto &recorded = run.inputs.emplace_back(RecordedInput{input, now += 1s});
    if (!std::holds_alternative<input::TakeBack>(input)) continue;
    recorded.adverts = 3;
    recorded.last_advert = now - 500ms;
  }
  return run;
}

/// The sample keeps the revision of the release that has written it. A writer always stores its own.
std::string with_current_revision(const std::string &lines) {
  return boost::replace_all_copy(lines, R"("revision":3)", base::format(R"("revision":{})", rules_revision));
}

}  // namespace

TEST_CASE("every kind of input is written with its pinned bytes") {
  std::set<std::string_view> names;
  for (const auto &input : all_inputs()) names.insert(input_name(input));
  CHECK(names.size() == std::variant_size_v<RouterInput>);
  CHECK(daemon::to_lines({run_with_all_inputs()}, {}) ==
        with_current_revision(test::data_file("status/router_inputs.jsonl")));
}

TEST_CASE("every kind of input is read whole from its pinned bytes") {
  const auto pinned = test::data_file("status/router_inputs.jsonl");
  std::istringstream lines{pinned};
  daemon::RecordingReader reader;
  for (std::string line; std::getline(lines, line);) CHECK(reader.add(as_object(read_json(line))));
  CHECK(daemon::to_lines(reader.take(), {}) == with_current_revision(pinned));
}

}  // namespace stored_inputs_test
