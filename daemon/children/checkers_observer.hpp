/// Serves the state of virtual and real servers over SNMP.
///
/// The agent and its thread exist only if SNMP is enabled.
///
/// Thread: that of the io_context. It never blocks.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>

#include "base/log.hpp"
#include "checkers/service/effect.hpp"
#include "checkers/service/status.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/options/options.hpp"
#include "daemon/snmp/checker_view.hpp"
#include "daemon/snmp/snmp_agent.hpp"

namespace sempervivum::daemon {

class CheckersObserver {
 public:
  /// Callbacks into the engine. They are called only from the event loop.
  struct Callbacks {
    std::function<checkers::Status()> status;
    /// `service` and `server` are indexes into the plan.
    std::function<void(std::size_t service, std::size_t server, std::int32_t weight)> set_weight;
  };

  CheckersObserver(boost::asio::io_context &io, base::Log log, const Options &options, Callbacks callbacks)
      : io_{io}, log_{log}, options_{options}, callbacks_{std::move(callbacks)} {}

  /// Is called at startup and at each reload, before the engine is configured. `configuration` must stay valid until
  /// the next call.
  void configure(const Configuration &configuration);
  /// Names the process that hands over to this one. Call it before configure().
  void set_predecessor(pid_t process) { predecessor_ = process; }
  /// Picks up host names that have been resolved since configure().
  void update_names();
  void add_problems(base::Problems &problems) const {
    if (snmp_) snmp_->add_problems(problems);
  }
  void on_state_change(const checkers::ReportStateChange &change);

 private:
  void begin(SnmpSettings settings);
  SnmpSnapshot take_page() const;
  void set(const Oid &name, std::int32_t value);

  boost::asio::io_context &io_;
  base::Log log_;
  const Options &options_;
  Callbacks callbacks_;
  const Configuration *configuration_ = nullptr;
  /// The data that changes only at a reload. It is null unless SNMP is enabled.
  std::shared_ptr<const CheckerSnmpData> snmp_data_;
  /// Only the SNMP thread uses this. It is null until SNMP is enabled, and if IPVS cannot be read.
  std::shared_ptr<IpvsStatisticsCache> statistics_cache_;
  /// SNMP has been started at some time in this process.
  bool begun_ = false;
  pid_t predecessor_ = 0;
  std::optional<SnmpAgent> snmp_;
};

}  // namespace sempervivum::daemon
