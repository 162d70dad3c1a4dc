// KEEPALIVED-MIB: virtual routes with their next hops, and virtual rules.
#include "daemon/snmp/vrrp_view.hpp"

namespace sempervivum::daemon {
namespace {

using enum SnmpType;
using netlink::Metric;
using netlink::PortRange;
using netlink::Prefix;
using netlink::UidRange;

// Routes.

struct RouteRow {
  const vrrp::PlannedRoute &planned;
  const InstanceRow &instance;

  const netlink::Route &route() const { return planned.route; }
  bool is_multipath() const { return route().hops.size() > 1; }
  /// Returns the next hop, or null unless the route has exactly one.
  const netlink::NextHop *hop() const { return route().hops.size() == 1 ? &route().hops.front() : nullptr; }
  std::string interface() const {
    return hop() == nullptr || planned.interfaces.empty() ? std::string{} : planned.interfaces.front();
  }
};

/// unicast(1), ecmp(2), blackhole(3), anycast(4), multicast(5), broadcast(6), unreachable(7),
/// prohibit(8), throw(9), nat(10), xresolve(11)
Cell route_type(const RouteRow &row) {
  switch (row.route().type) {
    case netlink::RouteType::unicast: return row.is_multipath() ? 2 : 1;
    case netlink::RouteType::local: return 1;
    case netlink::RouteType::blackhole: return 3;
    case netlink::RouteType::anycast: return 4;
    case netlink::RouteType::multicast: return 5;
    case netlink::RouteType::broadcast: return 6;
    case netlink::RouteType::unreachable: return 7;
    case netlink::RouteType::prohibit: return 8;
    case netlink::RouteType::throw_: return 9;
    case netlink::RouteType::nat: return 10;
    case netlink::RouteType::xresolve: break;
  }
  return 11;
}

Cell gateway(const RouteRow &row) { return row.hop() == nullptr ? Cell{} : cell(row.hop()->gateway); }

Cell interface_index(const RouteRow &row) {
  const auto *link = row.instance.link(row.interface());
  return link == nullptr ? Cell{} : if_any(link->index);
}

template <Metric Which>
Cell metric(const RouteRow &row) {
  return if_any(row.route().metrics.get(Which));
}

/// The lock is shown only if the metric is set.
template <Metric Which>
Cell metric_lock(const RouteRow &row) {
  const auto &metrics = row.route().metrics;
  return only_if(metrics.get(Which) != 0, metrics.is_locked(Which));
}

/// The kernel counts these in eighths (rtt) and quarters (rttvar) of a millisecond.
template <Metric Which, unsigned Parts>
Cell metric_ms(const RouteRow &row) {
  return if_any(row.route().metrics.get(Which) / Parts);
}

constexpr auto route_columns = std::to_array<Column<RouteRow>>({
    {2, integer, [](const auto &row) { return row.route().family(); }},
    {3, octets, [](const auto &row) { return row.route().destination.address; }},
    {4, gauge, [](const auto &row) { return row.route().destination.length; }},
    {5, octets, gateway},
    {7, octets, [](const auto &row) { return row.route().preferred_source; }},
    {8, gauge, [](const auto &row) { return row.route().metric; }},
    {9, integer, [](const auto &row) { return scope_number(row.route().scope); }},
    {10, integer, route_type},
    {11, integer, interface_index},
    {12, octets, [](const auto &row) { return if_any(row.interface()); }},
    {13, gauge, [](const auto &row) { return row.route().table; }},
    {14, integer, [](const auto &row) { return row.instance.is_master(); }},
    {15, octets, [](const auto &row) { return part(row.route().source, &Prefix::address); }},
    {16, gauge, [](const auto &row) { return part(row.route().source, &Prefix::length); }},
    {17, gauge, [](const auto &row) { return if_any(row.route().tos); }},
    {18, integer, [](const auto &row) { return row.route().protocol + 1; }},
    {19, integer, [](const auto &row) { return (row.route().metrics.get(Metric::features) & RTAX_FEATURE_ECN) != 0; }},
    {20, integer, [](const auto &row) { return row.route().metrics.get(Metric::quickack) != 0; }},
    {21, integer, [](const auto &row) { return if_any(row.route().expires); }},
    {22, gauge, metric<Metric::mtu>},
    {23, integer, metric_lock<Metric::mtu>},
    {24, gauge, metric<Metric::hoplimit>},
    {25, gauge, metric<Metric::advmss>},
    {26, integer, metric_lock<Metric::advmss>},
    {27, gauge, metric_ms<Metric::rtt, 8>},
    {28, integer, metric_lock<Metric::rtt>},
    {29, gauge, metric_ms<Metric::rttvar, 4>},
    {30, integer, metric_lock<Metric::rttvar>},
    {31, gauge, metric<Metric::reordering>},
    {32, integer, metric_lock<Metric::reordering>},
    {33, gauge, metric<Metric::window>},
    {34, gauge, metric<Metric::cwnd>},
    {35, integer, metric_lock<Metric::cwnd>},
    {36, gauge, metric<Metric::ssthresh>},
    {37, integer, metric_lock<Metric::ssthresh>},
    {38, gauge, metric<Metric::rto_min>},
    {39, integer, metric_lock<Metric::rto_min>},
    {40, gauge, metric<Metric::initcwnd>},
    {41, gauge, metric<Metric::initrwnd>},
    {42, octets, [](const auto &row) { return if_any(row.route().metrics.congestion_control()); }},
});

void fill_routes(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  for_each_instance(view, [&](const InstanceRow &instance, std::uint32_t instance_index) {
    std::uint32_t number = 0;
    for (const auto &route : instance.plan.routes)
      put_row(rows, root, route_columns, {instance_index, ++number}, RouteRow{route, instance});
  });
}

// The next hops of multipath routes.

struct HopRow {
  const netlink::NextHop &hop;
  base::Family family;
  const std::string &interface;
  const vrrp::LinkStatus *link;
};

constexpr auto hop_columns = std::to_array<Column<HopRow>>({
    {2, integer, [](const auto &row) { return row.hop.gateway ? row.hop.gateway->family() : row.family; }},
    {3, octets, [](const auto &row) { return row.hop.gateway; }},
    {4, integer, [](const auto &row) { return row.link == nullptr ? Cell{} : if_any(row.link->index); }},
    {5, octets, [](const auto &row) { return if_any(row.interface); }},
    {6, gauge, [](const auto &row) { return if_any(row.hop.weight > 1 ? row.hop.weight : 0); }},
    {7, integer, [](const auto &row) { return row.hop.onlink; }},
});

void put_hops(SnmpRows &rows, const Oid &root, const Oid &index, const RouteRow &row) {
  static const std::string none;
  const auto &interfaces = row.planned.interfaces;
  for (std::uint32_t at = 0; at < row.route().hops.size(); ++at) {
    const auto &interface = at < interfaces.size() ? interfaces[at] : none;
    put_row(rows, root, hop_columns, index + Oid{at + 1},
            HopRow{row.route().hops[at], row.route().family(), interface, row.instance.link(interface)});
  }
}

void fill_hops(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  for_each_instance(view, [&](const InstanceRow &instance, std::uint32_t instance_index) {
    std::uint32_t number = 0;
    for (const auto &route : instance.plan.routes) {
      const RouteRow row{route, instance};
      ++number;
      if (row.is_multipath()) put_hops(rows, root, {instance_index, number}, row);
    }
  });
}

// Rules.

struct RuleRow {
  const netlink::Rule &rule;
  bool installed;

  /// The first columns of KEEPALIVED-MIB hold only one address: the source, or else the destination.
  const std::optional<Prefix> &address() const { return rule.source ? rule.source : rule.destination; }
  bool looks_up() const { return rule.action == netlink::RuleAction::lookup; }
};

Cell family_of(const std::optional<Prefix> &prefix) { return prefix ? cell(prefix->address.family()) : Cell{}; }

Cell table(const RuleRow &row) { return only_if(row.looks_up() && !row.rule.l3mdev, row.rule.table); }

/// table(1), goto(2), nop(3), blackhole(6), unreachable(7), prohibit(8): the kernel's own numbers.
Cell action(const RuleRow &row) { return static_cast<std::int64_t>(row.rule.action); }

constexpr auto rule_columns = std::to_array<Column<RuleRow>>({
    {2, octets, [](const auto &row) { return only_if(row.address().has_value(), row.rule.source ? "from" : "to"); }},
    {3, integer, [](const auto &row) { return row.rule.family; }},
    {4, octets, [](const auto &row) { return part(row.address(), &Prefix::address); }},
    {5, gauge, [](const auto &row) { return part(row.address(), &Prefix::length); }},
    {6, gauge, table},
    {7, integer, [](const auto &row) { return row.installed; }},
    {8, integer, [](const auto &row) { return row.rule.inverted; }},
    {9, integer, [](const auto &row) { return family_of(row.rule.destination); }},
    {10, octets, [](const auto &row) { return part(row.rule.destination, &Prefix::address); }},
    {11, gauge, [](const auto &row) { return part(row.rule.destination, &Prefix::length); }},
    {12, integer, [](const auto &row) { return family_of(row.rule.source); }},
    {13, octets, [](const auto &row) { return part(row.rule.source, &Prefix::address); }},
    {14, gauge, [](const auto &row) { return part(row.rule.source, &Prefix::length); }},
    {15, gauge, [](const auto &row) { return row.rule.tos; }},
    {16, gauge, [](const auto &row) { return part(row.rule.mark, &netlink::Mark::value); }},
    {17, gauge, [](const auto &row) { return part(row.rule.mark, &netlink::Mark::mask); }},
    {18, integer, [](const auto &row) { return if_any(row.rule.realms & 0xffff); }},
    {19, integer, [](const auto &row) { return if_any(row.rule.realms >> 16); }},
    {20, octets, [](const auto &row) { return if_any(row.rule.input); }},
    {21, octets, [](const auto &row) { return if_any(row.rule.output); }},
    {22, gauge, [](const auto &row) { return if_any(row.rule.target); }},
    {23, integer, action},
    {24, gauge, table},
    {25, gauge, [](const auto &row) { return row.rule.priority; }},
    {26, gauge, [](const auto &row) { return row.rule.suppress_prefix_length; }},
    {28, gauge, [](const auto &row) { return only_if(row.rule.tunnel != 0, row.rule.tunnel >> 32); }},
    {29, gauge, [](const auto &row) { return only_if(row.rule.tunnel != 0, row.rule.tunnel & 0xffffffff); }},
    {30, gauge, [](const auto &row) { return part(row.rule.uids, &UidRange::first); }},
    {31, gauge, [](const auto &row) { return part(row.rule.uids, &UidRange::last); }},
    {34, gauge, [](const auto &row) { return if_any(row.rule.ip_protocol); }},
    {35, gauge, [](const auto &row) { return part(row.rule.source_ports, &PortRange::first); }},
    {36, gauge, [](const auto &row) { return part(row.rule.source_ports, &PortRange::last); }},
    {37, gauge, [](const auto &row) { return part(row.rule.destination_ports, &PortRange::first); }},
    {38, gauge, [](const auto &row) { return part(row.rule.destination_ports, &PortRange::last); }},
});

void fill_rules(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  for_each_instance(view, [&](const InstanceRow &instance, std::uint32_t instance_index) {
    std::uint32_t number = 0;
    for (const auto &planned : instance.plan.rules)
      put_row(rows, root, rule_columns, {instance_index, ++number}, RuleRow{planned.rule, instance.is_master()});
  });
}

}  // namespace

std::vector<VrrpTable> vrrp_route_tables() {
  const auto root = oid(snmp_roots::vrrp);
  return {{root + Oid{7, 1}, fill_routes}, {root + Oid{8, 1}, fill_rules}, {root + Oid{11, 1}, fill_hops}};
}

std::vector<VrrpTable> vrrp_tables() {
  auto tables = vrrp_instance_tables();
  tables.append_range(vrrp_tracking_tables());
  tables.append_range(vrrp_route_tables());
  return tables;
}

}  // namespace sempervivum::daemon
