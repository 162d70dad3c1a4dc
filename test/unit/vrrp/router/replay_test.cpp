// Recording and replay; test/sim replays thousands of runs.
#include "vrrp/router/replay.hpp"

#include <boost/mp11/algorithm.hpp>
#include <set>
#include <string_view>

#include "catch.hpp"

namespace replay_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace std::chrono_literals;

namespace {

const auto rival = base::IpAddress::parse("10.0.0.7").value();
const auto own = base::IpAddress::parse("10.0.0.8").value();
const base::Instant beginning{1h};

/// A router whose inputs are recorded.
struct Recorded final : RouterObserver {
  explicit Recorded(InputRecord &all, std::string called) : record{all}, name{std::move(called)} {
    router.set_observer(this);
  }
  void on_input(const Router &before, const RouterInput &input, base::Instant at) override {
    record.add(name, place, before, input, at, adverts);
  }
  void on_decision(const Explain &decision, base::Instant at) override { decisions.push_back({at, decision}); }
  void on_advert(std::uint8_t priority, base::Duration at) {
    ++adverts;
    router.apply(input::Advert{{rival, base::Priority{priority}, 1s}}, beginning + at, effects);
  }

  InputRecord &record;
  std::string name;
  InputRecord::Cursor place;
  Router router{RouterConfig{}, own};
  Effects effects;
  std::uint64_t adverts = 0;
  std::vector<ReplayedDecision> decisions;
};

void check_again(const Recorded &original, const RecordedRun &run) {
  const auto again = replay(run);
  REQUIRE(again.size() == original.decisions.size());
  for (std::size_t at = 0; at < again.size(); ++at) {
    CHECK(again[at].at == original.decisions[at].at);
    CHECK(to_string(again[at].decision) == to_string(original.decisions[at].decision));
  }
}

}  // namespace

TEST_CASE("a wait for the link is replayed") {
  InputRecord record;
  Recorded one{record, "VI_1"};
  one.router.apply(input::Start{}, beginning, one.effects);
  one.router.apply(input::SetLinkPasses{false}, beginning, one.effects);
  one.router.apply(input::Expire{Timer::master_down}, beginning + 3700ms, one.effects);
  CHECK(Router{one.router.snapshot()}.awaits_link());
  one.router.apply(input::SetLinkPasses{true}, beginning + 5s, one.effects);
  one.router.apply(input::Expire{Timer::master_down}, beginning + 8700ms, one.effects);
  REQUIRE(one.router.state() == State::master);
  check_again(one, record.runs().at(0));
}

TEST_CASE("adverts that change nothing are recorded as a count and a time") {
  InputRecord record;
  Recorded one{record, "VI_1"};
  one.router.apply(input::Start{}, beginning, one.effects);
  for (int second = 1; second <= 1000; ++second) one.on_advert(200, std::chrono::seconds{second});
  one.router.apply(input::Expire{Timer::master_down}, *one.router.deadline(Timer::master_down), one.effects);
  const auto runs = record.runs();
  REQUIRE(runs.size() == 1);
  const auto &inputs = runs.front().inputs;
  REQUIRE(inputs.size() == 3);
  CHECK(inputs.back().adverts == 999);
  CHECK(inputs.back().last_advert == beginning + 1000s);
  REQUIRE(one.decisions.back().decision.why == Why::master_silent);
  check_again(one, runs.front());
}

TEST_CASE("a full recording keeps the latest entries of all routers") {
  InputRecord record;
  Recorded busy{record, "busy"};
  Recorded calm{record, "calm"};
  for (auto *one : {&busy, &calm}) one->router.apply(input::Start{}, beginning, one->effects);
  for (std::size_t second = 1; second <= 5 * InputRecord::max_inputs; ++second)
    busy.on_advert(second % 2 == 0 ? 200 : 201, std::chrono::seconds{second});
  calm.on_advert(200, 9000s);
  const auto runs = record.runs();
  REQUIRE(runs.size() == 2);
  CHECK(runs[0].name == "busy");
  CHECK(runs[0].inputs.size() > InputRecord::max_inputs);
  CHECK(runs[0].inputs.size() <= 2 * InputRecord::max_inputs);
  REQUIRE(runs[1].inputs.size() == 1);
  CHECK(replay(runs[1]).front().at == calm.decisions.back().at);
}

TEST_CASE("every input has a unique text") {
  std::set<std::string_view> words;
  boost::mp11::mp_for_each<RouterInput>([&](const auto &input) { words.insert(input_name(input)); });
  CHECK(words.size() == std::variant_size_v<RouterInput>);
  CHECK_FALSE(words.contains(""));
}

}  // namespace replay_test
