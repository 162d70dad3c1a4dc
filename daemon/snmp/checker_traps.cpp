#include "daemon/snmp/checker_traps.hpp"

#include <netinet/in.h>

#include "daemon/snmp/checker_view.hpp"

namespace sempervivum::daemon {
namespace {

using enum SnmpType;

SnmpValue gauge_value(std::uint64_t value) { return {gauge, static_cast<std::int64_t>(value)}; }
SnmpValue octets_value(std::string value) { return {octets, std::move(value)}; }

Oid service_column(std::uint32_t column) { return oid(snmp_roots::check) + Oid{3, 1, column}; }
Oid server_column(std::uint32_t column) { return oid(snmp_roots::check) + Oid{4, 1, column}; }

/// tcp(1), udp(2). The traps of keepalived 2.2.7 use no other value.
std::int64_t protocol_number(const netlink::IpvsServiceKey &key) { return key.protocol == IPPROTO_TCP ? 1 : 2; }

/// "[G]:80" or "[G]" names the group G.
std::string group_name(const std::string &service) { return service.substr(1, service.find(']') - 1); }

/// Appends the values that identify the virtual server: its group, its fwmark, or its address and port.
void add_identity(const checkers::ServicePlan &service, SnmpTrap &trap) {
  auto key = service.entries.front().key;
  if (!service.marked.empty()) key = service.marked.front().key_at(service.marked.front().first);
  auto &values = trap.values;
  values.emplace_back(service_column(2), snmp_integer(service.is_group ? 3 : key.fwmark != 0 ? 1 : 2));
  if (service.is_group) {
    values.emplace_back(service_column(3), octets_value(group_name(service.name)));
  } else if (key.fwmark != 0) {
    values.emplace_back(service_column(4), gauge_value(key.fwmark));
  } else {
    values.emplace_back(service_column(5), snmp_integer(address_type(key.address.family())));
    values.emplace_back(service_column(6), octets_value(address_bytes(key.address)));
    values.emplace_back(service_column(7), gauge_value(key.port));
  }
  values.emplace_back(service_column(8), snmp_integer(protocol_number(key)));
}

void add_server(const checkers::ReportStateChange &change, SnmpTrap &trap) {
  const auto &server = change.service->servers[*change.server].destination.key;
  trap.values = {{server_column(3), snmp_integer(address_type(server.address.family()))},
                 {server_column(4), octets_value(address_bytes(server.address))},
                 {server_column(5), gauge_value(server.port)},
                 {server_column(6), snmp_integer(truth_value(change.up))}};
}

}  // namespace

std::vector<SnmpTrap> traps_of(const checkers::ReportStateChange &change, const std::string &router_id) {
  SnmpTrap trap{oid(snmp_roots::check) + Oid{5, 0, change.server ? 1U : 2U}, {}};
  if (change.server) add_server(change, trap);
  add_identity(*change.service, trap);
  if (!change.server) {
    trap.values.emplace_back(service_column(23), snmp_integer(change.stopping ? 3 : truth_value(change.up)));
    trap.values.emplace_back(service_column(22), gauge_value(change.service->quorum));
  }
  trap.values.emplace_back(service_column(21), gauge_value(change.servers_up));
  trap.values.emplace_back(service_column(20), gauge_value(change.service->servers.size()));
  trap.values.emplace_back(oid(snmp_roots::global) + Oid{2, 0}, octets_value(router_id));
  return {trap};
}

}  // namespace sempervivum::daemon
