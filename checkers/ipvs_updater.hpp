/// Keeps the IPVS table in the state that the virtual servers require. It caches the table and sends only differences.
/// An entry that another program has removed is restored when a request fails because of it.
///
/// Thread: that of the io_context.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "base/log.hpp"
#include "netlink/ipvs_table.hpp"

namespace sempervivum::checkers {

class IpvsUpdater {
 public:
  /// `picture` is the current table.
  IpvsUpdater(netlink::IpvsTable table, netlink::IpvsTableState picture, base::Log log)
      : table_{std::move(table)}, actual_{std::move(picture)}, log_{log} {}

  /// Adds or updates the services in `desired`, and leaves all others unchanged.
  void update(netlink::IpvsTableState desired);
  /// Adds or updates the services in `desired`, and removes our other services.
  void update_and_prune(netlink::IpvsTableState desired);

  /// Reads the table again, because other programs may have changed it.
  void reread_table();
  /// The cached table.
  const netlink::IpvsTableState &picture() const { return actual_; }

  void flush();
  /// A timeout of 0 that an earlier call had set returns to the kernel's original value.
  void set_timeouts(const netlink::IpvsTimeouts &timeouts);
  const std::optional<netlink::IpvsTimeouts> &original_timeouts() const { return original_timeouts_; }
  /// A successor calls this before set_timeouts(), because the kernel already has the configured values.
  void restore_original_timeouts(const netlink::IpvsTimeouts &timeouts) { original_timeouts_ = timeouts; }

  /// Calls `done` once all requests so far have been answered.
  void drain(std::function<void()> done);

 private:
  void record_desired(netlink::IpvsTableState &&desired);
  /// Sends the changes and tries to repair failures, unless the changes are themselves a repair.
  void send_changes(std::vector<netlink::IpvsChange> changes, bool is_repair = false);
  void handle_errors(std::span<const netlink::IpvsChange> changes, std::span<const netlink::RequestError> errors,
                     bool is_repair);
  void give_up(const netlink::IpvsChange &change, const netlink::RequestError &error);
  netlink::Socket::Done error_logger(std::string action);

  netlink::IpvsTable table_;
  netlink::IpvsTableState actual_;
  std::set<netlink::IpvsServiceKey> ours_;
  netlink::IpvsTimeouts configured_timeouts_;
  /// The kernel's values before the first timeout was configured.
  std::optional<netlink::IpvsTimeouts> original_timeouts_;
  base::Log log_;
};

}  // namespace sempervivum::checkers
