#include <cstdio>
#include <memory>

#include "catch.hpp"
#include "namespace.hpp"
#include "vrrp/kernel/nft.hpp"

namespace plain_filter_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;

namespace {

base::IpAddress address(const char *text) { return base::IpAddress::parse(text).value(); }

std::string rules() {
  const std::unique_ptr<FILE, int (*)(FILE *)> output{popen("nft list ruleset", "r"), pclose};
  std::string text;
  for (int read = 0; (read = std::fgetc(output.get())) != EOF;) text += static_cast<char>(read);
  return text;
}

FirewallPlan everything() {
  return {.table = "mine",
          .priority = 7,
          .vmacs4 = {{"vrrp.51", "va"}},
          .vmacs6 = {{"vrrp.51", "va"}},
          .addresses4 = {address("192.0.2.100")},
          .addresses6 = {address("fd00::100")},
          .link_local = {{address("fe80::100"), "va"}}};
}

}  // namespace

TEST_CASE("without libnftables each address has rules of its own") {
  IN_NETWORK_NAMESPACE
  sempervivum::test::ip("link add name va type veth peer name vb");
  sempervivum::test::ip("link add name vrrp.51 link va type macvlan");
  const auto done = run_plain_filter(everything(), "");
  INFO((done ? std::string{} : done.error()));
  REQUIRE(done);
  const auto found = rules();
  INFO(found);
  for (const char *expected : {
           "table ip mine {",
           "table ip6 mine {",
           "type filter hook input priority filter + 7; policy accept;",
           "ip daddr 192.0.2.100 drop",
           "ip saddr 192.0.2.100 drop",
           "ip protocol igmp oif \"vrrp.51\" dup to ip daddr device \"va\" drop",
           "icmpv6 type nd-neighbor-solicit accept",
           "icmpv6 type nd-router-solicit oif \"vrrp.51\" drop",
           "icmpv6 type mld2-listener-report oif \"vrrp.51\" dup to ip6 daddr device \"va\" drop",
           "ip6 daddr fd00::100 drop",
           "ip6 saddr fe80::100 oifname \"va\" drop",
       })
    CHECK(found.find(expected) != std::string::npos);
}

TEST_CASE("a plain filter replaces the one before, and an empty one removes it") {
  IN_NETWORK_NAMESPACE
  REQUIRE(run_plain_filter({.table = "one", .counters = true, .addresses4 = {address("192.0.2.1")}}, ""));
  CHECK(rules().find("ip saddr 192.0.2.1 counter packets 0 bytes 0 drop") != std::string::npos);
  REQUIRE(run_plain_filter({.table = "two", .addresses4 = {address("192.0.2.2")}}, "one"));
  CHECK(rules().find("192.0.2.1 ") == std::string::npos);
  CHECK(rules().find("ip saddr 192.0.2.2 drop") != std::string::npos);
  REQUIRE(run_plain_filter({.table = "two"}, ""));
  CHECK(rules().empty());
}

TEST_CASE("a thousand addresses are one transaction") {
  IN_NETWORK_NAMESPACE
  FirewallPlan plan{.table = "many"};
  for (int at = 0; at < 1000; ++at)
    plan.addresses4.push_back(address(("10.0." + std::to_string(at / 250) + "." + std::to_string(at % 250)).c_str()));
  const auto done = run_plain_filter(plan, "");
  INFO((done ? std::string{} : done.error()));
  CHECK(done);
  CHECK(rules().find("ip saddr 10.0.3.249 drop") != std::string::npos);
}

}  // namespace plain_filter_test
