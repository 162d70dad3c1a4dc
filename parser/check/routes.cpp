// Checks routes, rules, track groups and GARP groups.

#include <algorithm>
#include <optional>
#include <ranges>
#include <set>

#include "base/format.hpp"
#include "base/vrrp_facts.hpp"
#include "parser/check/checks.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/model/route_faults.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

/// Tracked routes and rules always get keepalived's own protocol number.
template <class Line>
void check_protocol(const Line &line, Diagnostics &diagnostics) {
  if (line.no_track || !line.protocol || line.protocol == "keepalived" ||
      read_unsigned(*line.protocol) == base::keepalived_protocol)
    return;
  diagnostics.add(FindingId::ignored_setting, line.span, "`protocol` is ignored unless the line has `no_track`",
                  "remove it, or add `no_track`");
}

bool is_router_preference(std::string_view text) {
  return text == "low" || text == "medium" || text == "high" || read_unsigned(text).value_or(UINT64_MAX) <= UINT8_MAX;
}

bool discards_packets(const Route &route) {
  return route.type == RouteType::blackhole || route.type == RouteType::unreachable ||
         route.type == RouteType::prohibit || route.type == RouteType::throw_;
}

/// The kernel refuses `dev` for a route that discards its packets, and next hops have interfaces of their own.
bool may_name_interface(const Route &route) {
  return !discards_packets(route) && (route.nexthop.empty() || route.track_group);
}

std::string untracked_route_advice(const Route &route) {
  const std::string_view untrack = !route.track_group ? "add `no_track`"
                                   : route.no_track   ? "remove `track_group`"
                                                      : "replace `track_group` and its name with `no_track`";
  if (discards_packets(route)) return std::string{untrack};
  if (!may_name_interface(route)) return base::format("{} before the first `nexthop`", untrack);
  return base::format("name its interface with `dev`, or {}", untrack);
}

void check_route(const Route &route, Diagnostics &diagnostics) {
  if (const auto fault = error_of(route)) {
    diagnostics.add(fault->id, route.span, base::format("{}; the route is ignored", fault->message));
    return;
  }
  if (const auto usable = usable_nexthops(route); usable < route.nexthop.size())
    diagnostics.add(
        FindingId::address_family, route.span,
        base::format("next hop {} does not fit the route's address family; it and those after it are ignored",
                     usable + 1));
  if (route.pref && !is_router_preference(*route.pref))
    diagnostics.add(FindingId::unknown_name, route.span,
                    base::format("there is no router preference `{}`", *route.pref), "expected low, medium or high");
  if (route.as) diagnostics.add(FindingId::ignored_setting, route.span, "`as` translates no address");
  check_protocol(route, diagnostics);
  if (!route.dev && (!route.no_track || route.track_group))
    diagnostics
        .add(FindingId::route_not_tracked, route.span, "a route without an interface cannot be tracked",
             untracked_route_advice(route))
        .cautions = Cautions{.checks = may_name_interface(route)};
}

void check_rule(const Rule &rule, Diagnostics &diagnostics) {
  if (const auto fault = error_of(rule)) {
    diagnostics.add(fault->id, rule.span, base::format("{}; the rule is ignored", fault->message));
    return;
  }
  check_protocol(rule, diagnostics);
  if (rule.track_group && !rule.iif)
    diagnostics.add(FindingId::tolerated, rule.span, "keepalived ignores the track_group of a rule without `iif`");
  if (rule.goto_preference && rule.preference && *rule.goto_preference <= *rule.preference)
    diagnostics.add(FindingId::rule_conflict, rule.span,
                    base::format("goto {} must lead to a preference greater than the rule's own, {}",
                                 *rule.goto_preference, *rule.preference));
  if (!rule.preference)
    diagnostics.add(FindingId::rule_without_preference, rule.span,
                    "a rule without a preference gets one that counts down from 16384", "add `preference NUMBER`");
}

/// Reports a track_group that is not defined.
template <class Object>
void check_track_group(const std::set<std::string_view> &groups, const Object &object, Diagnostics &diagnostics) {
  if (!object.track_group || groups.contains(*object.track_group)) return;
  const auto names = std::ranges::to<std::vector>(groups);
  diagnostics.add(FindingId::unknown_tracked_object, object.span,
                  base::format("there is no track_group `{}`", *object.track_group),
                  did_you_mean(*object.track_group, names));
}

void check_track_groups(const Config &config, Diagnostics &diagnostics) {
  std::set<std::string_view> groups;
  for (const auto &group : config.track_groups) groups.insert(group.name);
  for (const auto &address : config.static_addresses) check_track_group(groups, address, diagnostics);
  for (const auto &route : config.static_routes) check_track_group(groups, route, diagnostics);
  for (const auto &rule : config.static_rules) check_track_group(groups, rule, diagnostics);
}

void check_garp_groups(const Config &config, Diagnostics &diagnostics) {
  std::set<std::string_view> interfaces;
  for (const auto &group : config.garp_groups) {
    if (!group.garp_interval && !group.gna_interval)
      diagnostics.add(FindingId::garp_group, group.span, "a garp_group without an interval has no effect",
                      "add `garp_interval` or `gna_interval`");
    for (const auto &interface : group.interfaces)
      if (!interfaces.insert(interface.name).second)
        diagnostics.add(FindingId::garp_group, interface.span,
                        base::format("{} is in another garp_group already", interface.name));
  }
}

}  // namespace

void check_routes(const Config &config, Diagnostics &diagnostics) {
  for (const auto &instance : config.instances) {
    for (const auto &route : instance.virtual_routes) check_route(route, diagnostics);
    for (const auto &rule : instance.virtual_rules) check_rule(rule, diagnostics);
  }
  for (const auto &route : config.static_routes) check_route(route, diagnostics);
  for (const auto &rule : config.static_rules) check_rule(rule, diagnostics);
  check_track_groups(config, diagnostics);
  check_garp_groups(config, diagnostics);
}

}  // namespace sempervivum::parser
