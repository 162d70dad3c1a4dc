#include "vrrp/protocol/standing_orders.hpp"

#include "catch.hpp"

namespace standing_orders_test {

using namespace sempervivum::vrrp;

namespace {

InstanceOverride order(const char *instance, double until = 0) {
  return {.instance = instance, .by = "root", .since = 1000, .until = until};
}

}  // namespace

TEST_CASE("node maintenance applies to every instance, also to those added later") {
  InstanceOverrides orders;
  orders.maintain(order("VI_1"));
  CHECK(orders.maintenance_of("VI_1") != nullptr);
  CHECK(orders.maintenance_of("VI_2") == nullptr);
  orders.maintain(order(""));
  orders.maintain(order("VI_1"));
  CHECK(orders.maintenance().size() == 2);
  CHECK(orders.maintenance_of("VI_2") == orders.maintenance().data());
  CHECK(orders.end_maintenance(""));
  CHECK(!orders.end_maintenance(""));
  CHECK(orders.maintenance_of("VI_1") == nullptr);
}

TEST_CASE("instance and node maintenance have separate end times") {
  InstanceOverrides orders;
  orders.maintain(order("VI_1"));
  orders.maintain(order("", 4000));
  orders.maintain(order("VI_2", 3000));
  CHECK(orders.maintenance_of("VI_1")->until == 0);
  CHECK(orders.maintenance_of("VI_2")->until == 4000);
  CHECK(orders.expire(4000));
  CHECK(orders.maintenance_of("VI_1") != nullptr);
  CHECK(orders.maintenance_of("VI_2") == nullptr);
}

TEST_CASE("the last command for an instance wins") {
  InstanceOverrides orders;
  orders.hold(order("VI_1"));
  orders.hold({.instance = "VI_1", .by = "anna", .since = 2000});
  REQUIRE(orders.held().size() == 1);
  CHECK(orders.hold_of("VI_1")->by == "anna");
  CHECK(orders.release("VI_1"));
  CHECK(!orders.release("VI_1"));
}

TEST_CASE("a removed instance loses its overrides, and the node's stay") {
  InstanceOverrides orders;
  orders.hold(order("VI_1"));
  orders.hold(order("VI_2"));
  orders.maintain(order(""));
  CHECK(orders.retain([](std::string_view instance) { return instance == "VI_2"; }));
  CHECK(orders.hold_of("VI_1") == nullptr);
  CHECK(orders.hold_of("VI_2") != nullptr);
  CHECK(orders.maintains_node());
  CHECK(!orders.retain([](std::string_view instance) { return instance == "VI_2"; }));
}

TEST_CASE("timed maintenance ends on time") {
  InstanceOverrides orders;
  orders.maintain(order("VI_1", 5000));
  orders.maintain(order("VI_2", 4000));
  orders.maintain(order("VI_3"));
  CHECK(orders.next_end() == 4000);
  CHECK(!orders.expire(3999));
  CHECK(orders.expire(4000));
  CHECK(orders.next_end() == 5000);
  CHECK(orders.expire(9000));
  CHECK(orders.next_end() == 0);
  CHECK(orders.maintenance_of("VI_3") != nullptr);
}

}  // namespace standing_orders_test
