// virtual_routes and static_routes: the tokens of a line.
#include "parser/schema/route.hpp"

#include "base/text.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

using R = Route;
using E = Encapsulation;
using N = NextHop;

constexpr auto ttl_propagation = std::to_array<Choice>({{"enabled", 1}, {"disabled", 0}});

// Values with a special syntax.

/// default, any, all, default6, or a prefix.
bool read_destination(void *object, Arguments &arguments, ReadContext &reading) {
  auto &route = *static_cast<R *>(object);
  const auto *word = arguments.peek();
  if (!word) return require(arguments, reading) != nullptr;
  const bool any = word->text == "default" || word->text == "any" || word->text == "all";
  if (!any && word->text != "default6") return read_value(arguments, reading, route.destination);
  arguments.take();
  route.is_default = true;
  if (any) return true;
  route.family = base::Family::ipv6;
  reading.report_finding(FindingId::discouraged, word->span, "`default6` is a deprecated keyword",
                         "use `inet6 default`");
  return true;
}

bool write_destination(const void *object, const Keyword &keyword, std::string &out) {
  const auto &route = *static_cast<const R *>(object);
  if (route.is_default) out += "default";
  return route.is_default || write_value(route.destination, keyword.takes, out);
}
constexpr Binding destination{&read_destination, &write_destination};
/// A destination without `to`. The dump writes it through the `to` row.
constexpr Binding bare_destination{&read_destination, &write_nothing};

/// Reads the argument of `via`: an address without a prefix length, optionally after inet or inet6.
template <auto... Path>
bool read_gateway(void *object, Arguments &arguments, ReadContext &reading) {
  const auto *word = arguments.peek();
  const bool has_family = word && (word->text == "inet" || word->text == "inet6");
  if (has_family) arguments.take();
  const auto *address = arguments.peek();
  if (!member<Path...>.read(object, arguments, reading)) return false;
  const bool ipv6 = member_of<Path...>(object)->family() == base::Family::ipv6;
  return !has_family || ipv6 == (word->text == "inet6") || report_bad_value(*address, reading);
}
template <auto... Path>
constexpr Binding gateway{&read_gateway<Path...>, member<Path...>.write};

bool take_lock(Arguments &arguments) {
  const auto *word = arguments.peek();
  const bool lock = word && word->text == "lock";
  if (lock) arguments.take();
  return lock;
}

template <auto Member>
bool read_metric(void *object, Arguments &arguments, ReadContext &reading) {
  typename detail::TypeOf<Member>::value_type metric{};
  metric.lock = take_lock(arguments);
  if (!read_value(arguments, reading, metric.value)) return false;
  member_of<Member>(object) = std::move(metric);
  return true;
}
template <auto Member>
bool write_metric(const void *object, const Keyword &keyword, std::string &out) {
  const auto &metric = member_of<Member>(object);
  if (metric && metric->lock) out += "lock ";
  return metric && write_value(metric->value, keyword.takes, out);
}
template <auto Member>
constexpr Binding metric{&read_metric<Member>, &write_metric<Member>};

/// "200ms", "2s", "2sec", "2secs", or a raw number.
std::optional<TimeMetric> parse_time(std::string_view text) {
  const auto digits = std::min(text.find_first_not_of("0123456789."), text.size());
  const auto unit = text.substr(digits);
  const auto number = read_decimal(text.substr(0, digits), 3);
  if (number.quality == Number::Quality::none || number.quality == Number::Quality::trailing_text) return std::nullopt;
  if (number.value / 1000 > uint32_limit) return std::nullopt;
  const auto is_unit = [unit](std::string_view name) { return base::equal_ignoring_case(unit, name); };
  TimeMetric time;
  if (unit.empty())
    time.raw = static_cast<std::uint32_t>(number.value / 1000);
  else if (is_unit("s") || is_unit("sec") || is_unit("secs"))
    time.time = std::chrono::milliseconds{number.value};
  else if (is_unit("ms") || is_unit("msec") || is_unit("msecs"))
    time.time = std::chrono::microseconds{number.value};
  else
    return std::nullopt;
  return time;
}

template <auto Member>
bool read_time(void *object, Arguments &arguments, ReadContext &reading) {
  const bool lock = take_lock(arguments);
  const auto *word = require(arguments, reading);
  if (!word) return false;
  auto time = parse_time(word->text);
  if (!time) return report_bad_value(*word, reading);
  const auto whole = std::chrono::duration_cast<std::chrono::milliseconds>(time->time).count();
  if (time->raw.value_or(0) + whole > reading.keyword->takes.max) return report_bad_value(*word, reading);
  const bool in_seconds = !time->raw && word->text.find_first_of("mM") == std::string_view::npos;
  if (!in_seconds && word->text.contains('.'))
    reading.report_finding(FindingId::too_many_places, word->span,
                           base::format("the fraction of `{}` is dropped", word->text));
  time->lock = lock;
  member_of<Member>(object) = *time;
  return true;
}
template <auto Member>
bool write_time(const void *object, const Keyword &, std::string &out) {
  const auto &time = member_of<Member>(object);
  if (!time) return false;
  if (time->lock) out += "lock ";
  const auto micro = std::chrono::duration_cast<std::chrono::microseconds>(time->time).count();
  out += time->raw ? std::to_string(*time->raw) : write_decimal(micro, 3) + "ms";
  return true;
}
template <auto Member>
constexpr Binding time_metric{&read_time<Member>, &write_time<Member>};

/// The only feature is ecn. An invalid feature is reported, but the route is kept.
constexpr Binding features{[](void *object, Arguments &arguments, ReadContext &reading) {
                             const auto *word = require(arguments, reading);
                             if (!word) return false;
                             if (word->text == "ecn")
                               static_cast<R *>(object)->features = std::string{word->text};
                             else
                               report_bad_value(*word, reading);
                             return true;
                           },
                           member<&R::features>.write};

/// An invalid value is reported, but the route is kept.
constexpr Binding propagation{[](void *object, Arguments &arguments, ReadContext &reading) {
                                const bool has_value = !arguments.empty();
                                return member<&R::ttl_propagate>.read(object, arguments, reading) || has_value;
                              },
                              member<&R::ttl_propagate>.write};

// Encapsulation.

constexpr auto encap_kinds = std::to_array<Choice>(
    {{"ip", int(E::Kind::ip)}, {"ip6", int(E::Kind::ip6)}, {"mpls", int(E::Kind::mpls)}, {"ila", int(E::Kind::ila)}});

constexpr Keyword encap_tos_row =
    value("tos", word("DSFIELD"), member<&E::tos>, "Type of service of the outer header.");
constexpr Keyword encap_ttl_row = value("ttl", integer(0, 255, "TTL"), member<&E::ttl>, "TTL of the outer header.");
constexpr auto encap_rows = std::to_array<Keyword>({
    positional(value("TYPE", choice(encap_kinds), member<&E::kind>, "The kind of encapsulation.")),
    value("id", special("ID"), uint64_value<&E::id>, "Tunnel ID (ip, ip6)."),
    value("dst", address(), member<&E::dst>, "Outer destination (ip, ip6)."),
    value("src", address(), member<&E::src>, "Outer source (ip, ip6)."),
    encap_tos_row,
    alias("tc", encap_tos_row),
    encap_ttl_row,
    alias("hoplimit", encap_ttl_row),
    value("flags", c_integer(0, 65535), member<&E::flags>, "Tunnel flags (ip, ip6)."),
    fallback(
        value("LABEL", word("LABEL[/LABEL...]|LOCATOR"), member<&E::label>, "The labels (mpls) or the locator (ila).")),
});

/// "100/200": labels of 20 bits.
bool is_label_stack(std::string_view text) {
  constexpr std::int64_t largest_label = (1 << 20) - 1;
  for (;;) {
    const auto slash = std::min(text.find('/'), text.size());
    const auto label = read_integer(text.substr(0, slash));
    if (label.quality != Number::Quality::good || label.value < 0 || label.value > largest_label) return false;
    if (slash == text.size()) return true;
    text.remove_prefix(slash + 1);
  }
}

/// "1:2:3:4": four groups of 16 bits.
bool is_locator(std::string_view text) {
  std::string as_address{text};
  return std::ranges::count(text, ':') == 3 && base::IpAddress::parse(as_address + "::").has_value();
}

std::string_view encap_lacks(const void *object) {
  const auto &encap = *static_cast<const E *>(object);
  switch (encap.kind) {
    case E::Kind::mpls:
      return encap.label && is_label_stack(*encap.label) ? std::string_view{} : "labels such as 100/200";
    case E::Kind::ila:
      return encap.label && is_locator(*encap.label) ? std::string_view{} : "a locator such as 2001:db8:0:1";
    case E::Kind::ip:
    case E::Kind::ip6: break;
  }
  const auto family = encap.kind == E::Kind::ip ? base::Family::ipv4 : base::Family::ipv6;
  for (const auto &address : {encap.dst, encap.src})
    if (address && address->family() != family) return "addresses of the family of its type";
  return encap.id || encap.dst ? std::string_view{} : "id or dst";
}

constexpr KeywordTable encap_line{
    .path = "virtual_routes/encap (line)", .rows = encap_rows, .title = "encap", .strict = true, .lacks = &encap_lacks};

constexpr auto nexthop_rows = std::to_array<Keyword>({
    value("via", exact(address("[inet|inet6] ADDRESS")), gateway<&N::via>, "The gateway."),
    value("dev", interface_name(), member<&N::dev>, "The interface."),
    value("weight", integer(1, 256), member<&N::weight>, "Share of the traffic."),
    flag("onlink", member<&N::onlink>, "Treats the gateway as on-link even if no prefix of the interface matches it."),
    missing_not_fatal(options("encap", object<&N::encap>, encap_line, "Encapsulates packets.")),
    value("realms", word("[SOURCE/]REALM"), member<&N::realms>, "Realms of the next hop."),
});
constexpr KeywordTable nexthop_line{
    .path = "virtual_routes/nexthop (line)", .rows = nexthop_rows, .title = "nexthop", .strict = true};

// Routes.

constexpr Keyword lockable(std::string_view name, Binding fills, std::string_view help) {
  return value(name, integer(0, uint32_limit, "[lock] NUMBER"), fills, help);
}
/// `units` is the number of kernel units per millisecond. The limit is two minutes in these units.
constexpr Keyword timed(std::string_view name, std::int64_t units, Binding fills, std::string_view help) {
  return value(name, {Argument::Kind::special, "[lock] TIME[s|ms]", 0, 120'000 * units}, fills, help);
}

constexpr Keyword via_row = value("via", exact(address("[inet|inet6] ADDRESS")), gateway<&R::via>, "The gateway.");
constexpr Keyword tos_row =
    text("tos", "DSFIELD", member<&R::tos>, "Type of service, a number or a name of rt_dsfield.");
constexpr Keyword metric_row = number("metric", uint32_limit, member<&R::metric>, "Metric of the route.");
constexpr Keyword dev_row = decides_check(
    value("dev", interface_name(), member<&R::dev>, "The interface; its state is tracked unless no_track is given."));
constexpr Keyword broadcast_row =
    mark<&R::type, RouteType::broadcast>("broadcast", "Route type: the destinations are broadcast addresses.");

constexpr auto route_rows = std::to_array<Keyword>({
    mark<&R::type, RouteType::unicast>("unicast", "Route type: an ordinary route, the default."),
    mark<&R::type, RouteType::local>("local", "Route type: the destinations are local addresses."),
    broadcast_row,
    alias("brd", broadcast_row),
    mark<&R::type, RouteType::anycast>("anycast", "Route type: the destinations are anycast addresses of this host."),
    mark<&R::type, RouteType::multicast>("multicast", "Route type: for multicast routing."),
    mark<&R::type, RouteType::throw_>("throw", "Route type: lookup in this table ends."),
    mark<&R::type, RouteType::unreachable>("unreachable", "Route type: packets are dropped, host unreachable is sent."),
    mark<&R::type, RouteType::prohibit>("prohibit", "Route type: packets are dropped, prohibited is sent."),
    mark<&R::type, RouteType::blackhole>("blackhole", "Route type: packets are dropped silently."),
    mark<&R::type, RouteType::nat>("nat", "Route type: not supported by the kernel any more."),
    mark<&R::type, RouteType::xresolve>("xresolve", "Route type: not supported by the kernel."),
    value("to", prefix("ADDRESS[/LENGTH]|default"), destination, "The destination."),
    mark<&R::family, base::Family::ipv4>("inet", "An IPv4 route."),
    mark<&R::family, base::Family::ipv6>("inet6", "An IPv6 route."),
    value("src", exact(address()), member<&R::src>, "Preferred source address."),
    value("from", prefix(), member<&R::from>, "Source prefix of the packets. IPv6 only."),
    via_row,
    deprecated_alias("gw", via_row),
    deprecated(
        value("or", exact(address("[inet|inet6] ADDRESS")), gateway<&R::or_via>, "A second gateway; use nexthop."),
        "write each of the two gateways as `nexthop via ADDRESS`, at the end of the line"),
    deprecated(value("as", word("[to] ADDRESS"), member<&R::as>, "Accepted and ignored."),
               "remove it and its address: it has no effect and no successor"),
    tos_row,
    alias("dsfield", tos_row),
    text("table", "TABLE", member<&R::table>, "Routing table, a number or a name of rt_tables; main by default."),
    text("protocol", "PROTOCOL", member<&R::protocol>, "Routing protocol; keepalived's own unless no_track is given."),
    text("scope", "SCOPE", member<&R::scope>, "Scope of the destinations, a number or a name of rt_scopes."),
    metric_row,
    alias("priority", metric_row),
    alias("preference", metric_row),
    dev_row,
    alias("oif", dev_row),
    flag("onlink", member<&R::onlink>, "Treats the gateway as on-link even if no prefix of the interface matches it."),
    missing_not_fatal(options("encap", object<&R::encap>, encap_line, "Encapsulates packets.")),
    number("expires", uint32_limit, member<&R::expires>, "Lifetime in seconds. IPv6 only."),
    lockable("mtu", metric<&R::mtu>, "MTU along the path."),
    number("hoplimit", 255, member<&R::hoplimit>, "Hop limit of packets."),
    lockable("advmss", metric<&R::advmss>, "Maximal segment size advertised to TCP peers."),
    timed("rtt", 8, time_metric<&R::rtt>, "Initial round-trip time."),
    timed("rttvar", 4, time_metric<&R::rttvar>, "Initial variance of the round-trip time."),
    timed("rto_min", 1, time_metric<&R::rto_min>, "Minimal TCP retransmission timeout."),
    lockable("reordering", metric<&R::reordering>, "Maximal reordering on the path."),
    number("window", uint32_limit, member<&R::window>, "Maximal window advertised to TCP peers."),
    lockable("cwnd", metric<&R::cwnd>, "Clamp of the congestion window."),
    lockable("ssthresh", metric<&R::ssthresh>, "Initial slow start threshold."),
    text("realms", "[SOURCE/]REALM", member<&R::realms>, "Realms of the route. IPv4 only."),
    number("initcwnd", uint32_limit, member<&R::initcwnd>, "Initial congestion window."),
    number("initrwnd", uint32_limit, member<&R::initrwnd>, "Initial receive window."),
    text("features", "ecn", features, "Features of the route."),
    number("quickack", 1, member<&R::quickack>, "Quick acknowledgements on (1) or off (0)."),
    value("congctl", word("[lock] NAME"), metric<&R::congctl>, "TCP congestion control algorithm."),
    text("pref", "low|medium|high|NUMBER", member<&R::pref>, "Router preference. IPv6 only."),
    value("ttl-propagate", choice(ttl_propagation), propagation, "Whether the TTL is copied to an MPLS header."),
    number("fastopen_no_cookie", 1, member<&R::fastopen_no_cookie>,
           "TCP fast open without a cookie, on (1) or off (0)."),
    mark<&R::placing, R::Placing::add>("add", "Adds the route only if it does not exist yet."),
    mark<&R::placing, R::Placing::prepend>("prepend",
                                           "Inserts the route before others with the same metric (the default)."),
    mark<&R::placing, R::Placing::append>("append", "Inserts the route after others with the same metric."),
    value("vrf", interface_name(), member<&R::vrf>, "The VRF whose table is used."),
    flag("no_track", member<&R::no_track>,
         "Does not restore it if it is deleted, and does not track its interface. Implied without dev."),
    must_be_last(options("nexthop", object<&R::nexthop>, nexthop_line,
                         "One of several next hops. They must come last on the line.")),
    fallback(value("ADDRESS[/LENGTH]", prefix("ADDRESS[/LENGTH]|default"), bare_destination, "The destination.")),
});

constexpr auto static_route_rows = route_rows + std::array{track_group_row(member<&R::track_group>)};

std::string_view route_lacks(const void *object) {
  const auto &route = *static_cast<const R *>(object);
  return route.destination || route.is_default ? std::string_view{} : "a destination";
}

}  // namespace

constexpr KeywordTable route_line{
    .path = "virtual_routes/ (line)", .rows = route_rows, .title = "a route", .strict = true, .lacks = &route_lacks};
constexpr KeywordTable static_route_line{.path = "static_routes/ (line)",
                                         .rows = static_route_rows,
                                         .title = "a static route",
                                         .strict = true,
                                         .lacks = &route_lacks};

}  // namespace sempervivum::parser
