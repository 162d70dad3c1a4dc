/// Reports the daemon's state to systemd with the sd_notify protocol, one datagram per message.
///
/// It never blocks. Of the messages that cannot be sent yet, the latest of each kind waits for flush().
///
/// libsystemd is not used, because loading it would add noticeably to the startup time.
#pragma once

#include <sys/types.h>

#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "base/clock.hpp"
#include "base/fd.hpp"

namespace sempervivum::daemon {

/// Returns whether systemd has connected this standard stream to the journal.
bool is_journal_stream(base::Fd stream);

class ServiceManager {
 public:
  /// Without a service manager, all notifications are dropped.
  ServiceManager() = default;

  /// Reads NOTIFY_SOCKET, WATCHDOG_USEC and SEMPERVIVUM_UNIT and removes them from the environment, so that children
  /// and scripts cannot act in the daemon's name.
  static ServiceManager from_environment();

  bool is_present() const { return !path_.empty(); }
  /// Returns the name of a unit that cleans up after its daemon, or an empty string.
  const std::string &unit() const { return unit_; }

  /// Reports that another process is the main process from now on. A unit of Type=notify needs this if its command
  /// lacks --dont-fork. Nothing is sent unless systemd has started this process itself, because the environment may
  /// otherwise be that of another service.
  void continues_as(pid_t process);
  /// Reports that the startup or a reload is complete.
  void ready();
  void reloading();
  void stopping();
  /// Asks for at least this much more time for the stop. systemd 236 and later grant it.
  void extend_timeout(base::Duration time);
  /// Sets the line that `systemctl status` shows.
  void status(std::string_view text);
  /// Reports the errno with which the service fails.
  void failed(int error);
  /// Returns the period within which alive() must be called, or zero if the watchdog is off.
  base::Duration watchdog() const { return watchdog_; }
  void alive();
  /// Puts one end of a socket pair into systemd's fd store (FileDescriptorStoreMax=) and returns the other. That end
  /// reaches end of file when the service is stopped, but not when it is restarted.
  base::UniqueFd store_socket() const;

  /// Sets the callback for when a message is left waiting. It must see to a later call of flush().
  void when_unsent(std::function<void()> callback) { on_unsent_ = std::move(callback); }
  void flush();

 private:
  explicit ServiceManager(std::string path);
  void notify(std::string state);
  /// Returns false if a shortage has prevented it. After any other failure there is no service manager to notify.
  [[nodiscard]] bool send(std::string_view state, base::Fd file = {}) const;

  std::string path_;
  std::string unit_;
  base::UniqueFd socket_;
  base::Duration watchdog_{0};
  std::deque<std::string> unsent_;
  std::function<void()> on_unsent_;
};

}  // namespace sempervivum::daemon
