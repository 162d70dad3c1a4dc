#include "daemon/children/checkers_reporter.hpp"

#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "base/wall_time.hpp"
#include "checkers/plan/names.hpp"
#include "checkers/plan/server_choice.hpp"
#include "checkers/table/foreign_changes.hpp"
#include "daemon/api/page.hpp"
#include "daemon/host/ipvs_access.hpp"
#include "netlink/ipvs_reader.hpp"

namespace sempervivum::daemon {
namespace {

ServerState server_state(const checkers::ServerStatus &server) {
  if (server.admin_override && server.admin_override->state == checkers::AdminState::off) return ServerState::off;
  if (!server.alive) return ServerState::down;
  return server.admin_override || server.weight == 0 ? ServerState::drain : ServerState::up;
}

void add_override(ServerReport &report, const checkers::RealServerOverride &entry) {
  const auto state = entry.state == checkers::AdminState::off ? ServerState::off : ServerState::drain;
  report.order = ServerOverride{state, entry.by, base::rounded(entry.at)};
  report.weight = 0;
  report.since = report.order->at;
  report.why = base::format("keepalivedctl, {}{}{}", entry.by, report.why.empty() ? "" : "; ", report.why);
}

SkippedCheck skipped_check(const checkers::SkippedProbe &probe) {
  SkippedCheck check{probe.why, base::rounded(base::wall_time(probe.at))};
  if (probe.source) check.bindto = *probe.source;
  return check;
}

ServerReport server_report(const checkers::ServicePlan &service, const checkers::ServerPlan &plan,
                           const checkers::ServerStatus &status, const IpvsStatisticsCache *statistics_cache) {
  ServerReport report{.server = plan.name(),
                      .state = server_state(status),
                      .weight = status.weight,
                      .failed_checks = status.failed,
                      .title = checkers::endpoint_text(plan.destination.key.address, plan.destination.key.port),
                      .why = status.why};
  if (status.since) report.since = base::rounded(base::wall_time(*status.since));
  if (status.admin_override) add_override(report, *status.admin_override);
  if (status.failure) report.failure = *status.failure;
  if (status.skipped) report.not_checked = skipped_check(*status.skipped);
  if (status.unsettled) report.unsettled = *status.unsettled;
  if (statistics_cache == nullptr) return report;
  const auto counted = statistics_cache->of(service, plan.destination);
  report.active = counted.active;
  report.inactive = counted.inactive;
  report.persistent = counted.persistent;
  report.in_table = counted.in_table;
  report.connections = counted.statistics.connections;
  report.received_packets = counted.statistics.packets_in;
  report.sent_packets = counted.statistics.packets_out;
  report.received_bytes = counted.statistics.bytes_in;
  report.sent_bytes = counted.statistics.bytes_out;
  return report;
}

/// Describes an entry of the table that has no real_server block.
ServerReport destination_report(const checkers::ServicePlan &service, const netlink::IpvsDestination &destination,
                                const IpvsStatisticsCache *statistics_cache) {
  checkers::ServerPlan plan;
  plan.destination = destination;
  plan.protocol = service.servers.front().protocol;
  return server_report(service, plan, {.weight = plan.weight()}, statistics_cache);
}

/// Returns ADDRESS:PORT, or the name of a virtual server that has a group or a firewall mark.
std::string title(const checkers::ServicePlan &plan) {
  if (plan.is_group || plan.entries.empty() || plan.entries.front().key.fwmark != 0) return plan.name;
  const auto &key = plan.entries.front().key;
  return checkers::endpoint_text(key.address, key.port);
}

ServiceReport service_report(const checkers::ServicePlan &plan, const checkers::ServiceStatus &status,
                             const IpvsStatisticsCache *statistics_cache) {
  ServiceReport report{.service = plan.name, .quorum = status.quorum, .title = title(plan), .needs = plan.quorum};
  for (const auto &[planned, server] : std::views::zip(plan.servers, status.servers))
    report.servers.push_back(server_report(plan, planned, server, statistics_cache));
  if (plan.sorry && !status.quorum) {
    auto sorry = destination_report(plan, plan.sorry->destination, statistics_cache);
    if (sorry.in_table.value_or(true)) report.sorry_server = std::move(sorry);
  }
  if (plan.entries.empty()) return report;
  report.scheduler.emplace(plan.entries.front().scheduler);
  if (!plan.servers.empty()) report.protocol.emplace(checkers::protocol_name(plan.servers.front().protocol));
  if (plan.mark_protocol) report.mark_protocol.emplace(checkers::protocol_name(plan.mark_protocol));
  return report;
}

/// Of the changes in several entries of a group, the first is shown.
void mark_foreign(ServerReport &report, const checkers::ForeignServerChange &change) {
  using Kind = checkers::ForeignServerChange::Kind;
  if (report.foreign) return;
  auto kind = ForeignChangeKind::weight;
  auto deed = base::format("has set weight {}", change.weight);
  if (change.kind == Kind::added) {
    kind = ForeignChangeKind::added;
    deed = "has added it to IPVS";
  } else if (change.kind == Kind::removed) {
    kind = ForeignChangeKind::removed;
    deed = "has removed it from IPVS";
  }
  report.foreign = ForeignChange{kind, change.weight};
  report.why = base::format("another program {}{}{}", deed, report.why.empty() ? "" : "; ", report.why);
}

/// Describes an entry that is no real server of the configuration. No check tells its state, so the table does.
ServerReport foreign_server_report(const checkers::ServicePlan &service, const netlink::IpvsDestinationKey &key,
                                   const checkers::ForeignServerChange &change,
                                   const IpvsStatisticsCache &statistics_cache) {
  netlink::IpvsDestination destination;
  destination.key = key;
  destination.weight = change.weight;
  auto report = destination_report(service, destination, &statistics_cache);
  if (change.kind == checkers::ForeignServerChange::Kind::removed) report.state = ServerState::off;
  mark_foreign(report, change);
  return report;
}

void add_foreign_changes(ServiceReport &report, const checkers::ServicePlan &plan,
                         const checkers::ForeignChanges &changes, const IpvsStatisticsCache &statistics_cache) {
  std::set<netlink::IpvsDestinationKey> listed;
  for (const auto &entry : plan.entries) {
    const auto found = changes.find(entry.key);
    if (found == changes.end()) continue;
    if (found->second.is_missing) report.missing = true;
    auto servers = found->second.servers;
    if (report.sorry_server) {
      const auto change = servers.find(checkers::destination_for(plan.sorry->destination, entry.key).key);
      if (change != servers.end()) mark_foreign(*report.sorry_server, change->second);
    }
    for (const auto &[planned, server] : std::views::zip(plan.servers, report.servers)) {
      const auto change = servers.extract(checkers::destination_for(planned.destination, entry.key).key);
      if (!change.empty()) mark_foreign(server, change.mapped());
    }
    for (const auto &[key, change] : servers) {
      if (!listed.insert(key).second) continue;
      if (!report.foreign_servers) report.foreign_servers.emplace();
      report.foreign_servers->push_back(foreign_server_report(plan, key, change, statistics_cache));
    }
  }
}

/// `actual` is null if the kernel's table cannot be read. The refusal that explains a missing entry is preferred.
void add_refusal(ServiceReport &report, const checkers::ServicePlan &plan, const checkers::Status &status,
                 const netlink::IpvsTableState *actual) {
  for (const auto &entry : plan.entries) {
    const auto found = status.refused.find(entry.key);
    if (report.missing || found == status.refused.end()) continue;
    report.refused = found->second;
    if (actual != nullptr && !actual->contains(entry.key)) report.missing = true;
  }
}

std::string services_json(const checkers::Status &status, const checkers::OwnChanges &later,
                          IpvsStatisticsCache *statistics_cache) {
  if (statistics_cache != nullptr)
    statistics_cache->refresh(base::Clock::now(), base::Duration::zero(), base::Duration::zero());
  std::vector<ServiceReport> all;
  for (std::size_t at = 0; at < status.services.size(); ++at)
    all.push_back(service_report(status.plan->services[at], status.services[at], statistics_cache));
  const auto *actual = statistics_cache != nullptr && statistics_cache->table() ? &*statistics_cache->table() : nullptr;
  if (actual != nullptr) {
    const auto changes = later.subtract_from(checkers::foreign_changes(status.written, *actual));
    for (std::size_t at = 0; at < all.size(); ++at)
      add_foreign_changes(all[at], status.plan->services[at], changes, *statistics_cache);
  }
  for (std::size_t at = 0; at < all.size(); ++at) add_refusal(all[at], status.plan->services[at], status, actual);
  return record::to_json(all);
}

}  // namespace

void CheckersReporter::report(const parser::Config &config, checkers::Status status,
                              std::shared_ptr<const checkers::OwnChanges> later, const ReportCallback &to) {
  if (!statistics_cache_) {
    auto reader = open_for_ipvs(config, netlink::IpvsReader::open);
    if (reader) statistics_cache_ = std::make_shared<IpvsStatisticsCache>(std::move(*reader));
  }
  const auto write = [status = std::make_shared<const checkers::Status>(std::move(status)), later = std::move(later),
                      statistics_cache = statistics_cache_,
                      to] { to(services_json(*status, *later, statistics_cache.get())); };
  writer_ = std::make_unique<event::SideThread>();
  if (writer_->begin(write, "status")) return;
  // Without a thread the loop writes the report, because an empty one would pass for a healthy director.
  writer_.reset();
  write();
}

}  // namespace sempervivum::daemon
