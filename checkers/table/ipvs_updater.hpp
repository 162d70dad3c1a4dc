/// Writes the changes of the virtual servers to the IPVS table. It remembers what they have wanted so far and sends
/// only the differences, so servers, weights and settings that another program has changed stay as they are. A service
/// that another program has removed is restored by a reload, and when a request fails because of it.
///
/// If a request fails for a shortage or its reply is lost, the table is read again and compared in the scope of that
/// change, until they agree. Such a failure is logged once. A change that the kernel refuses is tried again with the
/// next update of its service, and at a reload.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
#include "checkers/table/own_changes.hpp"
#include "checkers/table/table_scope.hpp"
#include "netlink/ipvs_table.hpp"

namespace sempervivum::checkers {

class IpvsUpdater {
 public:
  /// `ipvs_table` is the current table.
  IpvsUpdater(boost::asio::io_context &io, netlink::IpvsTable table, netlink::IpvsTableState ipvs_table, base::Log log);

  /// Makes start() or reload() remove those of the services that it is not given.
  void mark_as_ours(std::set<netlink::IpvsServiceKey> keys) { former_.merge(keys); }
  /// The table that the constructor got. It is empty after flush() and start().
  const netlink::IpvsTableState &table_at_start() const { return at_start_; }
  /// Makes the `enforced` services match `desired` entirely. The other services are only added if they are missing.
  void start(netlink::IpvsTableState desired, const std::set<netlink::IpvsServiceKey> &enforced);

  /// Applies what has changed in the services of `desired`, and leaves all others unchanged.
  void update(netlink::IpvsTableState desired);
  /// Like update(), but also restores missing services, and removes our services that `desired` lacks.
  void reload(netlink::IpvsTableState desired);
  /// Undoes the changes of other programs within the scope.
  void enforce(const TableScope &scope);
  /// Removes our services.
  void remove_services();

  /// Returns our services as they are wanted, and the kernel's other services if the table can be read.
  netlink::IpvsTableState known_table();
  /// Whether the kernel has accepted every change of the service.
  bool is_settled(const netlink::IpvsServiceKey &key) const;
  /// Returns the services that are settled, as they are wanted.
  netlink::IpvsTableState settled_table() const;
  /// Returns the first change that the kernel has refused in each of our services, with the reason.
  std::map<netlink::IpvsServiceKey, std::string> kernel_errors() const;
  /// Records the changes that are sent from now on, for as long as the result lives.
  std::shared_ptr<OwnChanges> record_changes();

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
  /// Adds the changes that are being retried.
  void add_problems(base::Problems &problems) const;

 private:
  struct Batch {
    std::vector<netlink::IpvsChange> changes;
    /// What must be compared if a change fails.
    TableScope scope;
    /// The batch follows a failure or a comparison. If the table is again not as expected, the next attempt waits.
    bool is_repair = false;
  };

  void send_within(TableScope scope, const netlink::IpvsTableState &actual, bool is_repair = false);
  void send(Batch batch);
  void handle_errors(const Batch &batch, std::span<const netlink::RequestError> errors);
  void give_up(const Batch &batch, const netlink::RequestError &error);
  void on_answered();
  void send_timeouts();
  [[nodiscard]] bool must_repeat(std::string action, int code, const std::string &why);
  void report_retry(std::string action, const std::string &why);
  void repeat();
  void compare_doubtful();
  void check_complete();
  bool has_doubts() const { return !doubtful_.empty() || doubts_flush_ || doubts_timeouts_; }

  netlink::IpvsTable table_;
  netlink::IpvsTableState at_start_;
  std::set<netlink::IpvsServiceKey> former_;
  /// Our services, as the virtual servers last wanted them.
  netlink::IpvsTableState wanted_;
  /// The batches that the kernel has not answered yet. A flush counts as an empty one.
  std::list<Batch> unanswered_;
  netlink::IpvsTimeouts configured_timeouts_;
  /// The kernel's values before the first timeout was configured.
  std::optional<netlink::IpvsTimeouts> original_timeouts_;
  /// The timeouts that may differ from the original ones are not 0 here.
  netlink::IpvsTimeouts changed_timeouts_;
  /// Where the kernel's table must still be compared with `wanted_`.
  TableScope doubtful_;
  /// That comparison is made as soon as all batches are answered.
  bool comparison_waits_ = false;
  /// The changes that the kernel has refused.
  TableScope refused_;
  /// An entry is valid while `refused_` has its service.
  std::map<netlink::IpvsServiceKey, std::string> refusal_texts_;
  std::vector<std::weak_ptr<OwnChanges>> recorders_;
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
