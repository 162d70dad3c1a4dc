// Any bytes as a datagram from the kernel: the parsers read nothing outside them,
// whatever the cache stores can be read back, and routes and rules that were
// read can be written.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <span>

#include "netlink/link_cache.hpp"
#include "netlink/route.hpp"
#include "netlink/route_cache.hpp"
#include "netlink/rule.hpp"

namespace {

using namespace sempervivum::netlink;

void expect(bool held) {
  if (!held) std::abort();
}

Message only_request(const Batch &batch) {
  auto bytes = batch.bytes();
  const auto message = take_message(bytes);
  expect(message && bytes.empty());
  return *message;
}

// A next hop without a destination, which the kernel never sends, is not written.
bool is_empty_hop(const NextHop &hop) { return !hop.gateway && hop.link.value() == 0; }

void check_round_trip(const Route &route) {
  Batch batch;
  add_route(batch, route, RouteInsert::add);
  const auto again = parse_route(only_request(batch));
  expect(again && (std::ranges::any_of(route.hops, is_empty_hop) || is_same_route(*again, route)));
}

void check_round_trip(Rule rule) {
  if (rule.action != RuleAction::go_to) rule.target = 0;
  Batch batch;
  add_rule(batch, rule);
  expect(parse_rule(only_request(batch)) == rule);
}

void apply_message(const Message &message, const LinkCache &link_cache, const Changes &notifications,
                   RouteCache &routes) {
  RouteChanges changes;
  const auto most = 2 * (routes.route_count() + routes.rule_count()) + notifications.size() + 1;
  for (const auto &change : notifications) routes.infer_removals(change, link_cache, changes);
  routes.apply(message, changes);
  expect(changes.size() <= most);
  const auto route = parse_route(message);
  if (route && message.type == RTM_NEWROUTE && route->protocol == keepalived_protocol)
    expect(routes.find(*route) != nullptr);
}

void apply_message(const Message &message, LinkCache &link_cache, RouteCache &routes) {
  Changes changes;
  const auto most = link_cache.address_count() + 1;  // a link goes with its addresses
  link_cache.apply(message, changes);
  expect(changes.size() <= most);
  apply_message(message, link_cache, changes, routes);
  if (const auto address = parse_address(message); address && message.type == RTM_NEWADDR) {
    const auto *known = link_cache.address(address->key());
    expect(known != nullptr && *known == *address);
  }
  if (const auto route = parse_route(message)) check_round_trip(*route);
  if (const auto rule = parse_rule(message)) check_round_trip(*rule);
  if (const auto ack = parse_ack(message)) expect(ack->text.size() <= message.payload.size());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t *data, std::size_t size) {
  LinkCache link_cache;
  RouteCache routes{keepalived_protocol};
  auto datagram = std::as_bytes(std::span{data, size});
  while (!datagram.empty()) {
    const auto message = take_message(datagram);
    if (!message) break;
    apply_message(*message, link_cache, routes);
  }
  Changes changes;
  link_cache.begin_dump();
  link_cache.end_dump(changes);
  expect(link_cache.link_count() == 0 && link_cache.address_count() == 0);
  RouteChanges route_changes;
  routes.begin_dump();
  routes.end_dump(route_changes);
  expect(routes.route_count() == 0 && routes.rule_count() == 0);
  return 0;
}
