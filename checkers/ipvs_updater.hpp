/// Keeps the IPVS table in the state that the virtual servers require. It caches the table and sends only differences.
/// An entry that another program has removed is restored when a request fails because of it.
///
/// If a request fails for a shortage or its reply is lost, the table is read again and the services concerned are
/// compared with it, until they agree. Such a failure is logged once.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/retry.hpp"
#include "netlink/ipvs_table.hpp"

namespace sempervivum::checkers {

class IpvsUpdater {
 public:
  /// `ipvs_table` is the current table.
  IpvsUpdater(boost::asio::io_context &io, netlink::IpvsTable table, netlink::IpvsTableState ipvs_table, base::Log log);

  /// Adds or updates the services in `desired`, and leaves all others unchanged.
  void update(netlink::IpvsTableState desired);
  /// Adds or updates the services in `desired`, and removes our other services.
  void update_and_prune(netlink::IpvsTableState desired);

  /// Counts the services as ours, although this object has not added them.
  void mark_as_ours(std::set<netlink::IpvsServiceKey> keys) { ours_.merge(keys); }

  /// Reads the table again, because other programs may have changed it.
  void reread_table();
  /// The cached table.
  const netlink::IpvsTableState &cached_table() const { return actual_; }

  void flush();
  /// A timeout of 0 that an earlier call had set returns to the kernel's original value.
  void set_timeouts(const netlink::IpvsTimeouts &timeouts);
  const std::optional<netlink::IpvsTimeouts> &original_timeouts() const { return original_timeouts_; }
  /// A successor calls this before set_timeouts(), because the kernel already has the configured values.
  void restore_original_timeouts(const netlink::IpvsTimeouts &timeouts) { original_timeouts_ = timeouts; }

  /// Calls `done` once all requests so far have been answered.
  void drain(std::function<void()> done);
  /// Like drain(), but also waits until no change is left to repeat. It replaces an earlier callback.
  void when_complete(std::function<void()> done);
  /// Describes the changes that are being retried.
  std::vector<std::string> retries() const;

 private:
  void record_desired(netlink::IpvsTableState &&desired);
  /// Sends the changes and tries to repair failures, unless the changes are themselves a repair.
  void send_changes(std::vector<netlink::IpvsChange> changes, bool is_repair = false);
  void handle_errors(std::span<const netlink::IpvsChange> changes, std::span<const netlink::RequestError> errors,
                     bool is_repair);
  void give_up(const netlink::IpvsChange &change, const netlink::RequestError &error);
  void send_timeouts();
  [[nodiscard]] bool must_repeat(std::string action, int code, const std::string &why);
  void repeat();
  void compare_doubtful();
  void check_complete();
  bool has_doubts() const { return !doubtful_.empty() || doubts_ours_ || doubts_flush_ || doubts_timeouts_; }

  netlink::IpvsTable table_;
  netlink::IpvsTableState actual_;
  std::set<netlink::IpvsServiceKey> ours_;
  netlink::IpvsTimeouts configured_timeouts_;
  /// The kernel's values before the first timeout was configured.
  std::optional<netlink::IpvsTimeouts> original_timeouts_;
  /// The timeouts that may differ from the original ones are not 0 here.
  netlink::IpvsTimeouts changed_timeouts_;
  /// The services whose entries may differ from the cache. Those that are not ours must be removed.
  std::set<netlink::IpvsServiceKey> doubtful_;
  /// All our services are doubtful.
  bool doubts_ours_ = false;
  /// All services in the kernel are doubtful.
  bool doubts_flush_ = false;
  bool doubts_timeouts_ = false;
  /// The failure that began the current retries.
  std::string failure_;
  std::function<void()> on_complete_;
  base::Log log_;
  base::Retry retry_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::checkers
