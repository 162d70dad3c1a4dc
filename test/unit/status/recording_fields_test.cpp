// Checks that a recording stores every member of a router's state and inputs. The members are found by reflection, so
// a new one fails here until it has a key.
#include <boost/mp11/algorithm.hpp>
#include <boost/pfr/core.hpp>
#include <chrono>
#include <cstddef>
#include <set>
#include <type_traits>
#include <variant>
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
  } else if constexpr (std::is_same_v<T, RouterInput>) {
    std::visit([&](auto &input) { for_each_value(input, visit); }, value);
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
  else if constexpr (std::is_class_v<T>)
    return T{other_than(value.value())};
  else
    return static_cast<T>(static_cast<unsigned>(value) ^ 1U);
}

/// Checks that the text of `runs` changes with each value of their part `record`, except for those in `exempt`.
template <class Record>
void check_every_value(Record &record, const std::set<const void *> &exempt,
                       const std::vector<vrrp::RecordedRun> &runs) {
  for_each_value(record, [](const auto &) {});
  const auto before = daemon::to_lines(runs, {});
  for_each_value(record, [&](auto &value) {
    const auto original = value;
    value = other_than(value);
    const bool is_recorded = daemon::to_lines(runs, {}) != before;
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
  // It selects a notification, which a replay does not compare.
  const std::set<const void *> exempt{&router.ending};
  check_every_value(router, exempt, runs);
}

TEST_CASE("a recording stores every member of each kind of input") {
  boost::mp11::mp_for_each<RouterInput>([]<class Input>(const Input &kind) {
    CAPTURE(Input::name);
    std::vector<vrrp::RecordedRun> runs(1);
    auto &recorded = runs.front().inputs.emplace_back(vrrp::RecordedInput{.input = kind, .adverts = 2});
    std::set<const void *> exempt;
    // The event only selects the notification of a stop, which a replay does not compare.
    if constexpr (requires { kind.event; }) exempt.insert(&std::get<Input>(recorded.input).event);
    check_every_value(recorded, exempt, runs);
  });
}

}  // namespace recording_fields_test
