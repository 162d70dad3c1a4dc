#include "daemon/children/checkers_observer.hpp"

#include <utility>

#include "daemon/children/snmp_data.hpp"
#include "daemon/host/ipvs_access.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/snmp/checker_traps.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds default_stats_interval{5};

const std::vector<CheckerTable> &tables() {
  static const auto all = checker_tables();
  return all;
}

SnmpSettings settings_of(const Configuration &configuration, const Options &options) {
  SnmpSettings settings;
  settings.socket = snmp_socket(configuration, options);
  settings.tree.roots = {oid(snmp_roots::global), oid(snmp_roots::check)};
  settings.tree.writable = {oid(snmp_roots::check) + server_weight};
  for (const auto &table : tables()) settings.tree.tables.push_back(table.root);
  return settings;
}

CheckerSnmpData snmp_data_of(const Configuration &configuration, const Options &options) {
  const auto &snmp = configuration.config.global.snmp;
  return {process_snmp_data(configuration, options), snmp.vs_stats_update_interval.value_or(default_stats_interval),
          snmp.rs_stats_update_interval.value_or(base::Duration::zero())};
}

}  // namespace

void CheckersObserver::configure(const Configuration &configuration) {
  configuration_ = &configuration;
  snmp_data_.reset();
  if (!configuration.config.global.snmp.checker && !options_.snmp) return snmp_.reset();
  auto settings = settings_of(configuration, options_);
  if (!snmp_ || snmp_->settings() != settings) begin(std::move(settings));
  if (snmp_) snmp_data_ = std::make_shared<const CheckerSnmpData>(snmp_data_of(configuration, options_));
}

void CheckersObserver::update_names() {
  if (!snmp_data_) return;
  auto snmp_data = std::make_shared<CheckerSnmpData>(*snmp_data_);
  update_snmp_names(*snmp_data, *configuration_);
  snmp_data_ = std::move(snmp_data);
}

void CheckersObserver::begin(SnmpSettings settings) {
  // net-snmp cannot be initialised twice in one process.
  if (std::exchange(begun_, true)) return log_.warning(messages::snmp_needs_restart);
  auto reader = open_for_ipvs(configuration_->config, netlink::IpvsReader::open);
  if (reader) statistics_cache_ = std::make_shared<IpvsStatisticsCache>(std::move(*reader));
  snmp_.emplace(io_, log_, std::move(settings), predecessor_,
                SnmpAgent::Callbacks{[this] { return take_page(); },
                                     [this](const Oid &name, std::int32_t value) { set(name, value); }});
}

SnmpSnapshot CheckersObserver::take_page() const {
  if (!snmp_data_) return {};
  auto view = std::make_shared<const CheckerView>(CheckerView{snmp_data_, callbacks_.status(), statistics_cache_});
  return [view](std::size_t table, SnmpRows &rows) { tables()[table].fill(*view, tables()[table].root, rows); };
}

void CheckersObserver::set(const Oid &name, std::int32_t value) {
  const auto location = server_of_weight_oid(name, callbacks_.status());
  if (location) callbacks_.set_weight(location->service, location->server, value);
}

void CheckersObserver::on_state_change(const checkers::ReportStateChange &change) {
  if (!snmp_ || !configuration_->config.global.snmp.traps) return;
  snmp_->send([change, id = router_id(*configuration_)] { return traps_of(change, id); });
}

}  // namespace sempervivum::daemon
