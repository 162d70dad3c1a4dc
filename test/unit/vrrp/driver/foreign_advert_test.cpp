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
  vrrp::ClusterMembers members;

  bool admits(std::string_view sender, const std::vector<std::string_view> &vips) {
    vrrp::InstancePlan theirs;
    for (const auto vip : vips) theirs.addresses.push_back(test::planned(vip));
    const auto packed = vrrp::packed_addresses(theirs);
    return members.admit(plan, ip_address(sender), {base::Family::ipv4, packed});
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

TEST_CASE_METHOD(Listener, "a router that has listed one of the VIPs stays a member") {
  CHECK(admits("192.0.2.2", {"192.0.2.100"}));
  CHECK(admits("192.0.2.2", {"192.0.2.200"}));
  plan.addresses = {test::planned("192.0.2.101")};
  CHECK(admits("192.0.2.2", {"192.0.2.100"}));
}

TEST_CASE_METHOD(Listener, "a unicast peer is a member whatever it lists") {
  plan.peers = {{ip_address("192.0.2.2")}};
  CHECK(admits("192.0.2.2", {"192.0.2.200"}));
  CHECK_FALSE(admits("192.0.2.9", {"192.0.2.200"}));
}

TEST_CASE_METHOD(Listener, "without VIPs on either side the advert is accepted, and proves no membership") {
  CHECK(admits("192.0.2.9", {}));
  CHECK_FALSE(admits("192.0.2.9", {"192.0.2.200"}));
  plan.addresses.clear();
  CHECK(admits("192.0.2.9", {"192.0.2.200"}));
  CHECK(members.all().empty());
}

TEST_CASE_METHOD(Listener, "the list of members is bounded") {
  for (std::size_t host = 0; host <= vrrp::ClusterMembers::max_routers; ++host)
    CHECK(admits("198.51.100." + std::to_string(host), {"192.0.2.100"}));
  CHECK(members.all().size() == vrrp::ClusterMembers::max_routers);
  CHECK_FALSE(admits("198.51.100.0", {"192.0.2.200"}));
}

}  // namespace foreign_advert_test
