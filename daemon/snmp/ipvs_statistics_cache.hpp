/// A cache of the IPVS statistics.
///
/// The statistics are read from the kernel on demand, so the cache costs nothing without queries.
///
/// Thread: one, not the event loop. Blocks briefly on netlink.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "base/clock.hpp"
#include "checkers/plan/plan.hpp"
#include "daemon/snmp/snmp_value.hpp"
#include "netlink/ipvs.hpp"
#include "netlink/ipvs_reader.hpp"
#include "netlink/ipvs_table.hpp"

namespace sempervivum::daemon {

struct DestinationStatistics {
  netlink::IpvsStatistics statistics;
  std::uint64_t active = 0;
  std::uint64_t inactive = 0;
  std::uint64_t persistent = 0;
  /// Whether the kernel's table has the destination.
  bool in_table = false;
};

class IpvsStatisticsCache {
 public:
  explicit IpvsStatisticsCache(netlink::IpvsReader reader) : reader_{std::move(reader)} {}

  /// Reads the statistics again if they have reached the given ages. If `destinations` is 0, the destinations are read
  /// whenever the services are.
  void refresh(base::Instant now, base::Duration services, base::Duration destinations);

  /// Returns the sum over all IPVS entries of the service. An entry that the kernel lacks counts as zero.
  netlink::IpvsStatistics of(const checkers::ServicePlan &service) const;
  DestinationStatistics of(const checkers::ServicePlan &service, const netlink::IpvsDestination &destination) const;
  /// The table as it was last read; nothing if a part of it could not be read.
  const std::optional<netlink::IpvsTableState> &table() const { return table_; }

 private:
  void read_services();
  void read_destinations();

  netlink::IpvsReader reader_;
  std::optional<base::Instant> services_read_;
  std::optional<base::Instant> destinations_read_;
  std::map<netlink::IpvsServiceKey, netlink::IpvsStatistics> services_;
  std::map<std::pair<netlink::IpvsServiceKey, netlink::IpvsDestinationKey>, DestinationStatistics> destinations_;
  std::optional<netlink::IpvsTableState> table_;
};

/// The first column number of each series of statistics. The virtual server table and the real server table have the
/// same series under different numbers.
struct StatisticsColumns {
  std::uint32_t connections;
  /// Packets in and out, then bytes in and out.
  std::uint32_t packets;
  /// The rates per second of connections, packets in and out, and bytes in and out.
  std::uint32_t rates;
  /// The 64-bit counters of connections and of packets in and out.
  std::uint32_t wide_counts;
  /// The same rates, each split into its low and high 32 bits.
  std::uint32_t split_rates;
};

void put_statistics(SnmpRows &rows, const Oid &entry, const StatisticsColumns &columns, const Oid &index,
                    const netlink::IpvsStatistics &stats);

}  // namespace sempervivum::daemon
