#include "vrrp/simulation/cluster_plan.hpp"

#include "catch.hpp"
#include "simulation/files.hpp"
#include "vrrp/simulation/similarity.hpp"

namespace cluster_plan_test {

using namespace sempervivum;
using simulation::are_alike;
using simulation::InstanceRef;

namespace {

bool hear_each_other(const std::string &left, const std::string &right) {
  const Files files{{instance(left), instance(right)}};
  const auto receivers = files.plans().at(0).receivers;
  return receivers[0][0] == std::vector{InstanceRef{1, 0}} && receivers[1][0] == std::vector{InstanceRef{0, 0}};
}

}  // namespace

TEST_CASE("nodes receive each other if the daemon would accept their adverts") {
  CHECK(hear_each_other("priority 100", "priority 90"));
  CHECK_FALSE(hear_each_other("", "authentication { auth_type PASS\n auth_pass secret }"));
  CHECK_FALSE(hear_each_other("advert_int 1", "advert_int 2"));
  CHECK_FALSE(hear_each_other("version 2", "version 3"));
}

TEST_CASE("unicast nodes receive adverts only from their configured peers") {
  const auto unicast = [](const std::string &own, const std::string &peer) {
    return "unicast_src_ip " + own + "\n unicast_peer { " + peer + " }";
  };
  CHECK(hear_each_other(unicast("10.0.0.1", "10.0.0.2"), unicast("10.0.0.2", "10.0.0.1")));
  CHECK_FALSE(hear_each_other(unicast("10.0.0.1", "10.0.0.3"), unicast("10.0.0.2", "10.0.0.1")));
  // Without a source of its own a node has the address by which others know it.
  CHECK(hear_each_other("unicast_peer { 10.0.0.2 }", "unicast_peer { 10.0.0.1 }"));
  CHECK_FALSE(hear_each_other("unicast_peer { 10.0.0.2 }", ""));
}

TEST_CASE("independent routers get separate plans, which are equivalent if only names differ") {
  const auto text =
      instance("priority 100") + instance("priority 100", "VI_2", 52) + instance("priority 9", "VI_3", 53);
  const auto plans = Files{{text, text}}.plans();
  REQUIRE(plans.size() == 3);
  CHECK(are_alike(plans[0], plans[1]));
  CHECK_FALSE(are_alike(plans[0], plans[2]));
}

TEST_CASE("a sync group on one node ties routers together") {
  const auto text = instance("priority 100") + instance("priority 100", "VI_2", 52);
  const auto plans = Files{{"vrrp_sync_group G { group { VI_1\n VI_2 } }\n" + text, text}}.plans();
  REQUIRE(plans.size() == 1);
  CHECK(plans[0].routers.size() == 2);
}

}  // namespace cluster_plan_test
