#include "vrrp/engine/handover_state.hpp"

#include <tuple>

#include "catch.hpp"

namespace handover_state_test {

using namespace sempervivum;
using namespace vrrp;
using namespace std::chrono_literals;

namespace {

RouterConfig config() {
  RouterConfig made;
  made.version = Version::v3;
  made.vrid = base::Vrid{51};
  made.priority = base::Priority{150};
  made.advert_interval = 10ms;
  return made;
}

const base::IpAddress own = *base::IpAddress::parse("10.0.0.1");
const base::IpAddress other = *base::IpAddress::parse("10.0.0.2");
const base::Instant start{1h};

HandoverState handover_state() {
  HandoverState made;
  RouterState memory;
  memory.state = State::backup;
  memory.master_interval = 10ms;
  memory.master = HeardAdvert{other, base::Priority{200}, 20ms};
  memory.deadlines[1] = start + 33ms;
  memory.may_preempt = true;
  made.instances.push_back({"VI 1", base::Vrid{51}, memory, 77});
  made.instances.push_back({"other", base::Vrid{52}, {}, 0});
  made.groups["G"] = State::backup;
  made.scripts["chk"] = Verdict::good;
  made.settings["ipv4/conf/eth0/rp_filter"] = -1;
  return made;
}

/// Returns a router's effects for an input as comparable text.
std::vector<std::string> effect_texts(const Effects &effects) {
  std::vector<std::string> words;
  for (const auto &effect : effects) {
    words.push_back("effect " + std::to_string(effect.index()));
    if (const auto *why = std::get_if<Explain>(&effect)) words.push_back(to_string(*why));
  }
  return words;
}

}  // namespace

TEST_CASE("handover state is read as it was written") {
  const auto read = decode_handover_state(encode(handover_state()));
  REQUIRE(read);
  REQUIRE(read->instances.size() == 2);
  const auto *instance = read->find("VI 1", base::Vrid{51});
  REQUIRE(instance != nullptr);
  CHECK(instance->sequence == 77);
  CHECK(instance->memory.state == State::backup);
  CHECK(instance->memory.master_interval == 10ms);
  CHECK(instance->memory.master->sender == other);
  CHECK(instance->memory.master->interval == 20ms);
  CHECK(instance->memory.deadlines[1] == start + 33ms);
  CHECK(instance->memory.deadlines[0] == never);
  CHECK(instance->memory.may_preempt);
  CHECK(read->groups == handover_state().groups);
  CHECK(read->scripts == handover_state().scripts);
  CHECK(read->settings == handover_state().settings);
  CHECK(read->find("VI 1", base::Vrid{1}) == nullptr);
}

TEST_CASE("each optional record is read as it was written, and for its own instance") {
  auto written = handover_state();
  auto &first = written.instances[0];
  first.memory.knows_peer = true;
  first.memory.heard_several = true;
  first.memory.phase = MasterPhase::listening;
  first.unsent = {.addresses = {other, *base::IpAddress::parse("fd00::1"), own}, .rounds = 4};
  first.entered = std::chrono::seconds{1'700'000'000};
  written.sessions["peer"] = true;
  written.scripts_on_probation = {"one", "two"};
  written.scripts_inheriting = {"chk"};
  const auto read = decode_handover_state(encode(written)).value();
  for (const std::size_t at : {0U, 1U}) {
    const auto &[was, is] = std::tie(written.instances.at(at), read.instances.at(at));
    CHECK(is.memory.knows_peer == was.memory.knows_peer);
    CHECK(is.memory.heard_several == was.memory.heard_several);
    CHECK(is.memory.phase == was.memory.phase);
    CHECK(is.unsent == was.unsent);
    CHECK(is.entered == was.entered);
  }
  CHECK(read.sessions == written.sessions);
  CHECK(read.scripts_on_probation == written.scripts_on_probation);
  CHECK(read.scripts_inheriting == written.scripts_inheriting);
}

TEST_CASE("incomplete handover state is rejected") {
  const auto whole = encode(handover_state());
  for (std::size_t size = 0; size < whole.size(); ++size) CHECK_FALSE(decode_handover_state(whole.substr(0, size)));
}

TEST_CASE("handover state with an impossible VRRP state is rejected") {
  auto text = encode(handover_state());
  const auto at = text.find(std::string{"77\0", 3}) + 3;
  text[at] = '9';
  CHECK_FALSE(decode_handover_state(text));
}

TEST_CASE("a state whose times would overflow in the router is rejected") {
  const auto is_read = [](auto change) {
    auto state = handover_state();
    change(state.instances[0].memory);
    return decode_handover_state(encode(state)).has_value();
  };
  CHECK(is_read([](RouterState &memory) { memory.master_interval = 255s; }));
  CHECK(is_read([](RouterState &memory) { memory.deadlines[4] = start + std::chrono::seconds{UINT32_MAX}; }));
  for (const auto time : {base::Duration::min(), base::Duration::max() - 1ns}) {
    CHECK_FALSE(is_read([=](RouterState &memory) { memory.master_interval = time; }));
    CHECK_FALSE(is_read([=](RouterState &memory) { memory.master->interval = time; }));
    CHECK_FALSE(is_read([=](RouterState &memory) { memory.stall_deadline = base::Instant{time}; }));
  }
  CHECK_FALSE(is_read([](RouterState &memory) { memory.deadlines[1] = base::Instant::min(); }));
}

TEST_CASE("a router inherits the timer of the refresh only if its own configuration has a refresh") {
  auto own_config = config();
  own_config.announce.refresh = GENERATE(0s, 60s);
  RouterState memory;
  memory.state = State::master;
  memory.deadlines[static_cast<std::size_t>(Timer::announce_refresh)] = start + 1s;
  Router router{own_config, own};
  Effects effects;
  router.resume(memory, start, effects);
  CHECK(router.deadline(Timer::announce_refresh).has_value() == (own_config.announce.refresh != 0s));
}

TEST_CASE("a resumed router behaves like its predecessor") {
  const HeardAdvert lower{other, base::Priority{100}, 10ms};
  const HeardAdvert higher{other, base::Priority{200}, 10ms};
  for (const bool is_master : {false, true}) {
    Router before{config(), own};
    Effects effects;
    before.apply(input::Start{}, start, effects);
    auto now = start + before.master_down_interval();
    if (is_master) before.apply(input::Expire{Timer::master_down}, now, effects);
    Router after{config(), own};
    effects.clear();
    after.resume(before.snapshot(), now, effects);
    CHECK(after.state() == before.state());
    const auto step = [&](auto input) {
      Effects first;
      Effects second;
      now += 1ms;
      input(before, first);
      input(after, second);
      CHECK(effect_texts(first) == effect_texts(second));
      CHECK(after.state() == before.state());
    };
    step([&](Router &router, Effects &out) { router.apply(input::Expire{Timer::advert}, now, out); });
    step([&](Router &router, Effects &out) { router.apply(input::Advert{lower}, now, out); });
    step([&](Router &router, Effects &out) { router.apply(input::Advert{higher}, now, out); });
    step([&](Router &router, Effects &out) { router.apply(input::SetFault{true}, now, out); });
    step([&](Router &router, Effects &out) { router.apply(input::SetFault{false}, now, out); });
    step([&](Router &router, Effects &out) { router.apply(input::Stop{}, now, out); });
  }
}

}  // namespace handover_state_test
