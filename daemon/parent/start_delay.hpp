/// Delays the start of the daemon while the host is short of resources, or while its predecessor stops. Neither the
/// systemd unit nor an init script starts a daemon again that has given up.
///
/// Thread: the parent's main thread, before its event loop runs. SIGTERM and SIGINT must be blocked.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/shortage.hpp"
#include "base/system_error.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// The description of the shortage that has prevented a step of the start, if there was one.
using Shortage = std::optional<std::string>;

template <class T>
Shortage shortage_of(const base::SystemResult<T> &result) {
  return !result && base::is_shortage(result.error().code) ? Shortage{result.error().message()} : std::nullopt;
}

class StartDelay {
 public:
  StartDelay(const Options &options, base::Log log);

  /// Repeats `step` every second while it meets a shortage. While a start command waits for the daemon, it gives up
  /// after 30 s, so that it does not hold up a boot. Returns false if a signal has asked the daemon to stop.
  [[nodiscard]] bool repeat_while_short(const std::function<Shortage()> &step) const;
  /// Waits while `condition` holds, but no longer than `limit`. Returns false if a signal has asked the daemon to stop.
  [[nodiscard]] bool wait_while(const std::function<bool()> &condition, base::Duration limit) const;
  /// Returns whether a signal has asked the daemon to stop, and takes that signal.
  [[nodiscard]] bool is_stopped() const { return is_stopped_within({}); }
  /// The start command returns soon, whatever happens.
  void on_detached() { has_launcher_ = false; }

 private:
  bool is_stopped_within(std::chrono::milliseconds time) const;

  base::Log log_;
  bool ignores_sigint_;
  bool has_launcher_;
};

}  // namespace sempervivum::daemon
