/// Drives the Router of one vrrp_instance, for the daemon and for the simulation alike.
///
/// The driver turns events (an advert, a timer, new health, a BFD failure, a reload, a stop, an operator's
/// command) into RouterInput values. It passes them to its Router, or to its sync group if it has one
/// (group_driver.hpp). A derived class carries out the effects: vrrp::Instance with sockets and netlink,
/// the simulation with a virtual network.
///
/// Pure: the time is an argument, and nothing is allocated per advert.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "base/rare.hpp"
#include "vrrp/driver/peer_health.hpp"
#include "vrrp/driver/reset_tracker.hpp"
#include "vrrp/driver/tracking.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/router/router.hpp"
#include "vrrp/router/sync_group.hpp"

namespace sempervivum::vrrp {

class GroupDriver;

/// When a stop leaves the VIPs in place until another router has taken over. `unless_notified`: only if no
/// script or FIFO is notified of the stop, because those may rely on running before the peer's scripts.
enum class StopPolicy : std::uint8_t { off, unless_notified, always };

/// Returns the policy that applies under this plan, whose FIFOs concern all instances.
StopPolicy effective_stop_policy(StopPolicy policy, const Plan &plan);

/// The priority of the single advert by which a former master makes the current one announce its VIPs.
inline constexpr base::Priority prompt_priority{1};

/// A router that must not have the VIPs, and why.
struct Refusal {
  HeardAdvert successor;
  /// A VIP that it does not advertise. If there is none, its checks seem to fail.
  std::optional<base::IpAddress> missing_vip{};
};

/// Returns a text such as "10.0.0.8 does not advertise the VIP 10.0.0.101".
std::string to_string(const Refusal &refusal);

class InstanceDriver {
 public:
  InstanceDriver(const InstanceDriver &) = delete;
  InstanceDriver &operator=(const InstanceDriver &) = delete;
  virtual ~InstanceDriver() = default;

  const InstancePlan &plan() const { return plan_; }
  const Router &router() const { return router_; }
  Router &router() { return router_; }
  const Health &health() const { return health_; }
  MemberHealth member_health() const;
  /// Null if the instance is in no sync group.
  GroupDriver *group() const { return group_; }
  /// The last advert other than a resignation or a prompt, and its time. Unlike Router::master() it is kept in every
  /// state.
  const std::optional<HeardAdvert> &last_advert() const { return last_advert_; }
  base::Instant last_advert_at() const { return last_advert_at_; }
  /// Whether the priority of this advert suggests that its sender's checks fail (driver/peer_health.hpp).
  bool seems_to_fail(const HeardAdvert &advert) const;
  /// The same for a sender that is known to have been healthy at the priority `before`.
  bool has_failed_since(base::Priority before, const HeardAdvert &advert) const;
  /// Why the successor of the last switchover was refused, if it was.
  const base::Rare<Refusal> &refusal() const { return refusal_; }
  /// Returns the faults or the refusal behind a decision that has just been made; empty for other decisions.
  std::string cause_of(const Explain &decision) const;
  const ResetTracker &reset_tracker() const { return reset_tracker_; }
  ResetTracker &reset_tracker() { return reset_tracker_; }
  /// When its connections are to be reset, if at all. The members of a sync group wait for the last one, because the
  /// failover may still be undone.
  std::optional<base::Instant> reset_time() const;

  /// Sets the health that start() needs. A member of a sync group is then started by its group.
  void set_initial_health(const Health &health, base::Instant now);
  void start(base::Instant now);
  /// Instead of these two: continues from the state that another process has handed over.
  void resume(const RouterState &memory, const Health &health, base::Instant now);
  /// Makes the instance depend on its own health only: after resume(), or when a reload has dissolved its sync group.
  void run_ungrouped(base::Instant now);
  void reconfigure(InstancePlan plan, base::Instant now);

  /// `missing_vip` is a VIP of ours that the advert does not list (plan_advert.hpp).
  void on_advert(const HeardAdvert &advert, base::Instant now, base::Duration queued_for = {},
                 const std::optional<base::IpAddress> &missing_vip = {});
  /// Takes an advert of the VRID, even one that is rejected, as proof that the link passes packets.
  void on_any_advert(base::Instant now);
  base::Instant link_proven_at() const { return link_proven_at_; }
  void set_link_passes(bool passes, base::Instant now);
  void expire(Timer timer, base::Instant now);
  void set_health(const Health &evaluated, base::Instant now);
  /// Steps down from master without a fault, and takes over again after its skew time unless a peer does.
  void yield(base::Instant now);
  /// BFD has lost this neighbour. With fast_takeover, a backup of that master waits only its skew time.
  void on_neighbour_lost(const base::IpAddress &neighbour, base::Instant now);

  /// Begins a switchover (router/router_switchover.cpp), of the whole sync group if there is one.
  void begin_switchover(const Switchover &switchover, base::Instant now);
  /// Ends the hold after a switchover, and takes over at once if the master has a lower priority.
  void fail_back(base::Instant now);
  /// After a refusal: undoes the switchover of the whole sync group, if the successor would yield to its adverts.
  void take_back(base::Instant now);
  /// Ends the hold of this instance because the checks of `master` fail. It then preempts as configured.
  void end_hold(const HeardAdvert &master, base::Instant now);
  /// Called when a manual failover has held an instance that was not master, which takes no decision of the Router.
  virtual void on_held() {}
  /// Requests a call of on_advert_changed() for the next advert, even if it is unchanged.
  void watch_next_advert() { watches_advert_ = true; }

  /// Whether it is a healthy master that may keep its VIPs through a stop.
  bool may_stop_gracefully(StopPolicy policy) const;
  /// Stops an instance that is in no sync group at shutdown.
  void shut_down(StopPolicy policy, base::Instant now);
  void stop(Event event, base::Instant now);

  /// Passes one input to the Router or to the sync group, and carries out the effects.
  void apply(const RouterInput &input, base::Instant now);

 protected:
  /// `scratch` outlives the driver; all drivers of a thread may share it.
  InstanceDriver(InstancePlan plan, Effects &scratch);

  virtual void on_effect(const Effect &effect) = 0;
  /// Returns whether a script or a FIFO is notified when the instance becomes master.
  virtual bool notifies_master() { return false; }
  // These are called before the Router receives the input.
  virtual void on_new_plan() {}
  virtual void on_new_health(const Health & /*before*/) {}
  virtual void on_hold_ending(const HeardAdvert & /*master*/) {}
  /// Called when a master has decided to resign and to keep its VIPs until a successor advertises.
  virtual void on_resigning() {}
  /// Called after an advert that differs from the one before: the CommandExecutor has to be polled.
  virtual void on_advert_changed() {}
  /// Called when the ResetTracker has changed, in the same call as the decision or the advert.
  virtual void on_reset_changed() {}

 private:
  friend GroupDriver;

  input::SetFault fault_input() const;
  input::DeferPreemption deferral() const;
  bool has_failing_master() const;
  void on_resignation(const HeardAdvert &advert, base::Instant now);
  bool may_be_prompt(const HeardAdvert &advert, base::Instant now);
  bool distrusts_checks(const HeardAdvert &advert);
  void refuse(const Refusal &refusal, base::Instant now);
  void repeat_lost_resignation(base::Instant now);
  void apply_advert(const RouterInput &input, const base::IpAddress &sender, base::Instant now);
  void pass_on(const Effect &effect, base::Instant now);
  void track_reset(const Explain &decision, base::Instant now);

  InstancePlan plan_;
  Router router_;
  Health health_;
  PendingWeights pending_weights_;
  base::Instant link_proven_at_ = base::Instant::min();
  Effects &scratch_;
  GroupDriver *group_ = nullptr;
  /// The index in the sync group.
  std::size_t member_index_ = 0;
  std::optional<HeardAdvert> last_advert_;
  base::Instant last_advert_at_{};
  /// The sender of the last resignation.
  std::optional<base::IpAddress> last_resigned_;
  /// The routers that have resigned, and have not been master since.
  std::vector<base::IpAddress> absent_masters_;
  /// The advert that is being applied, here or in the sync group, comes from one of them.
  bool is_failback_ = false;
  /// When the last advert with the priority of a prompt came.
  base::Instant prompted_at_ = base::Instant::min();
  bool watches_advert_ = false;
  /// The link has been down since adverts could last be sent.
  bool has_lost_link_ = false;
  PeerHealth peers_;
  base::Rare<Refusal> refusal_;
  ResetTracker reset_tracker_;
};

}  // namespace sempervivum::vrrp
