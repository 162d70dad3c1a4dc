#include "netlink/route_cache.hpp"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>

#include <string>
#include <utility>

#include "base/format.hpp"
#include "bytes.hpp"
#include "catch.hpp"
#include "routes.hpp"

namespace route_cache_test {

namespace base = sempervivum::base;
using namespace sempervivum::netlink;
using namespace sempervivum::netlink::test;
using sempervivum::base::InterfaceIndex;

namespace {

const InterfaceIndex link_4{4};

std::string change_text(const Route &route) {
  std::string text = route.destination.address.to_string();
  for (const auto &hop : route.hops)
    text += base::format(" {}@{}", hop.gateway ? hop.gateway->to_string() : "", hop.link.value());
  return text;
}

struct ChangeText {
  std::string operator()(const RouteAdded &it) const { return base::format("+{}", change_text(it.route)); }
  std::string operator()(const RouteChanged &it) const { return base::format("~{}", change_text(it.after)); }
  std::string operator()(const RouteRemoved &it) const { return base::format("-{}", change_text(it.route)); }
  std::string operator()(const RuleAdded &it) const { return base::format("+rule {}", it.rule.priority); }
  std::string operator()(const RuleRemoved &it) const { return base::format("-rule {}", it.rule.priority); }
};

/// A cache with routes and with links 3 and 4, both up and with an IPv4 address. Each event returns the route changes
/// that it caused.
class CacheFixture {
 public:
  CacheFixture() {
    for (const auto link : {link_3, link_4}) set_link(link, IFF_UP);
    add(link_3, "192.0.2.1/24");
    add(link_4, "198.51.100.1/24");
  }

  std::string has(const Route &route, std::uint16_t flags = 0) { return feed(route, RTM_NEWROUTE, flags); }
  std::string lacks(const Route &route) { return feed(route, RTM_DELROUTE, 0); }

  std::string feed(const Rule &rule, std::uint16_t type) {
    Batch batch;
    add_rule(batch, rule);
    return apply(batch, type, 0);
  }

  std::string add(InterfaceIndex link, std::string_view text) { return change(link, text, RTM_NEWADDR); }
  std::string drop(InterfaceIndex link, std::string_view text) { return change(link, text, RTM_DELADDR); }

  std::string set_link(InterfaceIndex index, unsigned flags, std::uint16_t type = RTM_NEWLINK) {
    Batch batch;
    ifinfomsg header{};
    header.ifi_index = static_cast<int>(index.value());
    header.ifi_flags = flags;
    batch.begin(type, 0, header);
    batch.put_text(IFLA_IFNAME, base::format("va{}", index.value()));
    return apply(batch, type, 0);
  }
  std::string delete_link(InterfaceIndex index) { return set_link(index, 0, RTM_DELLINK); }

  void begin_dump() { routes.begin_dump(); }
  std::string end_dump() {
    RouteChanges changes;
    routes.end_dump(changes);
    return to_text(changes);
  }

  RouteCache routes;

 private:
  static std::string to_text(const RouteChanges &changes) {
    std::string text;
    for (const auto &change : changes) text += (text.empty() ? "" : ", ") + std::visit(ChangeText{}, change);
    return text;
  }

  std::string feed(const Route &route, std::uint16_t type, std::uint16_t flags) {
    Batch batch;
    add_route(batch, route, RouteInsert::prepend);
    return apply(batch, type, flags);
  }

  std::string change(InterfaceIndex link, std::string_view text, std::uint16_t type) {
    const auto [address, length] = prefix(text);
    Batch batch;
    add_address(batch, plain_address(link, address, length));
    return apply(batch, type, 0);
  }

  std::string apply(const Batch &batch, std::uint16_t type, std::uint16_t flags) {
    auto message = first_message(batch.bytes());
    message.type = type;
    message.flags = flags;
    Changes changes;
    RouteChanges route_changes;
    link_cache_.apply(message, changes);
    for (const auto &change : changes) routes.infer_removals(change, link_cache_, route_changes);
    routes.apply(message, route_changes);
    return to_text(route_changes);
  }

  LinkCache link_cache_;
};

Route foreign(Route route) {
  route.protocol = RTPROT_BGP;
  return route;
}

Route with_leg(Route route, NextHop hop) {
  route.hops.push_back(std::move(hop));
  return route;
}

const Route plain = route("10.0.0.0/8", via("192.0.2.9"));
const Route other_way = route("10.0.0.0/8", via("192.0.2.10"));
const Route two_legs = with_leg(plain, via("198.51.100.9", link_4));
const Route ipv6 = with_leg(route("fd01::/64", via("fd00::8")), via("fd00::9"));

}  // namespace

TEST_CASE("our own route is cached while it exists") {
  CacheFixture fixture;
  CHECK(fixture.has(plain) == "+10.0.0.0 192.0.2.9@3");
  CHECK(fixture.has(plain).empty());
  REQUIRE(fixture.routes.find(plain));
  CHECK(fixture.has(other_way) == "+10.0.0.0 192.0.2.10@3");
  CHECK(fixture.lacks(plain) == "-10.0.0.0 192.0.2.9@3");
  CHECK_FALSE(fixture.routes.find(plain));
  CHECK(fixture.routes.find(other_way));
}

TEST_CASE("the removal of an unknown route is reported too") {
  CacheFixture fixture;
  CHECK(fixture.lacks(plain) == "-10.0.0.0 192.0.2.9@3");
}

TEST_CASE("a route is found although its request named no link") {
  CacheFixture fixture;
  fixture.has(plain);
  CHECK(fixture.routes.find(route("10.0.0.0/8", via("192.0.2.9", InterfaceIndex{}))));
}

TEST_CASE("routes of other protocols are ignored") {
  CacheFixture fixture;
  CHECK(fixture.has(foreign(plain)).empty());
  CHECK(fixture.lacks(foreign(plain)).empty());
  CHECK(fixture.routes.route_count() == 0);
}

TEST_CASE("changed route metrics are reported as a change, but a shorter lifetime is not") {
  CacheFixture fixture;
  auto mortal = ipv6;
  mortal.expires = 100;
  fixture.has(mortal);
  mortal.expires = 99;
  CHECK(fixture.has(mortal).empty());
  mortal.metrics.set(Metric::mtu, 1400);
  CHECK(fixture.has(mortal) == "~fd01:: fd00::8@3 fd00::9@3");
}

TEST_CASE("a replacement of our route counts as its removal") {
  CacheFixture fixture;
  fixture.has(plain);
  CHECK(fixture.has(foreign(other_way), NLM_F_REPLACE) == "-10.0.0.0 192.0.2.9@3");
  fixture.has(plain);
  CHECK(fixture.has(foreign(plain), NLM_F_REPLACE) == "-10.0.0.0 192.0.2.9@3");
  fixture.has(plain);
  CHECK(fixture.has(other_way, NLM_F_REPLACE) == "-10.0.0.0 192.0.2.9@3, +10.0.0.0 192.0.2.10@3");
  CHECK(fixture.has(other_way, NLM_F_REPLACE).empty());
}

TEST_CASE("a replacement with another key is ignored") {
  CacheFixture fixture;
  fixture.has(plain);
  auto elsewhere = foreign(other_way);
  elsewhere.table = 100;
  CHECK(fixture.has(elsewhere, NLM_F_REPLACE).empty());
  CHECK(fixture.has(foreign(other_way), NLM_F_REPLACE | NLM_F_MULTI).empty());
}

TEST_CASE("the next hops of an IPv6 route are added and removed one by one") {
  CacheFixture fixture;
  CHECK(fixture.has(ipv6) == "+fd01:: fd00::8@3 fd00::9@3");
  CHECK(fixture.has(with_leg(ipv6, via("fd00::7"))) == "~fd01:: fd00::8@3 fd00::9@3 fd00::7@3");
  CHECK(fixture.lacks(route("fd01::/64", via("fd00::8"))) == "~fd01:: fd00::9@3 fd00::7@3");
  CHECK_FALSE(fixture.routes.find(ipv6));
  CHECK(fixture.lacks(route("fd01::/64", via("fd00::7"))) == "~fd01:: fd00::9@3");
  CHECK(fixture.lacks(route("fd01::/64", via("fd00::9"))) == "-fd01:: fd00::9@3");
}

TEST_CASE("a link set down loses its IPv4 routes without a notification") {
  CacheFixture fixture;
  fixture.has(plain);
  fixture.has(ipv6);
  fixture.has(two_legs);
  CHECK(fixture.set_link(link_3, 0) == "-10.0.0.0 192.0.2.9@3");
  CHECK(fixture.set_link(link_3, 0).empty());
  CHECK(fixture.set_link(link_4, 0) == "-10.0.0.0 192.0.2.9@3 198.51.100.9@4");
  CHECK(fixture.routes.find(ipv6));
}

TEST_CASE("deleting a link removes a multipath route that uses it") {
  CacheFixture fixture;
  fixture.has(two_legs);
  CHECK(fixture.delete_link(link_4) == "-10.0.0.0 192.0.2.9@3 198.51.100.9@4");
}

TEST_CASE("removing the last IPv4 address removes the routes of its interface") {
  CacheFixture fixture;
  fixture.add(link_3, "192.0.2.2/32");
  fixture.has(plain);
  CHECK(fixture.drop(link_3, "192.0.2.1/24").empty());
  CHECK(fixture.drop(link_3, "192.0.2.2/32") == "-10.0.0.0 192.0.2.9@3");
}

TEST_CASE("a route is removed with the last copy of its preferred source address") {
  CacheFixture fixture;
  fixture.add(link_3, "192.0.2.50/32");
  fixture.add(link_4, "192.0.2.50/32");
  auto sourced = plain;
  sourced.preferred_source = ip("192.0.2.50");
  fixture.has(sourced);
  CHECK(fixture.drop(link_3, "192.0.2.50/32").empty());
  CHECK(fixture.drop(link_4, "192.0.2.50/32") == "-10.0.0.0 192.0.2.9@3");
}

TEST_CASE("our own rules are cached while they exist") {
  CacheFixture fixture;
  Rule rule;
  rule.priority = 500;
  rule.table = 100;
  CHECK(fixture.feed(rule, RTM_NEWRULE) == "+rule 500");
  CHECK(fixture.feed(rule, RTM_NEWRULE).empty());
  CHECK(fixture.routes.has(rule));
  CHECK(fixture.feed(rule, RTM_DELRULE) == "-rule 500");
  CHECK_FALSE(fixture.routes.has(rule));
  rule.protocol = RTPROT_KERNEL;
  CHECK(fixture.feed(rule, RTM_NEWRULE).empty());
}

TEST_CASE("entries that a dump does not confirm are removed") {
  CacheFixture fixture;
  Rule rule;
  rule.priority = 500;
  fixture.has(plain);
  fixture.has(ipv6);
  fixture.feed(rule, RTM_NEWRULE);
  fixture.begin_dump();
  fixture.has(ipv6, NLM_F_MULTI);
  CHECK(fixture.end_dump() == "-10.0.0.0 192.0.2.9@3, -rule 500");
  CHECK(fixture.routes.route_count() == 1);
  CHECK(fixture.routes.rule_count() == 0);
}

TEST_CASE("unreadable routes and rules change nothing and are counted") {
  CacheFixture fixture;
  RouteChanges changes;
  for (const std::uint16_t type : {RTM_NEWROUTE, RTM_NEWRULE})
    fixture.routes.apply(Message{type, 0, 0, 0, {}}, changes);
  CHECK(changes.empty());
  CHECK(fixture.routes.unreadable() == 2);
}

}  // namespace route_cache_test
