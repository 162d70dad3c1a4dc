/// The virtual router: RFC 9568 section 6.4 as a pure state machine.
///
/// Time and inputs are arguments, and effects are returned as values. A Router has no clock or socket, and allocates
/// nothing in an election. One Router is one vrrp_instance. InstanceDriver drives it, in the daemon and in the
/// simulation.
///
/// Times (RFC 9568 section 6.1, as keepalived has them):
///   skew time            v2: (256 - priority) / 256 s
///                        v3: (256 - priority) * master advert interval / 256
///   master down interval down_timer_adverts * master advert interval + skew
/// v3 backups use the master's advertised interval; v2 backups use their own.
///
/// router_rules.cpp has the rules, and lists what each input does besides them. A master that has stalled or is
/// listening may first become backup (survives_stall()), and then follows the rules of a backup.
///
/// Every decision produces exactly one Explain. Routine inputs (an advert of the known master, a periodic advert)
/// produce none.
///
/// The effects of becoming master are, in order: SendAdvert, AddAddresses, Announce, timers, Explain, Notify. Those of
/// leaving for a fault or a stop are: one SendAdvert{0}, RemoveAddresses, timers, Explain, Notify. A master that loses
/// to a better one does not resign. A member of a sync group needs the group's permission (sync_group.hpp).
///
/// A master that was not scheduled for too long steps down only if a queued advert shows that a peer has taken over
/// (router_stall.cpp). A backup whose master down timer fires late waits its skew time once more, because its master
/// may have been paused too.
///
/// After a manual failover (router_switchover.cpp) the router is a held backup: it does not preempt until it has been
/// master again. Its skew time is longer than that of any ordinary backup, unless it has a single unicast peer.
///
/// With `fast_failover` a master advertises a lower priority at once, and a backup waits less (router_fast.cpp).
///
/// RemoveAddresses is also the first effect of Start unless the router becomes master at once, because a previous run
/// may have left VIPs behind.
#pragma once

#include <optional>
#include <utility>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/strong.hpp"
#include "vrrp/router/effect.hpp"
#include "vrrp/router/router_config.hpp"
#include "vrrp/router/router_input.hpp"
#include "vrrp/router/router_state.hpp"

namespace sempervivum::vrrp {

class Router {
 public:
  /// `own_address` is the source address of our adverts, for the tie-break.
  Router(const RouterConfig &config, const base::IpAddress &own_address);

  // The state.

  State state() const { return vars_.state; }
  base::Priority priority() const { return vars_.priority; }
  const RouterConfig &config() const { return vars_.config; }
  /// Returns the current master; nothing in the states master and fault, and before the first advert.
  const std::optional<HeardAdvert> &master() const { return vars_.master; }

  // The start.

  /// Implements vrrp_startup_delay; call it before the start. Adverts are ignored until `end`. From then on a backup
  /// waits its master down interval before it becomes master, or one advert interval if it starts_as_master().
  void set_startup_delay(base::Instant end) { vars_.startup_delay_ends = end; }
  /// Staggers the adverts of routers that become master together, so that they overflow no peer's receive buffer. The
  /// index `stagger_index` assigns the router to a batch. A later batch sends its second advert earlier, by less than
  /// half an interval, and keeps that phase.
  void set_stagger_index(std::uint16_t stagger_index) { vars_.stagger_index = stagger_index; }
  /// Starts the protocol. A router that is not ready stays in init or fault until SetReady. Before its start a router
  /// ignores adverts, timers, Yield and Stop, and the inputs that set a value have no effects.
  void apply(const input::Start &input, base::Instant now, Effects &effects);
  void apply(const input::SetReady &input, base::Instant now, Effects &effects);
  /// Replaces Start after a handover: continues from `before`, with a master's VIPs still configured. The caller then
  /// reports the health with SetFault.
  void resume(const RouterState &before, base::Instant now, Effects &effects);
  bool started() const { return vars_.started; }
  /// Returns whether it is an owner that becomes master at its start without an election.
  bool starts_as_master() const { return is_owner() && !vars_.config.owner_starts_as_backup; }

  // The health and the host.

  void apply(const input::SetFault &input, base::Instant now, Effects &effects);
  /// An owner's priority of 255 never changes.
  void apply(const input::SetPriority &input, base::Instant now, Effects &effects);
  /// While it defers preemption, a backup follows a master of any priority, as a held one does. It still takes over
  /// from a master that resigns or falls silent, and its preempt_delay runs.
  void apply(const input::DeferPreemption &input, base::Instant now, Effects &effects);
  /// Returns whether the master advertises a lower priority than it did before.
  bool has_fallen_master() const;
  void apply(const input::SetOwnAddress &input);
  /// While its link does not pass packets a backup does not take over (driver/link_waiter.hpp).
  void apply(const input::SetLinkPasses &input, base::Instant now, Effects &effects);
  bool awaits_link() const { return vars_.link_blocked_at != never; }
  /// Steps down from master without a fault: resigns, removes the VIPs and waits for an election. Ignored in other
  /// states.
  void apply(const input::Yield &input, base::Instant now, Effects &effects);

  // Adverts and timers.

  void apply(const input::Advert &input, base::Instant now, Effects &effects);
  /// A timer that has since been cancelled or re-armed is ignored. If needs_queued_adverts(), the caller first passes
  /// the adverts that have arrived.
  void apply(const input::Expire &input, base::Instant now, Effects &effects);
  std::optional<base::Instant> deadline(Timer timer) const {
    const auto at = vars_.deadlines[std::to_underlying(timer)];
    return at == never ? std::nullopt : std::optional{at};
  }
  base::Duration skew_time() const;
  base::Duration master_down_interval() const;

  // Stalls (router_stall.cpp).

  /// Returns when it last advertised as master, and when a peer can take over because no further advert has come.
  base::Instant last_advertised() const { return vars_.stall_deadline - peer_down_interval(); }
  base::Instant earliest_takeover() const { return vars_.stall_deadline; }
  /// Returns whether it is a master whose next timer decides by the adverts that have arrived.
  bool needs_queued_adverts(base::Instant now) const { return vars_.state == State::master && !is_steady_master(now); }
  /// Returns whether it is a master that has stalled and has found the advert of a successor. Its next timer makes it
  /// a backup.
  bool is_replaced() const { return vars_.state == State::master && vars_.successor.has_value(); }
  /// Returns whether it is a master that sends no adverts until it knows that there is no other.
  bool listens() const { return vars_.phase == MasterPhase::listening; }

  // Early takeovers (router_fast.cpp).

  /// BFD has lost the master: a backup takes over after its skew time, unless an advert arrives first.
  void apply(const input::LoseMaster &input, base::Instant now, Effects &effects);
  /// Returns the time of the event that caused RunScripts, for as long as their result can shorten the wait.
  std::optional<base::Instant> scripts_wanted_at() const;
  /// Every track script has passed in a run that began at or after scripts_wanted_at().
  void apply(const input::ConfirmScripts &input, base::Instant now, Effects &effects);
  /// Ends the wait of a backup that was master until a moment ago, and has heard no other router since.
  void apply(const input::Reclaim &input, base::Instant now, Effects &effects);

  // Sync groups (sync_group.hpp).

  /// A router that may not become master stays backup, and sets wants_master() instead. This also applies to an owner.
  void apply(const input::SetMayBecomeMaster &input);
  /// Returns whether this backup would have taken over, and has accepted no master since.
  bool wants_master() const { return vars_.wants_master; }
  /// Goes from backup to master with the group. Ignored in other states.
  void apply(const input::JoinMaster &input, base::Instant now, Effects &effects);
  /// Goes from master to backup with the group, without resigning, because another node is already master. Ignored in
  /// other states.
  void apply(const input::JoinBackup &input, base::Instant now, Effects &effects);
  /// Announces the VIPs because another member has heard a lower priority master. Ignored in other states.
  void apply(const input::JoinAnnouncement &input, base::Instant now, Effects &effects);

  // The switchover (router_switchover.cpp).

  /// Once another router is master, this one is a held backup, or in fault with `for_fault`. If none takes over, it
  /// stays master unless the switchover is forced.
  void apply(const input::BeginSwitchover &input, base::Instant now, Effects &effects);
  /// Ends the switchover with the sync group, without a successor of its own. Ignored outside a switchover.
  void apply(const input::JoinSwitchover &input, base::Instant now, Effects &effects);
  /// Returns whether a switchover is under way: the master has resigned, and keeps its VIPs until a successor
  /// advertises.
  bool in_switchover() const { return vars_.phase == MasterPhase::switching_over; }
  /// Returns the maximum time that another router needs to take over.
  base::Duration succession_time() const;
  /// Returns whether an advert received now would end a switchover that is neither forced nor refused.
  bool may_refuse_successor(base::Instant now) const;
  /// Lets the switchover end in an ordinary backup, without a hold or a fault, because it is to be undone.
  void apply(const input::RefuseSuccessor &input, base::Instant now, Effects &effects);
  /// Returns whether the sender of `master` would yield to an advert of ours with this priority.
  bool would_unseat(const HeardAdvert &master, base::Priority priority) const {
    return priority == master.priority ? vars_.own_address > master.sender : priority > master.priority;
  }
  /// Goes from backup to master at once, whatever nopreempt says. Ignored in other states.
  void apply(const input::TakeBack &input, base::Instant now, Effects &effects);

  // The hold after a switchover, and the failback.

  bool is_held_backup() const { return vars_.held; }
  /// Returns whether, after a forced switchover, it must not take over until another router has been master.
  bool awaits_other() const { return vars_.awaits_other; }
  /// Restores the hold of a previous process. The router must not be master.
  void apply(const input::RestoreHold &input);
  /// Ends the hold, so that the router preempts as configured. A switchover that is under way is cancelled.
  void apply(const input::ReleaseHold &input, base::Instant now, Effects &effects);
  /// Returns whether it is the backup of a master with a lower priority.
  bool outranks_master() const;
  /// Takes over at once if outranks_master().
  void apply(const input::Preempt &input, base::Instant now, Effects &effects);

  // The reload (router_reload.cpp).

  /// The state and the timers are kept; deadlines that depend on changed values (interval, skew) move by the
  /// difference. A new base priority shifts the effective one likewise; if weights clamp it, the caller follows with
  /// SetPriority.
  void apply(const input::Reconfigure &input, base::Instant now, Effects &effects);

  // The stop (router_stop.cpp).

  /// Stops the protocol; a master resigns.
  void apply(const input::Stop &input, base::Instant now, Effects &effects);
  /// Like Stop, but a master keeps its VIPs until a successor advertises.
  void apply(const input::StopGracefully &input, base::Instant now, Effects &effects);
  bool in_graceful_stop() const { return vars_.phase == MasterPhase::stopping; }

  // Recording and replay (input_record.hpp).

  /// Restores a router from a snapshot.
  explicit Router(RouterState snapshot) : vars_{std::move(snapshot)} {}
  const RouterState &snapshot() const { return vars_; }
  /// Sets the observer of inputs and decisions, which must outlive the router; null removes it.
  void set_observer(RouterObserver *observer) { observer_ = observer; }
  /// Returns when a master last advertised, or when a backup's master down timer started; nothing in other states.
  std::optional<base::Instant> renewed() const;

 private:
  /// What selects a rule. The trigger of an advert depends on how its priority compares with ours. The handler breaks a
  /// tie by address where that matters.
  enum class Trigger : std::uint8_t {
    start,
    fault,
    resignation_received,
    lower_received,
    equal_received,
    higher_received,
    advert_due,
    master_down,
    preempt_delay_over,
    master_lost,
    announce_again_due,
    announce_refresh_due,
    announce_lower_due,
    yield,
    join_master,
    join_backup,
    join_announcement,
    preempt,
    take_back,
    release_hold,
    stop,
  };
  static constexpr std::size_t trigger_count = std::to_underlying(Trigger::stop) + 1;

  /// One input with its arguments, for the duration of one call.
  struct Step {
    base::Instant now;
    Effects &effects;
    const HeardAdvert *advert = nullptr;
    base::Duration queued_for{};
    /// When the timer that fired was due.
    base::Instant due{};
    Event ending = Event::stop;
    /// For a fault or a yield: whether this router or its sync group is the cause.
    Why why = Why::faulted;
    /// The length of a stall that the decision is to name.
    base::Duration stall{};
  };
  /// The fast path: an advert equal to the master's previous one only restarts the master down timer with `wait`.
  struct Routine {
    base::Duration wait;
    /// An advert that arrives with less time left than this is a near failover, and takes the full path.
    base::Duration near_failover_margin;
  };
  /// The time per router between two batches of adverts. A peer reads one batch before the next arrives.
  static constexpr std::chrono::milliseconds batch_time_per_router{1};

  using Handler = void (Router::*)(Step &);
  struct Rules;

  // From an input to the handler of its trigger.
  void report(const RouterInput &input, base::Instant now = {}) const {
    if (observer_ != nullptr) observer_->on_input(*this, input, now);
  }
  bool should_record(const HeardAdvert &advert, base::Instant now) const;
  /// Returns whether it is a master in the normal phase that has not stalled. Its timers then decide nothing.
  bool is_steady_master(base::Instant now) const {
    return vars_.state == State::master && vars_.phase == MasterPhase::normal && now < vars_.stall_deadline;
  }
  void handle(Trigger trigger, Step step);
  /// Returns null if no rule applies.
  Handler handler_of(Trigger trigger) const;
  void apply_flags(Step step);
  Trigger rank(const HeardAdvert &advert) const;
  bool accepts_advert(const HeardAdvert &advert) const;
  bool is_owner() const { return vars_.priority == base::owner_priority; }
  bool in_startup_delay(const Step &step) const { return step.now < vars_.startup_delay_ends; }
  bool skips_election(State from) const;
  base::Duration first_wait(State from, const Step &step) const;

  // Init and fault.
  void begin(Step &step);
  void enter_fault(Step &step);
  void end(Step &step);

  // Backup.
  void await_resigned(Step &step);
  void await_lost(Step &step);
  void wait_skew_time(Why why, Step &step);
  void follow(Step &step);
  void on_lower_priority(Step &step);
  void accept_master(Step &step);
  base::Duration near_failover_margin() const;
  bool nearly_took_over(base::Instant at) const;
  void explain_near_failover(bool arrived_in_time, Step &step) const;
  bool is_routine(const HeardAdvert &advert, base::Instant now) const;
  void allow_preemption(Step &step);
  void stop_preempting(Step &step);
  base::Duration stall_threshold() const;
  void master_is_down(Step &step);
  void await_group(Step &step);
  void take_over(Step &step);

  // Fast failover.
  bool is_new_peer(const HeardAdvert &advert) const;
  void count_peer(const HeardAdvert &advert);
  bool is_one_of_pair() const { return vars_.config.unicast_peers <= 1 && !vars_.heard_several; }
  bool is_below_peak(const HeardAdvert &advert) const;
  bool has_master_fallen(const HeardAdvert &advert) const;
  bool is_taking_over_early() const { return vars_.scripts_wanted_at != never || vars_.full_deadline != never; }
  void take_over_early_after_resignation(Why why, Step &step);
  void take_over_early(Step &step);
  void shorten_wait(Step &step);

  // Master.
  void answer_resignation(Step &step);
  void stay_master(Step &step);
  void announce_against_rival(Step &step);
  void break_tie(Step &step);
  bool other_owner_persists(const Step &step);
  void restore_ownership(const HeardAdvert &advert, Step &step);
  void lose_election(Step &step);
  void send_scheduled(Step &step);
  void announce_again(Step &step);
  void announce_refresh(Step &step);
  void announce_lower(Step &step);
  void step_down(Step &step);
  void fall_back(Step &step);
  void resume_adverts(Step &step);

  // After a stall.
  base::Duration advert_delay(base::Instant now) const;
  bool has_missed_adverts(base::Instant now) const;
  bool survives_stall(Trigger trigger, Step &step);
  bool survives_by_queued_adverts(Trigger trigger, Step &step);
  bool survives_by_listening(Trigger trigger, Step &step);
  void look_for_successor(Step &step);
  void follow_successor(Step &step);
  void continue_after_stall(Step &step);
  void step_down_after_stall(Step &step);
  void listen_as_master(Step &step);
  void listen_until(base::Instant end, Step &step);
  void listen_for_successor(Step &step);

  // The graceful stop.
  bool awaits_successor() const { return in_graceful_stop() || in_switchover(); }
  /// An advert that was in flight when we resigned does not prove a takeover.
  bool is_successor(const Step &step) const { return step.now > vars_.resigned_at; }
  void stop_for_successor(Step &step);
  void stop_without_successor(Step &step);
  void stop_at_once(Step &step);
  void give_up(Step &step, Why why);

  // The switchover.
  void set_held(bool held, Step &step);
  void on_successor_advert(Step &step);
  void switch_to_sender(Step &step);
  void on_switchover_timeout(Step &step);
  void cancel_switchover(Step &step);
  void take_back(Step &step);
  void finish_switchover(Step &step, Why why);
  void stay_master_after_switchover(Step &step);

  // Entry and exit actions.
  void become_master(Step &step, Why why);
  void become_backup(Step &step, Why why);
  void arm_master_timers(Step &step);
  void resign(Step &step);
  void advertise(Step &step);
  base::Duration peer_down_interval() const;
  base::Duration skew_of(base::Priority priority, base::Duration interval) const;
  void change_priority(base::Priority effective, Step &step);
  void leave_master(Step &step);

  // The reload.
  base::Priority rebased(base::Priority old_base) const;
  void move_refresh(base::Duration old_refresh, Step &step);
  void move_preempt_delay(base::Duration old_delay, Step &step);

  // Bookkeeping and timers.
  bool has_learned_interval() const;
  void learn_master(const HeardAdvert &advert);
  base::Duration stagger() const;
  /// Returns the time from a master's last advert, or from the end of its stall, to its next advert.
  base::Duration max_advert_gap() const { return listens() ? master_down_interval() : vars_.config.advert_interval; }
  base::Duration down_wait() const { return vars_.resigned ? skew_time() : master_down_interval(); }
  void explain(Step &step, Why why, State from) const;
  void explain(Step &step, const Explain &decision) const;
  void announce(unsigned rounds, Step &step) const;
  void arm(Timer timer, base::Instant deadline, Step &step);
  void shift(Timer timer, base::Duration by, Step &step);
  void disarm(Timer timer, Step &step);
  void disarm_all(Step &step);
  base::Instant &deadline_of(Timer timer) { return vars_.deadlines[std::to_underlying(timer)]; }

  RouterState vars_;
  /// Reset by every input that is not a routine advert.
  std::optional<Routine> routine_;
  RouterObserver *observer_ = nullptr;
};

}  // namespace sempervivum::vrrp
