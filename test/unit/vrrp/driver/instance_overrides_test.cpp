#include "vrrp/driver/instance_overrides.hpp"

#include "catch.hpp"

namespace instance_overrides_test {

using namespace sempervivum::vrrp;

namespace {

InstanceOverride entry(const char *instance, double until = 0) {
  return {.instance = instance, .by = "root", .since = 1000, .until = until};
}

}  // namespace

TEST_CASE("node maintenance applies to every instance, also to those added later") {
  InstanceOverrides overrides;
  overrides.maintain(entry("VI_1"));
  CHECK(overrides.maintenance_of("VI_1") != nullptr);
  CHECK(overrides.maintenance_of("VI_2") == nullptr);
  overrides.maintain(entry(""));
  overrides.maintain(entry("VI_1"));
  CHECK(overrides.maintenance().size() == 2);
  CHECK(overrides.maintenance_of("VI_2") == overrides.maintenance().data());
  CHECK(overrides.end_maintenance(""));
  CHECK(!overrides.end_maintenance(""));
  CHECK(overrides.maintenance_of("VI_1") == nullptr);
}

TEST_CASE("instance and node maintenance have separate end times") {
  InstanceOverrides overrides;
  overrides.maintain(entry("VI_1"));
  overrides.maintain(entry("", 4000));
  overrides.maintain(entry("VI_2", 3000));
  CHECK(overrides.maintenance_of("VI_1")->until == 0);
  CHECK(overrides.maintenance_of("VI_2")->until == 4000);
  CHECK(overrides.expire(4000));
  CHECK(overrides.maintenance_of("VI_1") != nullptr);
  CHECK(overrides.maintenance_of("VI_2") == nullptr);
}

TEST_CASE("the last command for an instance wins") {
  InstanceOverrides overrides;
  overrides.hold(entry("VI_1"));
  overrides.hold({.instance = "VI_1", .by = "anna", .since = 2000});
  REQUIRE(overrides.held().size() == 1);
  CHECK(overrides.hold_of("VI_1")->by == "anna");
  CHECK(overrides.release("VI_1"));
  CHECK(!overrides.release("VI_1"));
}

TEST_CASE("a removed instance loses its overrides, and the node's stay") {
  InstanceOverrides overrides;
  overrides.hold(entry("VI_1"));
  overrides.hold(entry("VI_2"));
  overrides.maintain(entry(""));
  CHECK(overrides.retain([](std::string_view instance) { return instance == "VI_2"; }));
  CHECK(overrides.hold_of("VI_1") == nullptr);
  CHECK(overrides.hold_of("VI_2") != nullptr);
  CHECK(overrides.maintains_node());
  CHECK(!overrides.retain([](std::string_view instance) { return instance == "VI_2"; }));
}

TEST_CASE("timed maintenance ends on time") {
  InstanceOverrides overrides;
  overrides.maintain(entry("VI_1", 5000));
  overrides.maintain(entry("VI_2", 4000));
  overrides.maintain(entry("VI_3"));
  CHECK(overrides.next_end() == 4000);
  CHECK(!overrides.expire(3999));
  CHECK(overrides.expire(4000));
  CHECK(overrides.next_end() == 5000);
  CHECK(overrides.expire(9000));
  CHECK(overrides.next_end() == 0);
  CHECK(overrides.maintenance_of("VI_3") != nullptr);
}

TEST_CASE("holds and maintenance follow instances that swap their names, and stay off one that takes a free name") {
  sempervivum::vrrp::InstanceOverrides overrides;
  overrides.hold({.instance = "A", .by = "root"});
  overrides.maintain({.instance = "B", .by = "root"});
  overrides.maintain({.instance = "removed", .by = "root"});
  overrides.rename({{"A", "B"}, {"B", "A"}, {"C", "removed"}});
  CHECK(overrides.held() == sempervivum::vrrp::InstanceOverrides::List{{.instance = "B", .by = "root"}});
  CHECK(overrides.maintenance() == sempervivum::vrrp::InstanceOverrides::List{{.instance = "A", .by = "root"}});
}

}  // namespace instance_overrides_test
