#include "bfd/plan.hpp"

#include "catch.hpp"
#include "parser/parse.hpp"

namespace plan_test {

using namespace sempervivum;
using namespace std::chrono_literals;

namespace {

std::vector<bfd::SessionPlan> plans(const std::string &text) {
  const auto loaded = parse::text(text);
  INFO(parse::rendered(loaded));
  return bfd::make_plan(loaded.config.bfd_instances);
}

bfd::SessionPlan plan(const std::string &lines) { return plans("bfd_instance b {\n" + lines + "\n}\n").at(0); }

}  // namespace

TEST_CASE("a session is planned as it is configured") {
  const auto session =
      plan("neighbor_ip 192.0.2.9\n source_ip 192.0.2.1\n min_rx 20\n min_tx 30\n idle_tx 2000\n multiplier 4");
  CHECK(session.timing == bfd::Timing{20ms, 30ms, 2s, 4, false});
  CHECK(session.source == base::IpAddress::parse("192.0.2.1"));
  CHECK(session.port == 3784);
  CHECK(plan("neighbor_ip 192.0.2.9\n multihop").port == 4784);
}

TEST_CASE("the plan limits the hops of received packets") {
  CHECK(plan("neighbor_ip 192.0.2.9").min_accepted_ttl == 255);
  CHECK(plan("neighbor_ip 192.0.2.9\n max_hops 2").min_accepted_ttl == 253);
  CHECK(plan("neighbor_ip 192.0.2.9\n max_hops -1").min_accepted_ttl == 0);
  CHECK(plan("neighbor_ip 192.0.2.9\n ttl 64").min_accepted_ttl == 64);
  const auto ipv6 = plan("neighbor_ip fd00::9");
  CHECK(ipv6.ttl == 255);
  CHECK(ipv6.min_accepted_ttl == 64);
}

TEST_CASE("a link-local neighbour is bound to an interface") {
  const auto session = plan("neighbor_ip fe80::9%eth0");
  CHECK(session.neighbor == base::IpAddress::parse("fe80::9"));
  CHECK(session.interface == "eth0");
}

TEST_CASE("the plan says which processes are notified of a session") {
  CHECK(plan("neighbor_ip 192.0.2.9").for_vrrp);
  CHECK(plan("neighbor_ip 192.0.2.9").for_checkers);
  CHECK_FALSE(plan("neighbor_ip 192.0.2.9\n vrrp").for_checkers);
  CHECK_FALSE(plan("neighbor_ip 192.0.2.9\n checker").for_vrrp);
}

TEST_CASE("a session that cannot run is omitted from the plan") {
  CHECK(plans("bfd_instance a {\n}\n").empty());
  CHECK(plans("bfd_instance a {\n neighbor_ip 192.0.2.9\n source_ip fd00::1\n}\n").empty());
  CHECK(plans("bfd_instance a {\n neighbor_ip 192.0.2.9\n}\nbfd_instance b {\n neighbor_ip 192.0.2.9\n}\n").size() ==
        1);
  CHECK(plans("bfd_instance a {\n neighbor_ip 192.0.2.9\n source_ip 192.0.2.1\n}\n"
              "bfd_instance b {\n neighbor_ip 192.0.2.9\n source_ip 192.0.2.2\n}\n")
            .size() == 2);
}

}  // namespace plan_test
