// The `check` subtree of KEEPALIVED-MIB: real servers and sorry servers.

#include "checkers/plan/plan_check.hpp"
#include "daemon/snmp/checker_view.hpp"
#include "daemon/snmp/ipvs_statistics_cache.hpp"

namespace sempervivum::daemon {
namespace {

using enum SnmpType;

/// The plan, configuration and status of a real server.
struct RealRow {
  const checkers::ServerPlan &plan;
  const parser::RealServer &given;
  const checkers::ServerStatus &status;
  const ServiceRow &service;
};

/// The columns that real servers and sorry servers have in common.
struct CommonServerRow {
  const netlink::IpvsDestination &destination;
  std::uint16_t port;
  bool is_sorry;
};

constexpr auto common_server_columns = std::to_array<Column<CommonServerRow>>({
    {2, integer, [](const auto &row) { return row.is_sorry ? 2 : 1; }},
    {3, integer, [](const auto &row) { return row.destination.key.address.family(); }},
    {4, octets, [](const auto &row) { return row.destination.key.address; }},
    {5, gauge, [](const auto &row) { return row.port; }},
    {40, integer, [](const auto &row) { return forwarding_number(row.destination.forwarding); }},
    {52, integer, [](const auto &row) { return tunnel_type(row.destination); }},
    {53, gauge, [](const auto &row) { return tunnel_port(row.destination); }},
    {54, integer, [](const auto &row) { return tunnel_checksum(row.destination); }},
});

/// The check settings of a server. All are off or zero for a sorry server, which is not checked.
struct TimingRow {
  bool alpha = false;
  bool mails = false;
  std::uint32_t retry = 0;
  base::Duration retry_delay{0};
  base::Duration warmup{0};
  base::Duration delay_loop{0};
  base::Duration connect_timeout{0};
};

constexpr auto timing_columns = std::to_array<Column<TimingRow>>({
    {42, integer, [](const auto &row) { return row.alpha; }},
    {43, gauge, [](const auto &row) { return row.retry; }},
    {44, gauge, [](const auto &row) { return seconds(row.retry_delay); }},
    {45, gauge, [](const auto &row) { return seconds(row.warmup); }},
    {46, gauge, [](const auto &row) { return seconds(row.delay_loop); }},
    {47, integer, [](const auto &row) { return row.mails; }},
    {48, gauge, [](const auto &row) { return microseconds(row.retry_delay); }},
    {49, gauge, [](const auto &row) { return microseconds(row.warmup); }},
    {50, gauge, [](const auto &row) { return microseconds(row.delay_loop); }},
    {51, gauge, [](const auto &row) { return microseconds(row.connect_timeout); }},
});

/// Returns the real server's value, else the virtual server's, else the default.
template <class Value>
Value inherited(const std::optional<Value> &own, const std::optional<Value> &services, Value fallback) {
  return own.value_or(services.value_or(fallback));
}

TimingRow timing_of(const RealRow &row) {
  const auto &own = row.given.timing;
  const auto &services = row.service.given.timing;
  return {
      .alpha = row.given.alpha.value_or(row.service.given.alpha),
      .mails = row.plan.smtp_alert,
      .retry = inherited(own.retry, services.retry, 0U),
      .retry_delay = inherited(own.delay_before_retry, services.delay_before_retry, base::Duration{0}),
      .warmup = inherited(own.warmup, services.warmup, base::Duration{0}),
      .delay_loop = inherited(own.delay_loop, services.delay_loop, checkers::default_delay_loop),
      .connect_timeout = inherited(own.connect_timeout, services.connect_timeout, checkers::default_connect_timeout),
  };
}

constexpr auto real_columns = std::to_array<Column<RealRow>>({
    {6, integer, [](const auto &row) { return row.status.alive; }},
    {7, integer, [](const auto &row) { return row.status.weight; }},
    {8, gauge, [](const auto &row) { return if_any(row.plan.destination.upper_threshold); }},
    {9, gauge, [](const auto &row) { return if_any(row.plan.destination.lower_threshold); }},
    {10, integer, [](const auto &row) { return row.plan.inhibit ? 2 : 1; }},
    {11, octets, [](const auto &row) { return script(row.plan.notify_up); }},
    {12, octets, [](const auto &row) { return script(row.plan.notify_down); }},
    {13, gauge, [](const auto &row) { return row.status.failed; }},
    {41, octets, [](const auto &row) { return row.given.virtualhost; }},
    {55, octets, [](const auto &row) { return row.given.snmp_name; }},
});

constexpr auto connection_columns = std::to_array<Column<DestinationStatistics>>({
    {15, gauge, [](const auto &row) { return row.active; }},
    {16, gauge, [](const auto &row) { return row.inactive; }},
    {17, gauge, [](const auto &row) { return row.persistent; }},
});

constexpr StatisticsColumns server_statistics_columns{
    .connections = 14, .packets = 18, .rates = 22, .wide_counts = 27, .split_rates = 30};

/// Writes the rows of all servers of one virtual server.
class ServerRowWriter {
 public:
  ServerRowWriter(const CheckerView &view, const ServiceRow &service, std::uint32_t service_index, const Oid &root,
                  SnmpRows &rows)
      : view_{view}, service_{service}, service_index_{service_index}, root_{root}, rows_{rows} {}

  void run() {
    if (service_.plan.sorry) put_sorry(*service_.plan.sorry);
    for (std::size_t at = 0; at < service_.plan.servers.size(); ++at) put_real(at);
  }

 private:
  // keepalived 2.2.7 shows the configured port even if it is not used.
  void put_sorry(const checkers::SorryPlan &plan) {
    const Oid index{service_index_, ++number_};
    const auto &given = service_.given.sorry_server;
    const auto port = given ? given->port.value_or(plan.destination.key.port) : plan.destination.key.port;
    put_row(rows_, root_, common_server_columns, index, CommonServerRow{plan.destination, port, true});
    put_row(rows_, root_, timing_columns, index, TimingRow{});
    put_counts(index, plan.destination);
  }

  void put_real(std::size_t at) {
    const auto &plan = service_.plan.servers[at];
    if (plan.given >= service_.given.real_server.size()) return;
    const RealRow row{plan, service_.given.real_server[plan.given], service_.status.servers[at], service_};
    const Oid index{service_index_, ++number_};
    put_row(rows_, root_, common_server_columns, index,
            CommonServerRow{plan.destination, plan.destination.key.port, false});
    put_row(rows_, root_, timing_columns, index, timing_of(row));
    put_row(rows_, root_, real_columns, index, row);
    put_counts(index, plan.destination);
  }

  void put_counts(const Oid &index, const netlink::IpvsDestination &destination) {
    const auto stats = view_.stats ? view_.stats->of(service_.plan, destination) : DestinationStatistics{};
    put_row(rows_, root_, connection_columns, index, stats);
    put_statistics(rows_, root_, server_statistics_columns, index, stats.statistics);
  }

  const CheckerView &view_;
  const ServiceRow &service_;
  std::uint32_t service_index_;
  const Oid &root_;
  SnmpRows &rows_;
  std::uint32_t number_ = 0;
};

}  // namespace

void fill_servers(const CheckerView &view, const Oid &root, SnmpRows &rows) {
  refresh_statistics(view);
  for_each_service(view, [&](const ServiceRow &row, std::uint32_t service_index) {
    ServerRowWriter{view, row, service_index, root, rows}.run();
  });
}

}  // namespace sempervivum::daemon
