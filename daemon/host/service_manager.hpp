/// Reports the daemon's state to systemd with the sd_notify protocol, one datagram per message.
///
/// libsystemd is not used, because loading it would add noticeably to the startup time.
#pragma once

#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/fd.hpp"

namespace sempervivum::daemon {

class ServiceManager {
 public:
  /// Without a service manager, all notifications are dropped.
  ServiceManager() = default;

  /// Reads NOTIFY_SOCKET and WATCHDOG_USEC and removes them from the environment, so that children and scripts cannot
  /// send notifications in the daemon's name.
  static ServiceManager from_environment();

  /// Reports that the startup or a reload is complete.
  void ready() const;
  void reloading() const;
  void stopping() const;
  /// Sets the line that `systemctl status` shows.
  void status(std::string_view text) const;
  /// Reports the errno with which the service fails.
  void failed(int error) const;
  /// Returns the period within which alive() must be called, or zero if the watchdog is off.
  base::Duration watchdog() const { return watchdog_; }
  void alive() const;
  /// Puts one end of a socket pair into systemd's fd store (FileDescriptorStoreMax=) and returns the other. That end
  /// reaches end of file when the service is stopped, but not when it is restarted.
  base::UniqueFd store_socket() const;

 private:
  explicit ServiceManager(std::string path);
  void notify(std::string_view state, base::Fd file = {}) const;

  std::string path_;
  base::UniqueFd socket_;
  base::Duration watchdog_{0};
};

}  // namespace sempervivum::daemon
