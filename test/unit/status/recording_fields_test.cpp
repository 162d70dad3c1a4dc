// Checks that a recording stores every member of a router's state and inputs. The members are found by reflection, so
// a new one fails here until it has a key.
#include <boost/pfr/core.hpp>
#include <chrono>
#include <cstddef>
#include <memory>
#include <set>
#include <type_traits>
#include <vector>

#include "catch.hpp"
#include "daemon/api/recording_json.hpp"

namespace recording_fields_test {

using namespace sempervivum;
using vrrp::RouterInput;

namespace {

/// Calls `visit` for every plain value within `value`. It fills the empty optionals on its way.
template <class T, class Visit>
void for_each_value(T &value, const Visit &visit) {
  if constexpr (requires { value.has_value(); }) {
    for_each_value(value.has_value() ? *value : value.emplace(), visit);
  } else if constexpr (requires { value.begin(); }) {
    for (auto &element : value) for_each_value(element, visit);
  } else if constexpr (std::is_aggregate_v<T>) {
    boost::pfr::for_each_field(value, [&](auto &member, std::size_t member_index) {
      CAPTURE(member_index);
      for_each_value(member, visit);
    });
  } else {
    visit(value);
  }
}

template <class T>
T other_than(const T &value) {
  if constexpr (std::is_same_v<T, base::IpAddress>)
    return base::IpAddress::parse("192.0.2.1").value();
  else if constexpr (std::is_same_v<T, base::Instant>)
    return T{std::chrono::hours{7}};
  else if constexpr (std::is_same_v<T, base::Duration>)
    return std::chrono::hours{7};
  else if constexpr (std::is_same_v<T, vrrp::Why>)
    return vrrp::Why::group_faulted;
  else if constexpr (std::is_same_v<T, std::shared_ptr<const vrrp::RouterConfig>>)
    return std::make_shared<const vrrp::RouterConfig>();
  else if constexpr (std::is_class_v<T>)
    return T{other_than(value.value())};
  else
    return static_cast<T>(static_cast<unsigned>(value) ^ 1U);
}

/// Checks that `write` returns another text after each value of `record` has changed, except for those in `exempt`.
template <class Record, class Write>
void check_every_value(Record &record, const std::set<const void *> &exempt, const Write &write) {
  for_each_value(record, [](const auto &) {});
  const auto before = write();
  for_each_value(record, [&](auto &value) {
    const auto original = value;
    value = other_than(value);
    const bool is_recorded = write() != before;
    CHECK(is_recorded != exempt.contains(&value));
    value = original;
  });
}

}  // namespace

TEST_CASE("a recording stores every member of a router's state and configuration") {
  std::vector<vrrp::RecordedRun> runs(1);
  auto &router = runs.front().before;
  // The members of a switchover are stored only in this phase.
  router.phase = vrrp::MasterPhase::switching_over;
  // These two select a notification and the time of a GARP, which a replay does not compare.
  const std::set<const void *> exempt{&router.ending, &router.next_burst.emplace()};
  check_every_value(router, exempt, [&] { return daemon::to_lines(runs, {}); });
}

TEST_CASE("a recording stores every member of an input for some kind of input") {
  vrrp::RecordedInput recorded{.input = {}, .adverts = 2};
  const auto write_as_every_kind = [&] {
    std::vector<vrrp::RecordedRun> runs(1);
    auto &inputs = runs.front().inputs;
    inputs.assign(vrrp::router_input_count + 1, recorded);
    for (std::size_t kind = 0; kind < vrrp::router_input_count; ++kind)
      inputs[kind].input.what = static_cast<RouterInput::What>(kind);
    return daemon::to_lines(runs, {});
  };
  // The event only selects the notification of a stop, which a replay does not compare.
  check_every_value(recorded, {&recorded.input.event}, write_as_every_kind);
}

}  // namespace recording_fields_test
