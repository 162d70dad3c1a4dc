/// Passes the holds and the maintenance of the VRRP process on to its successor at a handover.
///
/// The parent stores them (parent/override_store.hpp), but a process that waits for a handover has no parent. The
/// successor's configuration may still rename its instances. So the old process writes the files itself before it
/// confirms that configuration, and the successor reads them afterwards.
///
/// Thread: that of the io_context. A side thread writes the files.
#pragma once

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "base/log.hpp"
#include "event/worker.hpp"
#include "vrrp/driver/instance_overrides.hpp"

namespace sempervivum::daemon {

class OverrideRelay {
 public:
  /// `control_socket` decides the paths of the files. If it is empty, there are none.
  OverrideRelay(boost::asio::io_context &io, base::Log log, std::string control_socket);

  /// Returns nothing if the files cannot be read. It waits for the disk, so call it before the handover.
  std::optional<vrrp::InstanceOverrides> read() const;

  void on_parent_leaving() { has_parent_ = false; }
  void on_change(const vrrp::InstanceOverrides &overrides);
  /// Writes what has changed since the parent has left, and then calls `done`, at once or from the loop.
  void write(const std::function<void()> &done);

 private:
  boost::asio::io_context &io_;
  base::Log log_;
  std::string control_socket_;
  bool has_parent_ = true;
  std::optional<vrrp::InstanceOverrides> unwritten_;
  event::Worker writer_{std::chrono::milliseconds{100}};
};

}  // namespace sempervivum::daemon
