#include "daemon/children/vrrp_observer.hpp"

#include <net/if.h>

#include <algorithm>
#include <array>

#include "daemon/children/snmp_data.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "vrrp/engine/instance.hpp"

namespace sempervivum::daemon {
namespace {

BusSettings bus_settings(const parser::Config &config, const Options &options) {
  BusSettings settings;
  const auto &dbus = config.global.dbus;
  if (dbus.service_name) settings.service = *dbus.service_name;
  if (dbus.no_interface_name) settings.paths.no_interface = *dbus.no_interface_name;
  settings.paths.net_namespace = network_namespace(options, config.process);
  settings.paths.instance = config.process.instance.value_or("");
  return settings;
}

std::vector<BusInstance> bus_instances(const vrrp::Plan &plan, const BusPathSettings &paths) {
  std::vector<BusInstance> all;
  for (const auto &one : plan.instances)
    all.push_back({one.name, instance_path(paths, one.base_interface.text(), one.router.vrid, one.family)});
  return all;
}

/// Returns the state number that D-Bus reports for an event, or nothing if the event is not a state change.
std::optional<std::uint32_t> status_of(vrrp::Event event) {
  switch (event) {
    case vrrp::Event::backup: return 1;
    case vrrp::Event::master: return 2;
    case vrrp::Event::fault: return 3;
    case vrrp::Event::deleted: return 97;
    case vrrp::Event::stop: return 98;
    case vrrp::Event::master_rx_lower_priority:
    case vrrp::Event::second_master: break;
  }
  return std::nullopt;
}

VrrpMibs mibs_of(const parser::SnmpSettings &snmp, const Options &options) {
  return {.keepalived = snmp.vrrp || options.snmp,
          .rfc2787 = snmp.rfc || snmp.rfcv2 || options.snmp,
          .rfc6527 = snmp.rfc || snmp.rfcv3 || options.snmp};
}

/// KEEPALIVED-MIB: global.
std::vector<VrrpTable> global_tables() {
  const auto fill = [](const VrrpView &view, const Oid &root, SnmpRows &rows) {
    fill_process(*view.snmp_data, root, rows);
  };
  return {{oid(snmp_roots::global), fill}};
}

/// A subtree of the MIB with its tables.
struct Part {
  bool served;
  std::string_view root;
  std::vector<VrrpTable> (*tables)();
};

std::array<Part, 4> parts_of(const VrrpMibs &mibs) {
  return {Part{mibs.any(), snmp_roots::global, global_tables}, Part{mibs.keepalived, snmp_roots::vrrp, vrrp_tables},
          Part{mibs.rfc2787, snmp_roots::rfc2787, rfc2787_tables},
          Part{mibs.rfc6527, snmp_roots::rfc6527, rfc6527_tables}};
}

std::vector<VrrpTable> tables_of(const VrrpMibs &mibs) {
  std::vector<VrrpTable> tables;
  for (const auto &part : parts_of(mibs)) {
    if (!part.served) continue;
    const auto own = part.tables();
    tables.append_range(own);
  }
  std::ranges::sort(tables, {}, &VrrpTable::root);
  return tables;
}

SnmpSettings snmp_settings(const Configuration &configuration, const Options &options, const VrrpMibs &mibs,
                           const std::vector<VrrpTable> &tables) {
  SnmpSettings settings;
  settings.socket = snmp_socket(configuration, options);
  for (const auto &part : parts_of(mibs))
    if (part.served) settings.tree.roots.push_back(oid(part.root));
  settings.tree.shared_roots = {oid(snmp_roots::global)};
  for (const auto &table : tables) settings.tree.tables.push_back(table.root);
  return settings;
}

EventKind kind_of(vrrp::Remark::Kind kind) {
  switch (kind) {
    case vrrp::Remark::Kind::fault: return EventKind::fault;
    case vrrp::Remark::Kind::second_master: return EventKind::second_master;
    case vrrp::Remark::Kind::decision: return EventKind::decision;
    case vrrp::Remark::Kind::notify: return EventKind::notify;
    case vrrp::Remark::Kind::check: break;
  }
  return EventKind::check;
}

NewMaster new_master(const vrrp::Instance &instance) {
  const auto &plan = instance.plan();
  return {.interface = plan.base_interface.text(),
          .vrid = plan.router.vrid,
          .version2 = plan.router.version == vrrp::Version::v2,
          .address = instance.source(),
          .why = instance.history().mastered_by()};
}

}  // namespace

void VrrpObserver::configure(const Configuration &configuration) {
  configuration_ = &configuration;
  configure_bus();
  configure_snmp();
}

void VrrpObserver::configure_bus() {
  const auto &config = configuration_->config;
  if (!config.global.dbus.enable) return bus_.reset();
  const auto settings = bus_settings(config, options_);
  if (bus_ && bus_->settings() != settings) bus_.reset();
  if (!bus_) bus_.emplace(io_, log_, settings, callbacks_.bus);
}

void VrrpObserver::configure_snmp() {
  initial_masters_.clear();
  for (const auto &instance : configuration_->config.instances)
    if (instance.state == parser::InitialState::master) initial_masters_.insert(instance.name);
  const auto mibs = mibs_of(configuration_->config.global.snmp, options_);
  next_snmp_data_ = mibs.any()
                        ? std::make_unique<VrrpSnmpData>(VrrpSnmpData{process_snmp_data(*configuration_, options_), {}})
                        : nullptr;
  if (!mibs.any()) return snmp_.reset();
  const auto tables = tables_of(mibs);
  const auto settings = snmp_settings(*configuration_, options_, mibs, tables);
  if (snmp_ && snmp_->settings() == settings) return;
  // net-snmp cannot be initialised twice in one process.
  if (tables_) return log_.warning(messages::snmp_needs_restart);
  mibs_ = mibs;
  tables_ = std::make_shared<const std::vector<VrrpTable>>(tables);
  snmp_.emplace(io_, log_, settings, predecessor_, SnmpAgent::Callbacks{[this] { return take_page(); }, {}});
}

void VrrpObserver::update_names() {
  if (!snmp_data_) return;
  auto snmp_data = std::make_shared<VrrpSnmpData>(*snmp_data_);
  update_snmp_names(*snmp_data, *configuration_);
  snmp_data_ = std::move(snmp_data);
}

void VrrpObserver::add_problems(base::Problems &problems) const {
  if (snmp_) snmp_->add_problems(problems);
  if (bus_) bus_->add_problems(problems);
}

void VrrpObserver::set_plan(const vrrp::Plan &plan) {
  const bool reloaded = std::exchange(running_, true);
  if (!reloaded) since_ = base::Clock::now();
  if (!snmp_) next_snmp_data_.reset();
  if (next_snmp_data_) next_snmp_data_->plan = plan;
  snmp_data_ = std::move(next_snmp_data_);
  if (!bus_) return;
  bus_->show(bus_instances(plan, bus_->settings().paths));
  if (reloaded) bus_->announce_reload();
}

void VrrpObserver::on_notice(const vrrp::Notice &notice, const vrrp::Instance *instance) {
  if (instance != nullptr) show_state(std::string{notice.subject.name}, notice.event);
  if (snmp_ && configuration_->config.global.snmp.traps) send_traps(notice, instance);
}

void VrrpObserver::on_inherited_state(std::string_view instance, vrrp::Event event) {
  show_state(std::string{instance}, event);
}

void VrrpObserver::on_decision(const std::string &instance, const vrrp::Explain &decision, const std::string &cause,
                               base::Instant at) {
  callbacks_.record_event({.at = at, .name = instance, .text = cause, .decision = decision});
}

void VrrpObserver::on_remark(vrrp::Remark remark) {
  callbacks_.record_event({.at = base::Clock::now(),
                           .kind = kind_of(remark.kind),
                           .name = std::move(remark.name),
                           .text = std::move(remark.text),
                           .faults = std::move(remark.faults)});
}

SnmpSnapshot VrrpObserver::take_page() const {
  if (!snmp_data_) return {};
  auto view = std::make_shared<const VrrpView>(
      VrrpView{snmp_data_, callbacks_.status(), base::Clock::now(), since_, up_since_});
  return [view, tables = tables_](std::size_t table, SnmpRows &rows) {
    (*tables)[table].fill(*view, (*tables)[table].root, rows);
  };
}

void VrrpObserver::show_state(const std::string &instance, vrrp::Event event) {
  const auto status = status_of(event);
  if (!status) return;
  if (event == vrrp::Event::backup || event == vrrp::Event::master)
    up_since_.try_emplace(instance, base::Clock::now());
  else
    up_since_.erase(instance);
  if (bus_) bus_->publish_state(instance, *status);
}

void VrrpObserver::send_traps(const vrrp::Notice &notice, const vrrp::Instance *instance) {
  VrrpChange change{.name = std::string{notice.subject.name},
                    .is_group = instance == nullptr,
                    .event = notice.event,
                    .router_id = router_id(*configuration_),
                    .master = {}};
  if (instance != nullptr && initial_masters_.contains(notice.subject.name)) change.initial_state = 2;
  if (instance != nullptr && notice.event == vrrp::Event::master) change.master = new_master(*instance);
  snmp_->send([change = std::move(change), mibs = mibs_] {
    return traps_of(change, mibs, change.master ? if_nametoindex(change.master->interface.c_str()) : 0);
  });
}

}  // namespace sempervivum::daemon
