/// Manages the VMACs and ipvlans of the instances. It creates them before the instances start, recreates them when they
/// disappear, and removes them when they are no longer needed.
///
/// A link from an earlier run is reused if it matches the plan, and otherwise replaced or removed. Other interfaces are
/// never touched. A link that is deleted externally is recreated at once, or after a delay if that happens too often
/// (restore_limit.hpp). It is also recreated when its base interface reappears. Each link follows its base interface
/// into and out of a VRF and an interface group.
///
/// If a request fails for a shortage or its reply is lost, the link is compared with its plan and set up again, until
/// that succeeds. Such a removal is repeated until the link is gone or is wanted again.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
#include "event/timers.hpp"
#include "netlink/monitor.hpp"
#include "netlink/socket.hpp"
#include "vrrp/kernel/reconciler.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/plan/virtual_link_plan.hpp"

namespace sempervivum::vrrp {

class VirtualLinks {
 public:
  VirtualLinks(boost::asio::io_context &io, netlink::Socket &socket, netlink::Monitor &monitor, Reconciler &reconciler,
               event::Timers &timers, base::Log log);
  VirtualLinks(const VirtualLinks &) = delete;
  VirtualLinks &operator=(const VirtualLinks &) = delete;
  ~VirtualLinks();

  /// Renames each planned link whose name belongs to a foreign interface. Otherwise the VIPs would be put on that
  /// interface, without a virtual MAC.
  void resolve_name_conflicts(Plan &plan);
  /// Records the links that an earlier run has left as ours, so that their names can be reused.
  void recognise(const std::set<base::InterfaceIndex> &left) { ours_.insert_range(left); }
  /// Of the links that an earlier run has `left`, removes those that `plans` do not name. The others are reused or
  /// replaced later.
  void remove_unplanned(const std::set<base::InterfaceIndex> &left, const std::vector<VirtualLinkPlan> &plans);
  /// Returns whether this run or an earlier one created the link.
  bool is_ours(const netlink::Link &link) const { return ours_.contains(link.index); }
  /// Returns the plan and the link of that name if it has been set up, and otherwise two null pointers.
  std::pair<const VirtualLinkPlan *, const netlink::Link *> find_ready(const std::string &name) const;
  /// Creates the missing links of `plans`. Other links stay until drop_others(), unless they conflict with these.
  /// `ready` is called once every link is up or has failed, or after one second; it is called at once if there is
  /// nothing to wait for. It replaces an earlier callback.
  void set_wanted(std::vector<VirtualLinkPlan> plans, std::function<void()> ready);
  void drop_others();
  /// Must be called for every change.
  void on_netlink_change(const netlink::Change &change);
  /// Removes all links. With `keep` they stay in the kernel.
  void release(bool keep);

  /// Returns whether no removal waits to be repeated.
  bool idle() const { return failed_removals_.empty(); }
  /// Describes the failure that is being retried; empty if there is none.
  std::string failure() const { return retry_.is_failing() ? failure_ : std::string{}; }
  /// Adds the refused settings that SettingsWatch does not check.
  void add_problems(base::Problems &problems) const;

 private:
  struct ManagedLink;
  struct Removal {
    /// The instance for the log line; empty for none.
    std::string owner{};
    std::string name;
    /// If it is 0, the link is identified by its name.
    base::InterfaceIndex index{};
  };
  using Errors = std::span<const netlink::RequestError>;
  using OnReply = void (VirtualLinks::*)(ManagedLink &managed, Errors errors);

  bool can_take(const VirtualLinkPlan &plan, const std::string &name) const;
  std::optional<std::string> name_before(const VirtualLinkPlan &plan) const;
  std::string free_name(const Plan &plan, const VirtualLinkPlan &link) const;
  void remove_conflicting(const std::vector<VirtualLinkPlan> &plans);
  void adapt(ManagedLink &managed, VirtualLinkPlan plan);
  void configure_ipv6(ManagedLink &managed);
  void make(ManagedLink &managed);
  void replace(ManagedLink &managed, const netlink::Link &link);
  void finish(ManagedLink &managed, const netlink::Link &link);
  void reuse(ManagedLink &managed, const netlink::Link &link);
  void on_created(ManagedLink &managed, Errors errors);
  void on_reused(ManagedLink &managed, Errors errors);
  void on_reused_while_down(ManagedLink &managed, Errors errors);
  void report_refused(ManagedLink &managed, Errors errors, std::size_t first);
  void set_up(ManagedLink &managed);
  void on_set_up(ManagedLink &managed, Errors errors);
  void on_base_followed(ManagedLink &managed, Errors errors);
  void follow_base(const ManagedLink &managed);
  void hold_addresses(ManagedLink &managed, const netlink::Link &link);
  void reconcile(ManagedLink &managed);
  void lost(ManagedLink &managed);
  void remove(const ManagedLink &managed);
  void on_link(const netlink::Link &link, bool removed);
  void on_address(const netlink::Address &address);
  bool is_settled(const ManagedLink &managed) const;
  void check_ready(const ManagedLink &managed);
  void notify_if_ready();
  void send(const ManagedLink &managed, netlink::Batch batch, OnReply on_reply);
  void send_removal(Removal removal);
  void set_up_later(ManagedLink &managed, const std::string &why);
  void repeat_after(const std::string &failure);
  void repeat();
  void end_retries_if_done();

  netlink::Socket &socket_;
  netlink::Monitor &monitor_;
  Reconciler &reconciler_;
  event::Timers &timers_;
  base::Log log_;
  /// Keyed by interface name.
  std::map<std::string, std::unique_ptr<ManagedLink>> links_;
  std::set<base::InterfaceIndex> ours_;
  std::function<void()> ready_;
  /// The names of the links that `ready_` waits for.
  std::set<std::string> awaited_;
  event::Alarm ready_timeout_;
  std::vector<Removal> failed_removals_;
  std::string failure_;
  base::Retry retry_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::vrrp
