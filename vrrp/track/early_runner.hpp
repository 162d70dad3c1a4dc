/// Connects the EarlyChecks (driver/early_checks.hpp) to the host: sock_diag, the scripts, a timer and the log.
///
/// It exists only with --fast-failover. Without sock_diag it logs one line, and still serves the backups.
///
/// Thread: the protocol thread only.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "base/line_limit.hpp"
#include "base/log.hpp"
#include "base/system_error.hpp"
#include "event/timers.hpp"
#include "netlink/sock_diag.hpp"
#include "vrrp/driver/early_checks.hpp"
#include "vrrp/notify/observer.hpp"
#include "vrrp/track/script_monitor.hpp"

namespace sempervivum::vrrp {

class EarlyRunner {
 public:
  /// All must outlive the runner.
  struct Dependencies {
    event::Timers &timers;
    ScriptMonitor &scripts;
    Observer &observer;
    base::Log log;
    std::function<std::vector<InstanceDriver *>()> instances;
    /// See EarlyCallbacks.
    std::function<std::optional<base::Instant>(base::Instant now)> notified_until;
  };

  EarlyRunner(base::Duration grace, Dependencies dependencies);
  EarlyRunner(const EarlyRunner &) = delete;
  EarlyRunner &operator=(const EarlyRunner &) = delete;
  ~EarlyRunner();

  // See EarlyChecks.
  void on_state_change();
  void on_reload();
  void request(InstanceDriver &instance);

 private:
  EarlyCallbacks callbacks();
  base::SystemResult<std::vector<ListeningPort>> list_ports();
  std::optional<std::vector<ListeningPort>> poll_ports();
  void update(base::Instant now);
  void schedule();

  Dependencies dependencies_;
  std::optional<netlink::SockDiag> sock_diag_;
  /// The ports could be listed at the start, or only a shortage prevented that.
  bool can_list_ = true;
  std::size_t listeners_ = 0;
  bool reported_many_ = false;
  base::LineLimit error_lines_;
  base::Instant next_poll_ = never;
  EarlyChecks checks_;
  event::Alarm alarm_;
};

}  // namespace sempervivum::vrrp
