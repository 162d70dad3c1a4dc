/// The data and the MIB tables that the checker process serves over SNMP.
///
/// OIDs, types and meanings follow KEEPALIVED-MIB as keepalived 2.2.7 serves it. Pure, except that the IPVS statistics
/// are read from the kernel.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "checkers/service/status.hpp"
#include "daemon/snmp/ipvs_statistics_cache.hpp"
#include "daemon/snmp/process_snmp_data.hpp"
#include "daemon/snmp/snmp_value.hpp"

namespace sempervivum::daemon {

/// The data that is constant until the next reload.
struct CheckerSnmpData : ProcessSnmpData {
  /// The maximum age of the cached statistics. With 0 for the servers, they are refreshed together with the services.
  base::Duration max_service_stats_age{0};
  base::Duration max_server_stats_age{0};
};

struct CheckerView {
  std::shared_ptr<const CheckerSnmpData> snmp_data;
  checkers::Status status;
  /// Null if the IPVS statistics are unavailable.
  std::shared_ptr<IpvsStatisticsCache> stats;
};

using CheckerTable = SnmpTable<CheckerView>;

/// Returns the tables of the `global` and `check` subtrees of KEEPALIVED-MIB, in OID order.
std::vector<CheckerTable> checker_tables();

// The virtual server table and the real server table.
void fill_services(const CheckerView &view, const Oid &root, SnmpRows &rows);
void fill_servers(const CheckerView &view, const Oid &root, SnmpRows &rows);

namespace snmp_roots {
inline constexpr std::string_view check = "1.3.6.1.4.1.9586.100.5.3";
}  // namespace snmp_roots

/// The writable column of real server weights, relative to snmp_roots::check.
inline const Oid server_weight{4, 1, 7};

/// The indices of a real server in the plan.
struct RealServerIndex {
  std::size_t service = 0;
  std::size_t server = 0;
};
/// Returns the real server whose weight has the OID `name`, or nothing for a sorry server or an unknown row.
std::optional<RealServerIndex> server_of_weight_oid(const Oid &name, const checkers::Status &status);

/// The plan, configuration and status of a virtual server.
struct ServiceRow {
  const checkers::ServicePlan &plan;
  const parser::VirtualServer &given;
  const checkers::ServiceStatus &status;
  const parser::GlobalDefs &global;
};

/// Calls visit(row, index) for every virtual server. The index starts at 1.
template <class Visit>
void for_each_service(const CheckerView &view, Visit visit) {
  if (!view.status.plan) return;
  const auto &services = view.status.plan->services;
  const auto &config = view.snmp_data->config;
  for (std::size_t at = 0; at < services.size() && services[at].given < config.virtual_servers.size(); ++at)
    visit(ServiceRow{services[at], config.virtual_servers[services[at].given], view.status.services[at], config.global},
          static_cast<std::uint32_t>(at + 1));
}

// Helpers for both tables.

/// Reads the IPVS statistics again if they are older than the configured age.
void refresh_statistics(const CheckerView &view);
Cell script(const base::Rare<base::Command> &command);

/// nat(1), dr(2), tun(3)
std::int64_t forwarding_number(netlink::IpvsForwarding forwarding);
/// ipip(1), gue(2), gre(3). The cell is empty unless the forwarding method is TUN.
Cell tunnel_type(const netlink::IpvsDestination &destination);
Cell tunnel_port(const netlink::IpvsDestination &destination);
/// nocsum(1), csum(2), remcsum(3)
Cell tunnel_checksum(const netlink::IpvsDestination &destination);

}  // namespace sempervivum::daemon
