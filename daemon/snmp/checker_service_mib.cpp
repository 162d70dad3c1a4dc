// The `check` subtree of KEEPALIVED-MIB: virtual servers.
#include <arpa/inet.h>

#include <algorithm>
#include <string_view>

#include "checkers/plan/plan_check.hpp"
#include "daemon/snmp/checker_view.hpp"
#include "daemon/snmp/ipvs_statistics_cache.hpp"

namespace sempervivum::daemon {
namespace {

using enum SnmpType;
using parser::Service;

using Row = ServiceRow;

Cell of_kind(const Row &row, Service::Kind kind, const auto &value) {
  return only_if(row.given.service.kind == kind, value);
}

/// fwmark(1), ip(2), group(3)
Cell type(const Row &row) {
  switch (row.given.service.kind) {
    case Service::Kind::fwmark: return 1;
    case Service::Kind::address: return 2;
    case Service::Kind::group: break;
  }
  return 3;
}

/// tcp(1), udp(2), sctp(3). An fwmark service has no protocol.
Cell protocol(const Row &row) {
  if (row.given.service.kind == Service::Kind::fwmark) return std::nullopt;
  switch (row.given.protocol.value_or(parser::Protocol::udp)) {
    case parser::Protocol::tcp: return 1;
    case parser::Protocol::udp: return 2;
    case parser::Protocol::sctp: break;
  }
  return 3;
}

base::Family family(const Row &row) { return row.plan.entries.front().key.family; }

/// In the order of the MIB, which numbers them from 1.
constexpr std::array<std::string_view, 14> schedulers{"rr", "wrr", "lc", "wlc", "lblc", "lblcr", "dh",
                                                      "sh", "sed", "nq", "fo",  "ovf",  "mh",    "twos"};

Cell scheduler(const Row &row) {
  const auto found = std::ranges::find(schedulers, row.plan.entries.front().scheduler);
  return found == schedulers.end() ? 99 : found - schedulers.begin() + 1;
}

/// Returns the forwarding method that the virtual_server block sets as the default for its servers.
netlink::IpvsDestination default_forwarding(const Row &row) {
  netlink::IpvsDestination destination;
  checkers::set_forwarding(destination, row.given.lb_kind.value_or(parser::ForwardingMethod{}));
  return destination;
}

bool is_persistent(const Row &row) { return (row.plan.entries.front().flags & netlink::IpvsService::persistent) != 0; }

/// Returns the netmask in network byte order.
std::uint32_t netmask(std::uint8_t prefix) { return prefix == 0 ? 0 : htonl(~0U << (32U - prefix)); }

/// The persistence granularity of an IPv4 service, as a netmask.
Cell granularity(const Row &row) {
  if (family(row) != base::Family::ipv4) return std::nullopt;
  const auto mask = netmask(row.plan.entries.front().persistence_prefix);
  return std::string{reinterpret_cast<const char *>(&mask), sizeof mask};
}

/// The persistence granularity of an IPv6 service, as a prefix length. For an IPv4 fwmark or group, keepalived 2.2.7
/// shows the bytes of the netmask as a number in host byte order.
Cell granularity6(const Row &row) {
  const auto prefix = row.plan.entries.front().persistence_prefix;
  if (family(row) == base::Family::ipv6) return prefix;
  if (row.given.service.kind == Service::Kind::address) return std::nullopt;
  return netmask(prefix);
}

template <std::uint32_t Flag>
Cell flag(const Row &row) {
  return cell((row.plan.entries.front().flags & Flag) != 0);
}

template <std::optional<base::Duration> parser::CheckTiming::*Time>
base::Duration time_of(const Row &row, base::Duration fallback) {
  return (row.given.timing.*Time).value_or(fallback);
}

using Timing = parser::CheckTiming;
base::Duration delay_loop(const Row &row) { return time_of<&Timing::delay_loop>(row, checkers::default_delay_loop); }
base::Duration connect_timeout(const Row &row) {
  return time_of<&Timing::connect_timeout>(row, checkers::default_connect_timeout);
}
base::Duration retry_delay(const Row &row) { return time_of<&Timing::delay_before_retry>(row, base::Duration::zero()); }
base::Duration warmup(const Row &row) { return time_of<&Timing::warmup>(row, base::Duration::zero()); }

std::int64_t up(const Row &row) { return std::ranges::count_if(row.status.servers, &checkers::ServerStatus::alive); }

constexpr auto columns = std::to_array<Column<Row>>({
    {2, integer, type},
    {3, octets, [](const auto &row) { return of_kind(row, Service::Kind::group, row.given.service.group); }},
    {4, gauge, [](const auto &row) { return of_kind(row, Service::Kind::fwmark, row.given.service.fwmark); }},
    {5, integer, [](const auto &row) { return family(row); }},
    {6, octets, [](const auto &row) { return of_kind(row, Service::Kind::address, row.given.service.address); }},
    {7, gauge,
     [](const auto &row) { return of_kind(row, Service::Kind::address, row.given.service.port.value_or(0)); }},
    {8, integer, protocol},
    {9, integer, scheduler},
    {10, integer, [](const auto &row) { return forwarding_number(default_forwarding(row).forwarding); }},
    {11, integer, [](const auto &) { return 1; }},
    {12, octets, [](const auto &row) { return row.given.virtualhost; }},
    {13, integer, [](const auto &row) { return is_persistent(row); }},
    {14, gauge, [](const auto &row) { return only_if(is_persistent(row), row.plan.entries.front().timeout); }},
    {15, octets, granularity},
    {16, gauge, [](const auto &row) { return seconds(delay_loop(row)); }},
    {17, integer, [](const auto &row) { return row.plan.ha_suspend; }},
    {18, integer, [](const auto &row) { return row.plan.alpha; }},
    {19, integer, [](const auto &row) { return row.plan.omega; }},
    {20, gauge, [](const auto &row) { return row.plan.servers.size(); }},
    {21, gauge, [](const auto &row) { return up(row); }},
    {22, gauge, [](const auto &row) { return row.plan.quorum; }},
    {23, integer, [](const auto &row) { return row.status.quorum; }},
    {24, octets, [](const auto &row) { return script(row.plan.quorum_up); }},
    {25, octets, [](const auto &row) { return script(row.plan.quorum_down); }},
    {26, gauge, [](const auto &row) { return row.plan.hysteresis; }},
    {37, integer, flag<netlink::IpvsService::one_packet>},
    {51, gauge, granularity6},
    {52, integer, [](const auto &row) { return row.given.flags.hashed; }},
    {53, integer, flag<netlink::IpvsService::scheduler_1>},
    {54, integer, flag<netlink::IpvsService::scheduler_2>},
    {55, integer, flag<netlink::IpvsService::scheduler_3>},
    {56, integer, [](const auto &row) { return row.given.inhibit_on_failure ? 2 : 1; }},
    {57, gauge, [](const auto &row) { return row.given.timing.retry.value_or(0); }},
    {58, gauge, [](const auto &row) { return seconds(retry_delay(row)); }},
    {59, gauge, [](const auto &row) { return seconds(warmup(row)); }},
    {60, integer, [](const auto &row) { return row.given.weight.value_or(1); }},
    {61, integer, [](const auto &row) { return row.plan.smtp_alert; }},
    {62, integer, flag<netlink::IpvsService::scheduler_1>},
    {63, integer, flag<netlink::IpvsService::scheduler_2>},
    {64, gauge, [](const auto &row) { return microseconds(delay_loop(row)); }},
    {65, gauge, [](const auto &row) { return microseconds(retry_delay(row)); }},
    {66, gauge, [](const auto &row) { return microseconds(warmup(row)); }},
    {67, gauge, [](const auto &row) { return microseconds(connect_timeout(row)); }},
    {68, integer, [](const auto &row) { return tunnel_type(default_forwarding(row)); }},
    {69, gauge, [](const auto &row) { return tunnel_port(default_forwarding(row)); }},
    {70, integer, [](const auto &row) { return tunnel_checksum(default_forwarding(row)); }},
    {71, octets, [](const auto &row) { return row.given.snmp_name; }},
});

constexpr StatisticsColumns service_statistics_columns{
    .connections = 27, .packets = 28, .rates = 32, .wide_counts = 38, .split_rates = 41};

}  // namespace

void fill_services(const CheckerView &view, const Oid &root, SnmpRows &rows) {
  refresh_statistics(view);
  for_each_service(view, [&](const ServiceRow &row, std::uint32_t index) {
    const auto stats = view.stats ? view.stats->of(row.plan) : netlink::IpvsStatistics{};
    put_row(rows, root, columns, {index}, row);
    put_statistics(rows, root, service_statistics_columns, {index}, stats);
  });
}

}  // namespace sempervivum::daemon
