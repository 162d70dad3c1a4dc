#include "vrrp/plan/planned_routing.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>

#include "base/format.hpp"
#include "base/text.hpp"

namespace sempervivum::vrrp {

namespace {

using netlink::Metric;
using Kind = netlink::IprouteNames::Kind;

/// One row per Kind.
constexpr std::array<std::string_view, base::routing_name_kinds> kind_names{
    "routing table", "routing protocol", "scope", "realm", "value of the DS field", "interface group", "IP protocol",
};

/// Converts the names in a line to numbers, and keeps the first error.
class RouteNameResolver {
 public:
  explicit RouteNameResolver(const netlink::IprouteNames &names) : names_{names} {}

  /// Returns `otherwise` if there is no text.
  std::uint32_t number(Kind kind, const std::optional<std::string> &text, std::uint32_t otherwise = 0) {
    if (!text) return otherwise;
    const auto found = names_.find(kind, *text);
    if (found) return *found;
    const auto name = base::format("{} {}", kind_names[std::to_underlying(kind)], *text);
    refuse(base::unknown_routing_name(name, names_.read_error(kind)));
    return otherwise;
  }

  /// Like number(), for a value of one byte.
  std::uint8_t octet(Kind kind, const std::optional<std::string> &text, std::uint8_t otherwise = 0) {
    const auto found = number(kind, text, otherwise);
    if (found > std::numeric_limits<std::uint8_t>::max())
      refuse(base::format("{} {} is greater than 255", kind_names[std::to_underlying(kind)], found));
    return static_cast<std::uint8_t>(found);
  }

  /// Parses "[SOURCE/]REALM" into the format of NextHop::realms.
  std::uint32_t realms(const std::optional<std::string> &text) {
    constexpr std::uint32_t largest = 0xffff;
    if (!text) return 0;
    const auto slash = text->find('/');
    const bool both = slash != std::string::npos;
    const auto source = both ? number(Kind::realm, text->substr(0, slash)) : 0;
    const auto destination = number(Kind::realm, both ? text->substr(slash + 1) : *text);
    if (source > largest || destination > largest) refuse("a realm is at most 65535");
    return source << 16 | destination;
  }

  /// Records why the line cannot be used. Only the first reason is kept.
  void refuse(std::string why) {
    if (problem_.empty()) problem_ = std::move(why);
  }

  /// Returns `planned`, or the recorded error.
  template <class Planned>
  std::expected<Planned, std::string> finish(const Planned &planned) const {
    if (problem_.empty()) return planned;
    return std::unexpected(base::format("{}: {}", describe(planned), problem_));
  }

 private:
  const netlink::IprouteNames &names_;
  /// "there is no routing table nonsense"
  std::string problem_;
};

netlink::Prefix to_prefix(const parser::Prefix &prefix) { return {prefix.address, prefix.effective_length()}; }

// Routes.

constexpr base::Duration min_route_rtt = std::chrono::milliseconds{200};
/// The kernel's units per millisecond.
constexpr std::uint32_t rtt_units = 8;
constexpr std::uint32_t rttvar_units = 4;
constexpr std::uint32_t rto_units = 1;

std::optional<base::Family> given_family(const parser::Route &line) {
  if (line.destination) return line.destination->address.family();
  if (line.family) return line.family;
  for (const auto &gateway : {line.via, line.src})
    if (gateway) return gateway->family();
  return line.from ? std::optional{line.from->address.family()} : std::nullopt;
}

netlink::Prefix destination(const parser::Route &line) {
  return line.destination ? to_prefix(*line.destination)
                          : netlink::every_address(given_family(line).value_or(base::Family::ipv4));
}

/// One row per parser::RouteType.
constexpr std::array route_types{
    netlink::RouteType::unicast,     netlink::RouteType::local,     netlink::RouteType::broadcast,
    netlink::RouteType::anycast,     netlink::RouteType::multicast, netlink::RouteType::throw_,
    netlink::RouteType::unreachable, netlink::RouteType::prohibit,  netlink::RouteType::blackhole,
    netlink::RouteType::nat,         netlink::RouteType::xresolve,
};

std::uint8_t default_route_scope(netlink::RouteType type) {
  using enum netlink::RouteType;
  if (type == local || type == nat) return RT_SCOPE_HOST;
  return type == broadcast || type == multicast || type == anycast ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE;
}

netlink::RouteInsert insertion(const parser::Route &line, netlink::RouteType type) {
  using Placing = parser::Route::Placing;
  if (line.placing == Placing::append) return netlink::RouteInsert::append;
  return line.placing == Placing::add ? netlink::RouteInsert::add : netlink::default_insert(type);
}

// Encapsulation.

/// Parses numbers between separators. Returns nothing if one is malformed or greater than `limit`.
std::optional<std::vector<std::uint32_t>> numbers_between(std::string_view text, char separator, int base,
                                                          std::uint32_t limit) {
  std::vector<std::uint32_t> numbers;
  for (;;) {
    const auto word = text.substr(0, text.find(separator));
    const auto number = base::parse_number<std::uint32_t>(word, base);
    if (!number || *number > limit) return std::nullopt;
    numbers.push_back(*number);
    if (word.size() == text.size()) return numbers;
    text.remove_prefix(word.size() + 1);
  }
}

netlink::Encap mpls(const parser::Encapsulation &given, RouteNameResolver &resolver) {
  constexpr std::uint32_t largest_label = (1U << 20) - 1;
  auto labels = numbers_between(given.label.value_or(""), '/', 10, largest_label);
  if (!labels) resolver.refuse("encap mpls needs labels up to 1048575, separated by /");
  return netlink::MplsEncap{labels.value_or(std::vector<std::uint32_t>{}), given.ttl.value_or(0)};
}

netlink::Encap ila(const parser::Encapsulation &given, RouteNameResolver &resolver) {
  const auto parts = numbers_between(given.label.value_or(""), ':', 16, 0xffff);
  if (!parts || parts->size() != 4) {
    resolver.refuse("encap ila needs a locator of four hexadecimal numbers");
    return {};
  }
  std::uint64_t locator = 0;
  for (const auto part : *parts) locator = locator << 16 | part;
  return netlink::IlaEncap{locator};
}

netlink::Encap encapsulation(const std::optional<parser::Encapsulation> &given, RouteNameResolver &resolver) {
  using Given = parser::Encapsulation::Kind;
  if (!given) return {};
  if (given->kind == Given::mpls) return mpls(*given, resolver);
  if (given->kind == Given::ila) return ila(*given, resolver);
  return netlink::IpEncap{.family = given->kind == Given::ip ? base::Family::ipv4 : base::Family::ipv6,
                          .id = given->id.value_or(0),
                          .destination = given->dst,
                          .source = given->src,
                          .tos = resolver.octet(Kind::dsfield, given->tos),
                          .ttl = given->ttl.value_or(0),
                          .flags = given->flags.value_or(0)};
}

// Hops.

void add_hop(const parser::NextHop &given, RouteNameResolver &resolver, PlannedRoute &planned) {
  planned.route.hops.push_back({.gateway = given.via,
                                .weight = given.weight.value_or(1),
                                .onlink = given.onlink,
                                .realms = resolver.realms(given.realms),
                                .encap = encapsulation(given.encap, resolver)});
  planned.interfaces.push_back(given.dev.value_or(""));
}

/// Returns the nexthop entries, or else the line's own hop. `or` adds a second one.
std::vector<parser::NextHop> hops_of(const parser::Route &line) {
  if (!line.nexthop.empty()) return line.nexthop;
  std::vector<parser::NextHop> hops;
  if (line.via || line.dev || line.encap)
    hops.push_back({line.via, line.dev, std::nullopt, line.onlink, line.encap, line.realms});
  if (line.or_via) hops.push_back({line.or_via, line.dev, std::nullopt, line.onlink, std::nullopt, std::nullopt});
  return hops;
}

// Metrics.

std::uint32_t in_units(const parser::TimeMetric &given, std::uint32_t units, base::Duration least) {
  const auto raw = [units](base::Duration time) {
    return static_cast<std::uint32_t>(std::chrono::duration_cast<std::chrono::milliseconds>(time).count()) * units;
  };
  return std::max(given.raw.value_or(raw(given.time)), raw(least));
}

void set_metrics(const parser::Route &line, netlink::Metrics &metrics) {
  const auto set = [&metrics](Metric metric, const auto &given) {
    if (given) metrics.set(metric, *given);
  };
  const auto set_lockable = [&metrics](Metric metric, const std::optional<parser::Metric> &given) {
    if (given) metrics.set(metric, given->value, given->lock);
  };
  const auto set_time = [&metrics](Metric metric, const auto &given, std::uint32_t units, base::Duration least) {
    if (given) metrics.set(metric, in_units(*given, units, least), given->lock);
  };
  set_lockable(Metric::mtu, line.mtu);
  set_lockable(Metric::advmss, line.advmss);
  set_lockable(Metric::reordering, line.reordering);
  set_lockable(Metric::cwnd, line.cwnd);
  set_lockable(Metric::ssthresh, line.ssthresh);
  set_time(Metric::rtt, line.rtt, rtt_units, min_route_rtt);
  set_time(Metric::rttvar, line.rttvar, rttvar_units, min_route_rtt);
  set_time(Metric::rto_min, line.rto_min, rto_units, {});
  set(Metric::hoplimit, line.hoplimit);
  set(Metric::window, line.window);
  set(Metric::initcwnd, line.initcwnd);
  set(Metric::initrwnd, line.initrwnd);
  set(Metric::quickack, line.quickack);
  set(Metric::fastopen_no_cookie, line.fastopen_no_cookie);
  if (line.congctl) metrics.set_congestion_control(line.congctl->value, line.congctl->lock);
}

void set_features(const parser::Route &line, RouteNameResolver &resolver, netlink::Metrics &metrics) {
  if (!line.features) return;
  if (*line.features != "ecn") return resolver.refuse("there is no feature " + *line.features);
  metrics.set(Metric::features, RTAX_FEATURE_ECN);
}

std::uint8_t router_preference(const std::optional<std::string> &text, RouteNameResolver &resolver) {
  if (!text || *text == "medium" || *text == "0") return netlink::medium_preference;
  if (*text == "low" || *text == "3") return netlink::low_preference;
  if (*text == "high" || *text == "1") return netlink::high_preference;
  resolver.refuse("there is no router preference " + *text);
  return netlink::medium_preference;
}

// Rules.

base::Family family_of(const parser::Rule &line) {
  for (const auto &prefix : {line.from, line.to})
    if (prefix) return prefix->address.family();
  return line.family.value_or(base::Family::ipv4);
}

/// One row per parser::RuleAction.
constexpr std::array rule_actions{
    netlink::RuleAction::lookup,   netlink::RuleAction::blackhole, netlink::RuleAction::unreachable,
    netlink::RuleAction::prohibit, netlink::RuleAction::go_to,     netlink::RuleAction::nop,
    netlink::RuleAction::lookup,
};

template <class T>
void set_range(const std::optional<parser::NumberRange> &given, std::optional<netlink::Range<T>> &range) {
  if (given) range = netlink::Range<T>{static_cast<T>(given->first), static_cast<T>(given->last)};
}

void set_conditions(const parser::Rule &line, RouteNameResolver &resolver, netlink::Rule &rule) {
  rule.inverted = line.inverted;
  if (line.from) rule.source = to_prefix(*line.from);
  if (line.to) rule.destination = to_prefix(*line.to);
  rule.tos = resolver.octet(Kind::dsfield, line.tos);
  rule.input = line.iif.value_or("");
  rule.output = line.oif.value_or("");
  if (line.fwmark)
    rule.mark = netlink::Mark{line.fwmark->mark, line.fwmark->mask.value_or(std::numeric_limits<std::uint32_t>::max())};
  rule.tunnel = line.tunnel_id.value_or(0);
  set_range(line.uidrange, rule.uids);
  rule.ip_protocol = resolver.octet(Kind::ip_protocol, line.ipproto);
  set_range(line.sport, rule.source_ports);
  set_range(line.dport, rule.destination_ports);
}

void set_action(const parser::Rule &line, RouteNameResolver &resolver, netlink::Rule &rule) {
  if (!line.action) return resolver.refuse("it has no action");
  rule.action = rule_actions[static_cast<std::size_t>(*line.action)];
  rule.l3mdev = *line.action == parser::RuleAction::l3mdev;
  if (*line.action == parser::RuleAction::table) rule.table = resolver.number(Kind::table, line.table);
  rule.realms = resolver.realms(line.realms);
  rule.suppress_prefix_length = line.suppress_prefixlength;
  if (line.suppress_ifgroup) rule.suppress_group = resolver.number(Kind::group, line.suppress_ifgroup);
  if (rule.action != netlink::RuleAction::go_to) return;
  rule.target = line.goto_preference.value_or(0);
  if (rule.target <= rule.priority)
    resolver.refuse(base::format("goto {} must be greater than the rule's preference", rule.target));
}

}  // namespace

std::expected<PlannedRoute, std::string> planned_route(const parser::Route &line, const netlink::IprouteNames &names) {
  RouteNameResolver resolver{names};
  PlannedRoute planned;
  auto &route = planned.route;
  planned.vrf = line.vrf.value_or("");
  route.destination = destination(line);
  if (line.from) route.source = to_prefix(*line.from);
  route.type = route_types[std::to_underlying(line.type)];
  planned.insert = insertion(line, route.type);
  route.table = resolver.number(Kind::table, line.table, RT_TABLE_MAIN);
  const auto protocol = resolver.octet(Kind::protocol, line.protocol, netlink::keepalived_protocol);
  route.protocol = line.no_track ? protocol : netlink::keepalived_protocol;
  route.scope = resolver.octet(Kind::scope, line.scope, default_route_scope(route.type));
  route.tos = resolver.octet(Kind::dsfield, line.tos);
  route.metric = line.metric.value_or(0);
  route.preferred_source = line.src;
  if (!route.is_reject_type())
    for (const auto &hop : hops_of(line)) add_hop(hop, resolver, planned);
  // As in keepalived 2.2.7, a route without an interface is not tracked. Scripts rely on that to change a gateway.
  planned.track = !line.no_track && !std::ranges::all_of(planned.interfaces, &std::string::empty);
  set_metrics(line, route.metrics);
  set_features(line, resolver, route.metrics);
  route.expires = line.expires.value_or(0);
  route.preference = router_preference(line.pref, resolver);
  route.ttl_propagate = line.ttl_propagate;
  return resolver.finish(planned);
}

std::expected<PlannedRule, std::string> planned_rule(const parser::Rule &line, const netlink::IprouteNames &names,
                                                     RulePreferences &preferences) {
  RouteNameResolver resolver{names};
  PlannedRule planned;
  auto &rule = planned.rule;
  planned.track = !line.no_track;
  rule.family = family_of(line);
  rule.priority = line.preference ? *line.preference : preferences.next(rule.family);
  const auto protocol = resolver.octet(Kind::protocol, line.protocol);
  rule.protocol = planned.track ? netlink::keepalived_protocol : protocol;
  set_conditions(line, resolver, rule);
  set_action(line, resolver, rule);
  return resolver.finish(planned);
}

}  // namespace sempervivum::vrrp
