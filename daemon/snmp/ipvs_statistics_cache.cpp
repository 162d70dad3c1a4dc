#include "daemon/snmp/ipvs_statistics_cache.hpp"

#include <array>

namespace sempervivum::daemon {
namespace {

using netlink::IpvsStatistics;

void add(IpvsStatistics &sum, const IpvsStatistics &one) {
  sum.connections += one.connections;
  sum.packets_in += one.packets_in;
  sum.packets_out += one.packets_out;
  sum.bytes_in += one.bytes_in;
  sum.bytes_out += one.bytes_out;
  sum.connection_rate += one.connection_rate;
  sum.packet_rate_in += one.packet_rate_in;
  sum.packet_rate_out += one.packet_rate_out;
  sum.byte_rate_in += one.byte_rate_in;
  sum.byte_rate_out += one.byte_rate_out;
}

void add(DestinationStatistics &sum, const DestinationStatistics &one) {
  add(sum.statistics, one.statistics);
  sum.active += one.active;
  sum.inactive += one.inactive;
  sum.persistent += one.persistent;
  sum.in_table = true;
}

bool is_old(const std::optional<base::Instant> &read, base::Instant now, base::Duration age) {
  return !read || now - *read >= age;
}

using enum SnmpType;
using StatisticsMember = std::uint64_t IpvsStatistics::*;

constexpr std::array<StatisticsMember, 3> counts{&IpvsStatistics::connections, &IpvsStatistics::packets_in,
                                                 &IpvsStatistics::packets_out};
constexpr std::array<StatisticsMember, 2> bytes{&IpvsStatistics::bytes_in, &IpvsStatistics::bytes_out};
constexpr std::array<StatisticsMember, 5> rates{&IpvsStatistics::connection_rate, &IpvsStatistics::packet_rate_in,
                                                &IpvsStatistics::packet_rate_out, &IpvsStatistics::byte_rate_in,
                                                &IpvsStatistics::byte_rate_out};

}  // namespace

void IpvsStatisticsCache::refresh(base::Instant now, base::Duration services, base::Duration destinations) {
  const bool services_expired = is_old(services_read_, now, services);
  if (services_expired) {
    read_services();
    services_read_ = now;
  }
  const bool together = destinations == base::Duration::zero();
  if (together ? !services_expired : !is_old(destinations_read_, now, destinations)) return;
  read_destinations();
  destinations_read_ = now;
}

// Statistics that cannot be read are shown as zero.
void IpvsStatisticsCache::read_services() {
  services_.clear();
  table_.reset();
  const auto reports = reader_.services();
  if (!reports) return;
  table_.emplace();
  for (const auto &report : *reports) {
    services_[report.service.key] = report.statistics;
    (*table_)[report.service.key].service = report.service;
  }
}

void IpvsStatisticsCache::read_destinations() {
  destinations_.clear();
  for (const auto &[service, statistics] : services_) {
    const auto reports = reader_.destinations(service);
    if (!reports) {
      table_.reset();
      continue;
    }
    netlink::IpvsEntry::Destinations::sequence_type found;
    for (const auto &report : *reports) {
      found.push_back(report.destination);
      destinations_[{service, report.destination.key}] = {report.statistics, report.active_connections,
                                                          report.inactive_connections, report.persistent_connections};
    }
    if (!table_) continue;
    auto &entry = table_->at(service);
    entry = {entry.service, {}, {}};
    entry.put(std::move(found));
  }
}

IpvsStatistics IpvsStatisticsCache::of(const checkers::ServicePlan &service) const {
  IpvsStatistics sum;
  for (const auto &entry : service.entries)
    if (const auto found = services_.find(entry.key); found != services_.end()) add(sum, found->second);
  return sum;
}

DestinationStatistics IpvsStatisticsCache::of(const checkers::ServicePlan &service,
                                              const netlink::IpvsDestination &destination) const {
  DestinationStatistics sum;
  for (const auto &entry : service.entries) {
    const auto found = destinations_.find({entry.key, checkers::destination_for(destination, entry.key).key});
    if (found != destinations_.end()) add(sum, found->second);
  }
  return sum;
}

void put_statistics(SnmpRows &rows, const Oid &entry, const StatisticsColumns &columns, const Oid &index,
                    const IpvsStatistics &stats) {
  const auto put = [&](std::uint32_t column, SnmpType type, std::uint64_t value) {
    rows[entry + Oid{column} + index] = {type, static_cast<std::int64_t>(value)};
  };
  put(columns.connections, gauge, stats.connections);
  put(columns.packets, counter32, stats.packets_in);
  put(columns.packets + 1, counter32, stats.packets_out);
  for (std::uint32_t at = 0; at < bytes.size(); ++at) put(columns.packets + 2 + at, counter64, stats.*bytes[at]);
  for (std::uint32_t at = 0; at < counts.size(); ++at) put(columns.wide_counts + at, counter64, stats.*counts[at]);
  for (std::uint32_t at = 0; at < rates.size(); ++at) {
    const auto rate = stats.*rates[at];
    put(columns.rates + at, gauge, rate);
    put(columns.split_rates + 2 * at, gauge, rate & 0xffffffff);
    put(columns.split_rates + 2 * at + 1, gauge, rate >> 32);
  }
}

}  // namespace sempervivum::daemon
