#include "vrrp/driver/foreign_advert.hpp"

#include <string>
#include <string_view>
#include <vector>

#include "catch.hpp"
#include "vrrp/driver/plan_advert.hpp"
#include "vrrp/plans.hpp"

namespace foreign_advert_test {

using namespace sempervivum;
using test::ip_address;

namespace {

/// An instance with the VIP 192.0.2.100.
struct Listener {
  vrrp::InstancePlan plan = test::instance("VI_1", 51);

  bool admits(std::string_view sender, const std::vector<std::string_view> &vips) const {
    vrrp::InstancePlan theirs;
    for (const auto vip : vips) theirs.addresses.push_back(test::planned(vip));
    const auto packed = vrrp::packed_addresses(theirs);
    return !vrrp::is_foreign_advert(plan, ip_address(sender), {base::Family::ipv4, packed});
  }
};

}  // namespace

TEST_CASE_METHOD(Listener, "an advert that lists none of the VIPs is of another cluster") {
  CHECK_FALSE(admits("192.0.2.9", {"192.0.2.200", "192.0.2.201"}));
  CHECK(admits("192.0.2.2", {"192.0.2.200", "192.0.2.100"}));
  CHECK_FALSE(admits("192.0.2.9", {"192.0.2.200"}));
}

TEST_CASE_METHOD(Listener, "an excluded VIP counts as one of the instance's") {
  plan.excluded = {test::planned("192.0.2.200")};
  CHECK(admits("192.0.2.2", {"192.0.2.200"}));
}

TEST_CASE_METHOD(Listener, "a clone that once listed the VIP is foreign with another one") {
  CHECK(admits("192.0.2.2", {"192.0.2.100"}));
  CHECK_FALSE(admits("192.0.2.2", {"192.0.2.200"}));
}

TEST_CASE_METHOD(Listener, "a unicast peer is a member whatever it lists") {
  plan.peers = {{ip_address("192.0.2.2")}};
  CHECK(admits("192.0.2.2", {"192.0.2.200"}));
  CHECK_FALSE(admits("192.0.2.9", {"192.0.2.200"}));
}

TEST_CASE_METHOD(Listener, "an advert without addresses is foreign, unless the instance has no VIPs either") {
  CHECK_FALSE(admits("192.0.2.9", {}));
  plan.addresses.clear();
  CHECK(admits("192.0.2.9", {}));
  CHECK(admits("192.0.2.9", {"192.0.2.200"}));
}

}  // namespace foreign_advert_test
