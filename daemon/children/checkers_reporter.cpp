#include "daemon/children/checkers_reporter.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "base/wall_time.hpp"
#include "checkers/plan/names.hpp"
#include "checkers/plan/server_choice.hpp"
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
  report.why = fmt::format("keepalivedctl, {}{}{}", entry.by, report.why.empty() ? "" : "; ", report.why);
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

/// Returns ADDRESS:PORT, or the name of a virtual server that has a group or a firewall mark.
std::string title(const checkers::ServicePlan &plan) {
  if (plan.is_group || plan.entries.empty() || plan.entries.front().key.fwmark != 0) return plan.name;
  const auto &key = plan.entries.front().key;
  return checkers::endpoint_text(key.address, key.port);
}

ServiceReport service_report(const checkers::ServicePlan &plan, const checkers::ServiceStatus &status,
                             const IpvsStatisticsCache *statistics_cache) {
  ServiceReport report{.service = plan.name, .quorum = status.quorum, .title = title(plan), .needs = plan.quorum};
  for (std::size_t at = 0; at < status.servers.size() && at < plan.servers.size(); ++at)
    report.servers.push_back(server_report(plan, plan.servers[at], status.servers[at], statistics_cache));
  if (plan.entries.empty()) return report;
  report.scheduler.emplace(plan.entries.front().scheduler);
  if (!plan.servers.empty()) report.protocol.emplace(checkers::protocol_name(plan.servers.front().protocol));
  return report;
}

std::string services_json(const checkers::Status &status, IpvsStatisticsCache *statistics_cache) {
  if (statistics_cache != nullptr)
    statistics_cache->refresh(base::Clock::now(), base::Duration::zero(), base::Duration::zero());
  std::vector<ServiceReport> all;
  for (std::size_t at = 0; at < status.services.size(); ++at)
    all.push_back(service_report(status.plan->services[at], status.services[at], statistics_cache));
  return record::to_json(all);
}

}  // namespace

void CheckersReporter::report(const parser::Config &config, checkers::Status status, const ReportCallback &to) {
  if (!statistics_cache_) {
    auto reader = open_for_ipvs(config, netlink::IpvsReader::open);
    if (reader) statistics_cache_ = std::make_shared<IpvsStatisticsCache>(std::move(*reader));
  }
  const auto write = [status = std::make_shared<const checkers::Status>(std::move(status)),
                      statistics_cache = statistics_cache_, to] { to(services_json(*status, statistics_cache.get())); };
  writer_ = std::make_unique<event::SideThread>();
  if (writer_->begin(write, "status")) return;
  // Without a thread the loop writes the report, because an empty one would pass for a healthy director.
  writer_.reset();
  write();
}

}  // namespace sempervivum::daemon
