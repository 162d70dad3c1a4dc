/// Implements vrrp::Observer for D-Bus, SNMP and the event history.
///
/// D-Bus and SNMP, and their threads, are set up only if they are enabled.
///
/// Thread: that of the io_context. It never blocks.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/log.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/dbus/bus.hpp"
#include "daemon/ipc/events.hpp"
#include "daemon/options/options.hpp"
#include "daemon/snmp/snmp_agent.hpp"
#include "daemon/snmp/vrrp_traps.hpp"
#include "daemon/snmp/vrrp_view.hpp"
#include "vrrp/dump/status.hpp"
#include "vrrp/notify/observer.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::daemon {

class VrrpObserver final : public vrrp::Observer {
 public:
  /// Callbacks into the engine.
  struct Callbacks {
    Bus::Callbacks bus;
    /// The result is indexed like the plan that was last passed to set_plan().
    std::function<vrrp::Status()> status;
    /// Queues an event for the history, and does nothing else.
    std::function<void(ChildEvent)> record_event;
  };

  VrrpObserver(boost::asio::io_context &io, base::Log log, const Options &options, Callbacks callbacks)
      : io_{io}, log_{log}, options_{options}, callbacks_{std::move(callbacks)} {}

  /// Is called at startup and at each reload, before the engine is configured. `configuration` must stay valid until
  /// the next call.
  void configure(const Configuration &configuration);
  /// Names the process that hands over to this one. Call it before configure().
  void set_predecessor(pid_t process) { predecessor_ = process; }
  /// Picks up host names that have been resolved since configure().
  void update_names();
  void add_problems(base::Problems &problems) const;
  void set_plan(const vrrp::Plan &plan) override;
  void on_notice(const vrrp::Notice &notice, const vrrp::Instance *instance) override;
  /// Sends no trap, because the state has not changed.
  void on_inherited_state(std::string_view instance, vrrp::Event event) override;
  void on_decision(const std::string &instance, const vrrp::Explain &decision, const std::string &cause,
                   base::Instant at) override;
  void on_remark(vrrp::Remark remark) override;

 private:
  void configure_bus();
  void configure_snmp();
  SnmpSnapshot take_page() const;
  void show_state(const std::string &instance, vrrp::Event event);
  void send_traps(const vrrp::Notice &notice, const vrrp::Instance *instance);

  boost::asio::io_context &io_;
  base::Log log_;
  const Options &options_;
  Callbacks callbacks_;
  const Configuration *configuration_ = nullptr;
  VrrpMibs mibs_;
  /// The data that changes only at a reload. It is null unless SNMP is enabled.
  std::shared_ptr<const VrrpSnmpData> snmp_data_;
  /// The next value of `snmp_data_`, between configure() and set_plan().
  std::unique_ptr<VrrpSnmpData> next_snmp_data_;
  /// The instances that are configured with `state MASTER`.
  std::set<std::string, std::less<>> initial_masters_;
  /// In the order of the tree's tables.
  std::shared_ptr<const std::vector<VrrpTable>> tables_;
  base::Instant since_{};
  UpTimes up_since_;
  bool running_ = false;
  std::optional<Bus> bus_;
  pid_t predecessor_ = 0;
  std::optional<SnmpAgent> snmp_;
};

}  // namespace sempervivum::daemon
