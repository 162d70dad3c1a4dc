#include <vector>

#include "catch.hpp"
#include "vrrp/plan/planned_tracks.hpp"

namespace track_rule_test {

using namespace sempervivum::vrrp;

namespace {

TrackRule rule(TrackKind kind, int weight, bool by_default = false) {
  return {.kind = kind, .name = "x", .weight = weight, .reverse = false, .default_weight = by_default};
}

constexpr TrackScope grouped{.in_group = true};
constexpr TrackScope weighted_group{.in_group = true, .group_weights = true};
constexpr TrackScope owner{.owner = true};

struct Row {
  const char *what;
  TrackRule rule;
  bool stays;
};

const std::vector<Row> unweighted_rows{
    {"a script is ignored", rule(TrackKind::script, 20), false},
    {"a process is ignored", rule(TrackKind::process, 20), false},
    {"a BFD session is ignored", rule(TrackKind::bfd, 20), false},
    {"a file with the default weight stays, as a fault", rule(TrackKind::file, 1, true), true},
    {"a file with a weight of its own is ignored", rule(TrackKind::file, 1), false},
};

}  // namespace

TEST_CASE("without sync_group_tracking_weight, and for owners, a weighted tracker loses its weight or is dropped") {
  const auto &row = GENERATE(from_range(unweighted_rows));
  const auto scope = GENERATE(grouped, owner);
  INFO(row.what);
  const auto tracks = effective_tracks({&row.rule, 1}, {}, scope);
  REQUIRE(tracks.remarks.size() == 1);
  CHECK(tracks.remarks[0] == TrackRemark{row.rule, !row.stays});
  REQUIRE(tracks.rules.size() == (row.stays ? 1U : 0U));
  if (row.stays) CHECK(tracks.rules[0].weight == 0);
}

TEST_CASE("the weight of an interface counts in a group, and not for an owner") {
  const auto eth1 = rule(TrackKind::interface, -60);
  const auto member = effective_tracks({&eth1, 1}, {}, grouped);
  CHECK(member.rules == std::vector{eth1});
  CHECK(member.remarks.empty());
  const auto alone = effective_tracks({&eth1, 1}, {}, owner);
  CHECK(alone.rules.empty());
  CHECK(alone.remarks == std::vector{TrackRemark{eth1, true}});
}

TEST_CASE("weights stay with sync_group_tracking_weight and outside groups") {
  const auto &row = GENERATE(from_range(unweighted_rows));
  const auto scope = GENERATE(TrackScope{}, weighted_group);
  const auto tracks = effective_tracks({&row.rule, 1}, {}, scope);
  CHECK(tracks.remarks.empty());
  CHECK(tracks.rules == std::vector{row.rule});
}

TEST_CASE("a tracker with weight 0 is always allowed") {
  const auto fault = rule(TrackKind::script, 0);
  CHECK(effective_tracks({&fault, 1}, {}, grouped).rules == std::vector{fault});
  CHECK(effective_tracks({&fault, 1}, {}, owner).remarks.empty());
}

TEST_CASE("a group's trackers also apply to each member") {
  const auto own = rule(TrackKind::interface, 0);
  auto other = rule(TrackKind::script, 0);
  const auto tracks = effective_tracks({&own, 1}, {&other, 1}, grouped);
  CHECK(tracks.rules == std::vector{own, other});
}

TEST_CASE("if a group and its member track one object, the group's weight applies unless the member's is 0") {
  auto ours = rule(TrackKind::script, 10);
  auto groups = rule(TrackKind::script, -30);
  groups.reverse = true;
  CHECK(effective_tracks({&ours, 1}, {&groups, 1}, weighted_group).rules == std::vector{groups});
  ours.weight = 0;
  CHECK(effective_tracks({&ours, 1}, {&groups, 1}, weighted_group).rules == std::vector{ours});
}

TEST_CASE("trackers of different kinds with the same name are distinct") {
  const auto script = rule(TrackKind::script, 0);
  const auto file = rule(TrackKind::file, 0);
  CHECK(effective_tracks({&script, 1}, {&file, 1}, grouped).rules.size() == 2);
}

TEST_CASE("an owner in the group removes the weights of the group's trackers") {
  auto scope = weighted_group;
  scope.group_has_owner = true;
  const auto groups = rule(TrackKind::script, 20);
  const auto tracks = effective_tracks({}, {&groups, 1}, scope);
  REQUIRE(tracks.rules.size() == 1);
  CHECK(tracks.rules[0].weight == 0);
  CHECK(tracks.remarks == std::vector{TrackRemark{groups, false}});
}

}  // namespace track_rule_test
