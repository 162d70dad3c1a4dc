/// Routes as values, and the requests that add and remove them (RTM_NEWROUTE,
/// RTM_DELROUTE; rtnetlink(7), ip-route(8)).
#pragma once

#include <linux/netlink.h>
#include <linux/rtnetlink.h>

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "base/strong.hpp"
#include "base/vrrp_facts.hpp"
#include "netlink/address.hpp"
#include "netlink/batch.hpp"
#include "netlink/encap.hpp"
#include "netlink/message.hpp"

namespace sempervivum::netlink {

/// The preferences of an IPv6 route (RFC 4191). The kernel's header for them conflicts with <netinet/icmp6.h>.
inline constexpr std::uint8_t medium_preference = 0;
inline constexpr std::uint8_t high_preference = 1;
inline constexpr std::uint8_t low_preference = 3;

/// The parameters that a route sets for its connections (RTA_METRICS; the options of ip-route(8) from "mtu" to
/// "fastopen_no_cookie").
enum class Metric : std::uint8_t {
  mtu = RTAX_MTU,        // bytes
  window = RTAX_WINDOW,  // bytes
  rtt = RTAX_RTT,        // eighths of a millisecond
  rttvar = RTAX_RTTVAR,  // quarters of a millisecond
  ssthresh = RTAX_SSTHRESH,
  cwnd = RTAX_CWND,      // packets; without a lock the kernel ignores it
  advmss = RTAX_ADVMSS,  // bytes
  reordering = RTAX_REORDERING,
  hoplimit = RTAX_HOPLIMIT,                      // 1..255
  initcwnd = RTAX_INITCWND,                      // packets
  features = RTAX_FEATURES,                      // RTAX_FEATURE_ECN
  rto_min = RTAX_RTO_MIN,                        // milliseconds
  initrwnd = RTAX_INITRWND,                      // packets
  quickack = RTAX_QUICKACK,                      // 0 or 1
  fastopen_no_cookie = RTAX_FASTOPEN_NO_COOKIE,  // 0 or 1
};

class Metrics {
 public:
  /// A value of 0 means unset. The kernel does not adjust a locked value to what it learns about the path.
  void set(Metric metric, std::uint32_t value, bool locked = false);
  std::uint32_t get(Metric metric) const { return values_[std::to_underlying(metric)]; }
  bool is_locked(Metric metric) const { return (locks_ & lock_of(std::to_underlying(metric))) != 0; }

  /// `name` is "reno", "bbr" or the like. The kernel rejects an unknown one with EINVAL.
  void set_congestion_control(std::string name, bool locked = false);
  const std::string &congestion_control() const { return congestion_control_; }

  bool empty() const { return *this == Metrics{}; }
  bool operator==(const Metrics &) const = default;

  /// Adds RTA_METRICS to the open request, unless no metric is set.
  void put(Batch &batch) const;
  /// Parses the value of RTA_METRICS. Unknown metrics are skipped.
  static Parsed<Metrics> parse(Bytes value);

 private:
  static constexpr std::uint32_t lock_of(std::uint16_t number) { return std::uint32_t{1} << number; }
  Parsed<void> read_attribute(const Attribute &attribute);
  void lock(std::uint16_t number, bool locked);

  std::array<std::uint32_t, RTAX_MAX + 1> values_{};
  std::uint32_t locks_ = 0;
  std::string congestion_control_;
};

/// The names are those of ip-route(8).
enum class RouteType : std::uint8_t {
  unicast = RTN_UNICAST,
  local = RTN_LOCAL,
  broadcast = RTN_BROADCAST,
  anycast = RTN_ANYCAST,
  multicast = RTN_MULTICAST,
  blackhole = RTN_BLACKHOLE,
  unreachable = RTN_UNREACHABLE,
  prohibit = RTN_PROHIBIT,
  throw_ = RTN_THROW,
  nat = RTN_NAT,
  xresolve = RTN_XRESOLVE,
};

using base::keepalived_protocol;

struct NextHop {
  /// The gateway has the route's family; since Linux 5.2 an IPv4 route may have an IPv6 one. Without a gateway the
  /// destination is on the link.
  std::optional<base::IpAddress> gateway{};
  /// With 0 the kernel derives the link from the gateway.
  base::InterfaceIndex link{};
  /// 1..256; only matters in a multipath route.
  std::uint16_t weight = 1;
  /// The gateway is treated as on the link even if no prefix covers it.
  bool onlink = false;
  /// For tc-route(8): the source's realm in the upper 16 bits, the
  /// destination's in the lower. IPv4 only.
  std::uint32_t realms = 0;
  Encap encap{};

  bool operator==(const NextHop &) const = default;
};

/// The look-up key of a route. Several routes may share a key if their hops differ.
struct RouteKey {
  Prefix destination;
  /// Length 0 unless the route is for some sources only.
  Prefix source;
  std::uint32_t table = RT_TABLE_MAIN;
  std::uint8_t tos = 0;
  std::uint32_t metric = 0;

  auto operator<=>(const RouteKey &) const = default;
};

struct Route {
  Prefix destination;
  /// IPv6 only.
  std::optional<Prefix> source;
  RouteType type = RouteType::unicast;
  std::uint32_t table = RT_TABLE_MAIN;
  std::uint8_t protocol = keepalived_protocol;
  /// RT_SCOPE_*. IPv6 has only RT_SCOPE_UNIVERSE.
  std::uint8_t scope = RT_SCOPE_UNIVERSE;
  std::uint8_t tos = 0;
  /// The lowest metric wins. For IPv6 the kernel replaces 0 with 1024.
  std::uint32_t metric = 0;
  std::optional<base::IpAddress> preferred_source;
  /// Empty for blackhole, unreachable, prohibit and throw routes. Several hops share the traffic by weight.
  std::vector<NextHop> hops;
  Metrics metrics;
  /// The remaining lifetime in seconds, or 0 for infinite. IPv6 only.
  std::uint32_t expires = 0;
  /// IPv6 only.
  std::uint8_t preference = medium_preference;
  /// Whether the MPLS TTL is propagated to IP. If unset, the system's setting applies.
  std::optional<bool> ttl_propagate;

  base::Family family() const { return destination.address.family(); }
  RouteKey key() const;
  /// Whether it is a blackhole, unreachable, prohibit or throw route.
  bool is_reject_type() const;
  bool operator==(const Route &) const = default;
};

/// Whether both denote the same kernel route: they have the same key, the same type, and the same gateways and links in
/// any order. An unspecified link matches any. Metrics, weights and values that the kernel fills in may differ.
bool is_same_route(const Route &left, const Route &right);

/// What happens if a route with the same key exists.
enum class RouteInsert : std::uint16_t {
  add = NLM_F_CREATE | NLM_F_EXCL,       // EEXIST
  prepend = NLM_F_CREATE,                // IPv4: goes before it; IPv6: adds a hop; EEXIST if identical
  append = NLM_F_CREATE | NLM_F_APPEND,  // IPv4: goes after it; IPv6: adds a hop
  replace = NLM_F_CREATE | NLM_F_REPLACE,
};
/// Returns keepalived's default: prepend for unicast routes, otherwise add.
RouteInsert default_insert(RouteType type);

/// Parses RTM_NEWROUTE or RTM_DELROUTE. Other messages, non-IP families and cached clones give ParseError::wrong_type.
/// The hop through lo that IPv6 reports for blackhole and similar routes is dropped.
Parsed<Route> parse_route(const Message &message);

/// Fails with EEXIST; ENETUNREACH (gateway unreachable or no such link; for IPv6 EHOSTUNREACH or ENODEV); ENETDOWN;
/// EINVAL (for example, the preferred source is not a local address); or EOPNOTSUPP (unsupported encapsulation).
void add_route(Batch &batch, const Route &route, RouteInsert insert);

/// Removes the matching route regardless of its scope and metrics. Fails with ESRCH if there is none.
void remove_route(Batch &batch, const Route &route);

/// Requests the routes of `protocol` in both families and all tables. Before Linux 4.20, or without
/// NETLINK_GET_STRICT_CHK, the kernel sends the routes of all protocols.
void dump_routes(Batch &batch, std::uint8_t protocol);

/// Requests the route of a packet that this host sends, as `ip route get` does. With 0 for `link` any link may be used.
/// The request fails if the packet cannot be sent: there is no route, or an IPv4 `source` is not local.
void get_route(Batch &batch, const base::IpAddress &source, const base::IpAddress &destination,
               base::InterfaceIndex link);

}  // namespace sempervivum::netlink
