#include "netlink/route.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <cstring>
#include <span>
#include <utility>

namespace sempervivum::netlink {

namespace {

/// The kernel's metric for an IPv6 route that has none (IP6_RT_PRIO_USER).
constexpr std::uint32_t default_ipv6_metric = 1024;
/// The highest table number that fits into the header.
constexpr std::uint32_t last_table_octet = 255;
/// The unit of the remaining lifetime in the kernel's messages (USER_HZ).
constexpr std::uint32_t ticks_per_second = 100;

// RTA_VIA has the address family in host byte order, then the gateway.
Parsed<base::IpAddress> read_via(Bytes value) {
  const auto number = take<std::uint16_t>(value);
  if (!number) return std::unexpected(number.error());
  if (*number > 0xff) return std::unexpected(ParseError::bad_value);
  const auto family = family_of(static_cast<std::uint8_t>(*number));
  if (!family) return std::unexpected(ParseError::bad_value);
  return read_address(*family, value);
}

/// Parses one next hop, from the attributes of a route or of an RTA_MULTIPATH entry.
class HopReader {
 public:
  explicit HopReader(base::Family family) : family_{family} {}

  Parsed<void> take(const Attribute &attribute) {
    switch (attribute.type) {
      case RTA_GATEWAY: return assign(read_address(family_, attribute.value), hop.gateway);
      case RTA_VIA: return assign(read_via(attribute.value), hop.gateway);
      case RTA_FLOW: return read_into(attribute.value, hop.realms);
      case RTA_ENCAP: encap_ = attribute.value; return {};
      case RTA_ENCAP_TYPE: return read_into(attribute.value, encap_type_);
      default: return {};
    }
  }

  /// The encapsulation is parsed last, because its type and content come in any order.
  Parsed<NextHop> finish() {
    return assign(parse_encap(encap_type_, encap_), hop.encap).transform([this] { return hop; });
  }

  NextHop hop;

 private:
  base::Family family_;
  std::uint16_t encap_type_ = 0;
  Bytes encap_;
};

// An entry of RTA_MULTIPATH has its length, flags, weight minus one, link and attributes.
Parsed<NextHop> take_multipath_hop(base::Family family, Bytes &entries) {
  Bytes rest = entries;
  const auto header = take<rtnexthop>(rest);
  if (!header) return std::unexpected(header.error());
  if (header->rtnh_len < sizeof(rtnexthop)) return std::unexpected(ParseError::bad_length);
  if (header->rtnh_len > entries.size()) return std::unexpected(ParseError::truncated);
  auto hop = read_attributes(rest.first(header->rtnh_len - sizeof(rtnexthop)), HopReader{family});
  if (!hop) return hop;
  hop->link = base::InterfaceIndex{static_cast<std::uint32_t>(header->rtnh_ifindex)};
  hop->weight = static_cast<std::uint16_t>(header->rtnh_hops + 1);
  hop->onlink = (header->rtnh_flags & RTNH_F_ONLINK) != 0;
  entries = entries.subspan(std::min(aligned(header->rtnh_len), entries.size()));
  return hop;
}

Parsed<void> read_multipath(base::Family family, Bytes entries, std::vector<NextHop> &hops) {
  while (!entries.empty()) {
    const auto hop = take_multipath_hop(family, entries);
    if (!hop) return std::unexpected(hop.error());
    hops.push_back(*hop);
  }
  return {};
}

Parsed<void> read_lifetime(Bytes value, std::uint32_t &seconds) {
  const auto info = read<rta_cacheinfo>(value);
  if (!info) return std::unexpected(info.error());
  if (info->rta_expires > 0) seconds = static_cast<std::uint32_t>(info->rta_expires) / ticks_per_second;
  return {};
}

class RouteReader {
 public:
  /// `route` has the fields from the message header.
  RouteReader(const rtmsg &header, Route route)
      : family_{route.family()}, header_{header}, route_{std::move(route)}, hop_{family_} {}

  Parsed<void> take(const Attribute &attribute) {
    const auto &value = attribute.value;
    switch (attribute.type) {
      case RTA_DST: return assign(read_address(family_, value), route_.destination.address);
      case RTA_SRC: return read_prefix(family_, header_.rtm_src_len, value, route_.source);
      case RTA_OIF: return assign(read<std::uint32_t>(value), hop_.hop.link);
      case RTA_TABLE: return read_into(value, route_.table);
      case RTA_PRIORITY: return read_into(value, route_.metric);
      case RTA_PREFSRC: return assign(read_address(family_, value), route_.preferred_source);
      case RTA_METRICS: return assign(Metrics::parse(value), route_.metrics);
      case RTA_MULTIPATH: return read_multipath(family_, value, route_.hops);
      case RTA_CACHEINFO: return read_lifetime(value, route_.expires);
      case RTA_EXPIRES: return read_into(value, route_.expires);
      case RTA_PREF: return read_into(value, route_.preference);
      case RTA_TTL_PROPAGATE: return read_flag(value, route_.ttl_propagate);
      default: return hop_.take(attribute);
    }
  }

  Parsed<Route> finish() {
    auto hop = hop_.finish();
    if (!hop) return std::unexpected(hop.error());
    if (route_.is_reject_type()) route_.hops.clear();
    if (route_.is_reject_type() || !route_.hops.empty()) return route_;
    hop->onlink = (header_.rtm_flags & RTNH_F_ONLINK) != 0;
    if (*hop != NextHop{}) route_.hops.push_back(*hop);
    return route_;
  }

 private:
  base::Family family_;
  rtmsg header_;
  Route route_;
  HopReader hop_;
};

bool fits_octet(std::uint32_t table) { return table <= last_table_octet; }

bool has_one_hop(const Route &route) { return route.hops.size() == 1; }

rtmsg header_of(const Route &route) {
  rtmsg header{};
  header.rtm_family = static_cast<std::uint8_t>(base::socket_family(route.family()));
  header.rtm_dst_len = route.destination.length;
  header.rtm_src_len = route.source ? route.source->length : std::uint8_t{0};
  header.rtm_tos = route.tos;
  header.rtm_table = fits_octet(route.table) ? static_cast<std::uint8_t>(route.table) : std::uint8_t{RT_TABLE_UNSPEC};
  header.rtm_protocol = route.protocol;
  header.rtm_scope = route.scope;
  header.rtm_type = std::to_underlying(route.type);
  if (has_one_hop(route) && route.hops.front().onlink) header.rtm_flags = RTNH_F_ONLINK;
  return header;
}

void put_gateway(Batch &batch, base::Family family, const base::IpAddress &gateway) {
  if (gateway.family() == family) return batch.put(RTA_GATEWAY, gateway.bytes());
  const auto number = static_cast<std::uint16_t>(base::socket_family(gateway.family()));
  std::vector<std::byte> via(sizeof number);
  std::memcpy(via.data(), &number, sizeof number);
  via.append_range(gateway.bytes());
  batch.put(RTA_VIA, via);
}

void put_hop(Batch &batch, base::Family family, const NextHop &hop) {
  if (hop.gateway) put_gateway(batch, family, *hop.gateway);
  put_encap(batch, hop.encap);
}

void put_multipath(Batch &batch, const Route &route) {
  const auto nest = batch.nest_unmarked(RTA_MULTIPATH);
  for (const auto &hop : route.hops) {
    rtnexthop header{};
    header.rtnh_ifindex = static_cast<int>(hop.link.value());
    header.rtnh_hops = static_cast<std::uint8_t>(hop.weight - 1);
    if (hop.onlink) header.rtnh_flags = RTNH_F_ONLINK;
    const auto entry = batch.record(header);
    put_hop(batch, route.family(), hop);
    if (hop.realms != 0) batch.put(RTA_FLOW, hop.realms);
  }
}

/// Adds the attributes that identify a route.
void put_identity(Batch &batch, const Route &route) {
  if (!fits_octet(route.table)) batch.put(RTA_TABLE, route.table);
  batch.put(RTA_DST, route.destination.address.bytes());
  if (route.source) batch.put(RTA_SRC, route.source->address.bytes());
  if (route.preferred_source) batch.put(RTA_PREFSRC, route.preferred_source->bytes());
  if (has_one_hop(route)) put_hop(batch, route.family(), route.hops.front());
  if (has_one_hop(route) && route.hops.front().link.value() != 0) batch.put(RTA_OIF, route.hops.front().link.value());
  if (route.hops.size() > 1) put_multipath(batch, route);
  if (route.metric != 0) batch.put(RTA_PRIORITY, route.metric);
}

// An unspecified link matches any, because the kernel chooses it.
bool is_same_hop(const NextHop &left, const NextHop &right) {
  const bool unspecified = left.link.value() == 0 || right.link.value() == 0;
  return left.gateway == right.gateway && (unspecified || left.link == right.link);
}

bool has_all_hops(const std::vector<NextHop> &hops, const std::vector<NextHop> &wanted) {
  return std::ranges::all_of(wanted, [&hops](const NextHop &hop) {
    return std::ranges::any_of(hops, [&hop](const NextHop &other) { return is_same_hop(hop, other); });
  });
}

}  // namespace

bool Route::is_reject_type() const {
  return type == RouteType::blackhole || type == RouteType::unreachable || type == RouteType::prohibit ||
         type == RouteType::throw_;
}

RouteKey Route::key() const {
  RouteKey key{destination, source.value_or(every_address(family())), table, tos, metric};
  if (family() == base::Family::ipv6 && metric == 0) key.metric = default_ipv6_metric;
  return key;
}

bool is_same_route(const Route &left, const Route &right) {
  if (left.key() != right.key() || left.type != right.type) return false;
  return left.is_reject_type() || (has_all_hops(left.hops, right.hops) && has_all_hops(right.hops, left.hops));
}

RouteInsert default_insert(RouteType type) {
  return type == RouteType::unicast ? RouteInsert::prepend : RouteInsert::add;
}

Parsed<Route> parse_route(const Message &message) {
  if (message.type != RTM_NEWROUTE && message.type != RTM_DELROUTE) return std::unexpected(ParseError::wrong_type);
  Bytes rest = message.payload;
  const auto header = take<rtmsg>(rest);
  if (!header) return std::unexpected(header.error());
  const auto family = family_of(header->rtm_family);
  if (!family || (header->rtm_flags & RTM_F_CLONED) != 0) return std::unexpected(ParseError::wrong_type);
  if (std::max(header->rtm_dst_len, header->rtm_src_len) > base::full_prefix(*family))
    return std::unexpected(ParseError::bad_value);
  Route route;
  route.destination = {base::IpAddress::any(*family), header->rtm_dst_len};
  route.type = RouteType{header->rtm_type};
  route.table = header->rtm_table;
  route.protocol = header->rtm_protocol;
  route.scope = header->rtm_scope;
  route.tos = header->rtm_tos;
  return read_attributes(rest, RouteReader{*header, std::move(route)});
}

void add_route(Batch &batch, const Route &route, RouteInsert insert) {
  batch.begin(RTM_NEWROUTE, std::to_underlying(insert), header_of(route));
  put_identity(batch, route);
  if (has_one_hop(route) && route.hops.front().realms != 0) batch.put(RTA_FLOW, route.hops.front().realms);
  if (route.expires != 0) batch.put(RTA_EXPIRES, route.expires);
  if (route.ttl_propagate) batch.put(RTA_TTL_PROPAGATE, static_cast<std::uint8_t>(*route.ttl_propagate));
  route.metrics.put(batch);
  if (route.preference != 0) batch.put(RTA_PREF, route.preference);
}

// The metrics are omitted, because the kernel clamps some of them and would then find no match.
void remove_route(Batch &batch, const Route &route) {
  auto header = header_of(route);
  header.rtm_scope = RT_SCOPE_NOWHERE;  // any
  batch.begin(RTM_DELROUTE, 0, header);
  put_identity(batch, route);
}

void dump_routes(Batch &batch, std::uint8_t protocol) {
  rtmsg header{};
  header.rtm_protocol = protocol;
  batch.begin(RTM_GETROUTE, NLM_F_DUMP, header);
}

void get_route(Batch &batch, const base::IpAddress &source, const base::IpAddress &destination,
               base::InterfaceIndex link) {
  rtmsg header{};
  header.rtm_family = static_cast<std::uint8_t>(base::socket_family(destination.family()));
  header.rtm_dst_len = header.rtm_src_len = base::full_prefix(destination.family());
  batch.begin(RTM_GETROUTE, 0, header);
  batch.put(RTA_SRC, source.bytes());
  batch.put(RTA_DST, destination.bytes());
  if (link != base::InterfaceIndex{}) batch.put(RTA_OIF, link.value());
}

void Metrics::lock(std::uint16_t number, bool locked) {
  locks_ = locked ? locks_ | lock_of(number) : locks_ & ~lock_of(number);
}

void Metrics::set(Metric metric, std::uint32_t value, bool locked) {
  values_[std::to_underlying(metric)] = value;
  lock(std::to_underlying(metric), locked);
}

void Metrics::set_congestion_control(std::string name, bool locked) {
  congestion_control_ = std::move(name);
  lock(RTAX_CC_ALGO, locked);
}

void Metrics::put(Batch &batch) const {
  if (empty()) return;
  const auto nest = batch.nest_unmarked(RTA_METRICS);
  if (!congestion_control_.empty()) batch.put(RTAX_CC_ALGO, std::as_bytes(std::span{congestion_control_}));
  for (std::size_t number = 0; number < values_.size(); ++number)
    if (values_[number] != 0) batch.put(static_cast<std::uint16_t>(number), values_[number]);
  if (locks_ != 0) batch.put(RTAX_LOCK, locks_);
}

Parsed<void> Metrics::read_attribute(const Attribute &attribute) {
  switch (attribute.type) {
    case RTAX_LOCK: return read_into(attribute.value, locks_);
    case RTAX_CC_ALGO: congestion_control_ = read_text(attribute.value); return {};
    default: break;
  }
  if (attribute.type >= values_.size()) return {};
  return read_into(attribute.value, values_[attribute.type]);
}

Parsed<Metrics> Metrics::parse(Bytes value) {
  return read_attributes(
      value, Metrics{}, [](const Attribute &attribute, Metrics &metrics) { return metrics.read_attribute(attribute); });
}

}  // namespace sempervivum::netlink
