/// Keeps the addresses, routes and rules of our masters in the kernel.
///
/// Each instance has an `OwnedResources`. If a network manager or an operator deletes a resource that it holds, the
/// instance is told to step down, as in keepalived, so that its scripts can set up again what was lost with the
/// resource. Where no script or FIFO is notified, the resource is restored at once instead, unless that happens too
/// often (restore_limit.hpp). A no_track resource, and a route that another one has replaced, are not restored until
/// the next reload, or until a tracked resource is removed too. A resource that disappeared because its interface went
/// down is restored when the interface comes up. Our own removals, and routes that disappear with an address, do not
/// count.
///
/// If the host's own address is removed together with a VIP, the interface is probably being set up anew. The VIP then
/// waits a moment for that address, because the first address of a network is the source of outgoing packets.
///
/// A resource that the kernel refuses, or whose interface is missing, is retried when the host changes. Refused ones
/// are also retried every few seconds, because not every change is reported (such as another program's route to a
/// gateway). A refusal is logged once, not at each retry.
///
/// A removal that fails is repeated until the resource is gone or is wanted again, even if its `OwnedResources` has
/// been destroyed.
///
/// All changes of one call are sent in one netlink batch. The kernel has applied a batch of ordinary size when the call
/// returns; failures are logged later.
///
/// Thread: the protocol thread only. An `OwnedResources` must not outlive its reconciler.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/rare.hpp"
#include "base/retry.hpp"
#include "event/once_per_turn.hpp"
#include "netlink/monitor.hpp"
#include "netlink/socket.hpp"
#include "vrrp/kernel/expected_removals.hpp"
#include "vrrp/kernel/resource_batch.hpp"
#include "vrrp/kernel/restore_limit.hpp"
#include "vrrp/plan/resources.hpp"

namespace sempervivum::vrrp {

class Reconciler;

/// Resources after their interface names have been resolved.
struct Resolution {
  SharedResources held;
  /// The resources whose interface is missing.
  Resources unresolved;
};

class OwnedResources {
 public:
  /// Called when a resource is removed externally, and is not restored.
  using GiveUp = std::function<void(base::Instant now)>;
  /// Returns whether a script or a FIFO would be notified if the owner became master again.
  using IsNotified = std::function<bool()>;

  /// Whether the resources belong to a master or are static. It selects the log messages.
  enum class Kind : std::uint8_t { resource, static_resource };

  /// Called when missing addresses have been added at last, so that they can be announced.
  using Completed = std::function<void()>;

  OwnedResources(Reconciler &reconciler, GiveUp give_up, Kind kind = Kind::resource, Completed completed = {},
                 IsNotified is_notified = {});
  OwnedResources(const OwnedResources &) = delete;
  OwnedResources &operator=(const OwnedResources &) = delete;
  ~OwnedResources();

  /// Sets the missing resources of `wanted`, and removes the held ones that it does not have. `owner` is the name in
  /// log messages, and must outlive this object. Returns whether an address was added.
  bool hold(const Resources &wanted, const std::string &owner);
  /// Removes the held resources that `wanted` does not have. This is the first half of hold().
  void release_unwanted(const Resources &wanted, const std::string &owner);
  /// Returns whether an interface has changed since hold(). If it was recreated, hold() sets its resources again. The
  /// result is false while a new plan is being applied.
  bool is_outdated() const;
  /// Removes the held resources, and those of `resources` that an earlier run has left.
  void release(const Resources &resources, const std::string &owner);
  /// Restores the held and tracked resources that are missing, regardless of the restore limit.
  void complete();
  /// Calls `then` once the kernel has applied the last request, or at once if it has already. Only the latest callback
  /// is called, and none after release() or destruction.
  void when_applied(std::function<void()> then);
  /// Returns the wanted resources that cannot be set, each with its error text.
  std::vector<std::string> kernel_errors() const;
  /// Sets whether externally removed resources are restored. Turning it on restores all missing ones.
  void set_restoring(bool insistent);

 private:
  friend class Reconciler;
  struct PendingRequest;
  struct KernelError {
    std::string description;
    int code = 0;
  };
  using Refused = std::map<ResourceKey, KernelError>;
  /// The wanted resources that are missing, except those about to be restored. There are rarely any.
  struct Absent {
    /// The resources that wait for an interface.
    Resources unresolved;
    /// The resources that the kernel refused in the last request.
    Refused refused;
    /// The no_track resources that were removed externally, and the replaced routes.
    std::set<ResourceKey> left_alone;
    /// Before this time a resource that is removed externally is restored, even with no_track.
    base::Instant restores_all_until{};
  };
  void set_resolution(Resolution resolution);
  const Resources &held() const { return contents(held_); }
  RestoreLimit &limit(const ResourceKey &key);
  bool waits() const { return absent_ && !absent_->unresolved.empty(); }
  bool is_refused(const ResourceKey &key, int code) const;
  bool leaves_alone(const ResourceKey &key, bool removed);
  bool restore_all_until(base::Instant end);
  void forget_refusals();
  void follow_names();

  Reconciler &reconciler_;
  GiveUp give_up_;
  Completed completed_;
  IsNotified is_notified_;
  Kind kind_;
  bool restoring_ = true;
  const std::string *owner_ = nullptr;
  SharedResources held_;
  base::Rare<Absent> absent_;
  std::uint64_t generation_ = 0;
  /// The last request; null once the kernel has replied.
  PendingRequest *pending_ = nullptr;
  base::Rare<std::map<ResourceKey, RestoreLimit>> limits_;
};

class Reconciler {
 public:
  using RequestObserver = std::function<void(const Resources &removed, const Resources &added)>;
  using RemovalObserver = std::function<void(const std::string &instance, const std::string &text)>;

  Reconciler(boost::asio::io_context &io, netlink::Socket &socket, netlink::Monitor &monitor, base::Log log);
  Reconciler(const Reconciler &) = delete;
  Reconciler &operator=(const Reconciler &) = delete;

  /// Returns whether the kernel has replied to all requests, and no removal is left that a shortage has prevented.
  bool idle() const;
  /// Adds the changes that are being retried. A VIP whose removal has failed, or is waiting in a socket that cannot
  /// send or receive, is critical. Refused additions are in OwnedResources::kernel_errors().
  void add_problems(base::Problems &problems) const;
  /// Returns a number that increases with each change of an interface.
  std::uint64_t generation() const { return generation_; }
  /// Schedules setting all missing resources, including no_track ones, for a reload.
  void compare();
  /// Between these two calls interface names may already refer to links of the next plan, so held resources are not
  /// moved to follow them.
  void begin_change();
  void end_change();
  /// Sets the host's own addresses. They are never removed, and are added without keepalived's protocol.
  void keep_addresses(std::set<OwnAddress> own) { kept_addresses_ = std::move(own); }
  const std::set<OwnAddress> &kept_addresses() const { return kept_addresses_; }
  bool is_kept(const PlannedAddress &address) const { return kept_addresses_.contains(OwnAddress{address}); }
  /// Removes resources that have their link indexes and belong to no OwnedResources.
  void remove(Resources resources, const std::string &owner);
  /// Returns whether any OwnedResources holds the address.
  bool holds(const netlink::AddressKey &address) const;
  /// Returns whether the kernel has refused the address in its last reply.
  bool is_refused(const PlannedAddress &address) const;
  /// Sets the function that is called before each request of an OwnedResources is sent.
  void before_request(RequestObserver observer) { before_request_ = std::move(observer); }
  /// Sets the function that is told when another process has removed a resource of a master.
  void on_removal(RemovalObserver observer) { on_removal_ = std::move(observer); }

 private:
  friend class OwnedResources;

  /// The retry delay after a netlink notification, and the retry interval without one.
  static constexpr base::Duration soon = std::chrono::milliseconds{50};
  static constexpr base::Duration later = std::chrono::seconds{2};
  /// The usual length of keepalived's election after a removal. A VIP waits that long for the host's address.
  static constexpr base::Duration election_time = std::chrono::milliseconds{400};

  struct Removed {
    std::set<netlink::AddressKey> addresses{};
    std::set<netlink::RouteKey> routes{};
    std::set<netlink::Rule> rules{};

    bool has(const PlannedAddress &planned) const { return addresses.contains(planned.address.key()); }
    bool has(const PlannedRoute &planned) const { return routes.contains(planned.route.key()); }
    bool has(const PlannedRule &planned) const { return rules.contains(planned.rule); }
  };
  /// The changes since the last turn of the event loop.
  struct KernelChanges {
    Removed all{};
    /// The part of `all` that we have not caused.
    Removed by_others{};
    /// The routes that another route has replaced.
    Removed replaced{};
    /// An interface has come up, or a retry is due, so any resource may be missing.
    bool everything = false;
    /// Interface names now refer to other links.
    bool names = false;

    /// Returns whether the resource disappeared with an address, and was not deleted explicitly.
    bool explains(const PlannedRoute &planned) const;
    static bool explains(const PlannedAddress &) { return false; }
    static bool explains(const PlannedRule &) { return false; }
  };
  /// Whether a request covers all missing resources of an owner.
  enum class Extent : std::uint8_t { some, all_missing };

  /// Resources that were requested to be removed.
  struct Removal {
    std::string owner;
    OwnedResources::Kind kind = OwnedResources::Kind::resource;
    SharedResources resources;
    /// The errno of the last attempt; 0 before the reply to the first.
    int error = 0;
  };
  class Wanted;

  Resolution resolve(const Resources &wanted, const std::string &owner);
  void send(OwnedResources &owned, ResourceBatch request, const std::string &owner, Extent extent = Extent::some);
  void handle_reply(const OwnedResources::PendingRequest &asked, std::span<const netlink::RequestError> errors);
  void on_success(OwnedResources &owned, const OwnedResources::PendingRequest &asked,
                  const OwnedResources::Refused &refused);
  void log_failure(const std::string &owner, const ResourceBatch::Subject &subject,
                   const netlink::RequestError &error) const;
  void handle_removal_reply(const ResourceBatch::Subjects &subjects, std::span<const netlink::RequestError> errors);
  void repeat();
  void repeat_removals();
  void send_removal(Removal removal);
  void end_retries_if_done();
  std::vector<Removal> overdue_removals() const;
  void exclude_kept(Resources &removed) const;
  void exclude_absent(Resources &removed) const;
  void follow_routes();
  bool is_present(const PlannedAddress &planned) const;
  bool is_present(const PlannedRoute &planned) const;
  bool is_present(const PlannedRule &planned) const;
  bool can_exist(const PlannedAddress &planned) const;
  bool can_exist(const PlannedRoute &planned) const;
  static bool can_exist(const PlannedRule &) { return true; }
  bool is_named(base::InterfaceIndex link, std::string_view name) const;
  bool is_in_place(const Resources &held) const;
  void on_netlink_change(const netlink::Change &change);
  void on_netlink_change(const netlink::RouteChange &change);
  void follow_host_addresses(const netlink::Change &change);
  void record_dropped_routes(const KernelChanges &gone);
  void restore_all();
  template <class Planned>
  void gather(OwnedResources &owned, const std::vector<Planned> &held, const KernelChanges &gone,
              std::vector<Planned> &missing) const;
  Resources missing(OwnedResources &owned, const KernelChanges &gone) const;
  void restore(OwnedResources &owned, Resources missing, const KernelChanges &gone, base::Instant now);
  bool may_restore(OwnedResources &owned, const ResourceKey &key, const std::string &what, base::Instant now);
  void report_removal(const OwnedResources &owned, const std::string &text) const;
  bool awaits_host_address(const PlannedAddress &planned) const;
  void compare_all(base::Duration pause = soon);
  void schedule_retry(base::Duration pause);
  void retry();

  netlink::Socket &socket_;
  netlink::Monitor &monitor_;
  base::Log log_;
  RequestObserver before_request_;
  RemovalObserver on_removal_;
  /// The OwnedResources that hold a resource or wait for an interface.
  std::set<OwnedResources *> all_owned_;
  std::uint64_t generation_ = 1;
  KernelChanges gone_;
  /// Why routes and rules cannot be monitored, if so.
  std::optional<base::SystemError> follow_error_;
  bool follows_routes_ = false;
  std::set<OwnAddress> kept_addresses_;
  ExpectedRemovals expected_;
  /// Held routes that the kernel has dropped with an address. It does not report that; the monitor
  /// finds it out later by reading all routes.
  std::set<netlink::RouteKey> dropped_routes_;
  /// When the host last lost an IPv4 address of its own in a network, for `election_time`.
  std::map<std::pair<base::InterfaceIndex, netlink::Prefix>, base::Instant> host_addresses_lost_;
  /// The OwnedResources with a resource that the kernel has refused.
  std::set<OwnedResources *> refused_;
  /// One entry for each unanswered request that removes something, oldest first.
  std::deque<Removal> sent_removals_;
  std::vector<Removal> failed_removals_;
  /// True between begin_change() and end_change().
  bool changes_ = false;
  /// The next retry covers all OwnedResources, not only the refused ones.
  bool compares_ = false;
  boost::asio::steady_timer retry_timer_;
  /// The time of the next retry.
  std::optional<base::Instant> retry_at_;
  /// Repeats failed removals, and whatever a shortage has prevented.
  base::Retry retry_;
  event::OncePerTurn restore_later_;
  base::Lifeline lifeline_;
  netlink::Subscription subscription_;
  netlink::Subscription route_subscription_;
};

}  // namespace sempervivum::vrrp
