/// The virtual router: RFC 9568 section 6.4 as a pure state machine.
///
/// Time and events come in as arguments, effects go out as values; there is no
/// clock or socket of its own, and no allocation in an election. One Router is one
/// vrrp_instance. InstanceDriver drives it, in the daemon and in the simulation.
///
/// Times (RFC 9568 section 6.1, as keepalived has them):
///   skew time            v2: (256 - priority) / 256 s
///                        v3: (256 - priority) * master advert interval / 256
///   master down interval down_timer_adverts * master advert interval + skew
/// v3 backups use the master's interval as heard, v2 ones their own.
///
/// What each state makes of each input is the table in router.cpp; an input
/// without a row entry is ignored on purpose. Every decision yields exactly one
/// Explain; what only keeps things as they are (an advert of the known master, a
/// periodic advert) yields none.
///
/// Order on becoming master: SendAdvert, AddAddresses, Announce, timers, Explain,
/// then Notify. On leaving it for a fault or stop: one SendAdvert{0},
/// RemoveAddresses, timers, Explain, Notify; to a better master: no resignation.
/// A member of a sync group becomes master only through its gate; see sync_group.hpp.
///
/// A master that was not scheduled for too long listens before it speaks again (router_master.cpp).
/// A backup that wakes an advert interval or more after its master down timer was due
/// waits its skew time once more: the adverts that came meanwhile may be unread.
///
/// Where another master is told to go, or has just gone, its kernel may still have the
/// addresses when ours are announced, and answers for them, with a virtual MAC even from
/// our own hardware address. So they are announced once more a moment later.
///
/// An operator may want another router to be master (router_reserve.cpp): who makes room for it is
/// its reserve from then on, and preempts nobody until it has been master again. Its skew time is longer than that
/// of any ordinary backup, unless it has a single unicast peer.
///
/// RemoveAddresses is also the first effect of start() unless the router becomes
/// master at once: an earlier life may have left them behind.
#pragma once

#include <array>
#include <optional>
#include <utility>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/strong.hpp"
#include "vrrp/protocol/effect.hpp"
#include "vrrp/protocol/router_config.hpp"
#include "vrrp/protocol/router_input.hpp"
#include "vrrp/protocol/router_state.hpp"

namespace sempervivum::vrrp {

class Router {
 public:
  /// `own_address` is the source address of our adverts, for the tie-break; it
  /// may be replaced by set_own_address() when the interface's changes.
  Router(const RouterConfig &config, const base::IpAddress &own_address);
  /// As another one was at that moment.
  explicit Router(RouterState snapshot) : vars_{std::move(snapshot)} {}
  const RouterState &snapshot() const { return vars_; }

  /// Who hears from now on what it is told and what it decides; null: nobody. Outlives it.
  void set_observer(RouterObserver *observer) { observer_ = observer; }
  /// As master: when it said so last; as backup: from when on it waits for the next advert.
  /// In other states nothing.
  std::optional<base::Instant> renewed() const;

  /// vrrp_startup_delay: until `end` adverts are not heard, and nobody becomes master
  /// before it has waited from then on: a backup its master down interval, an owner
  /// one advert interval. To be said before start().
  void hold_back(base::Instant end) { vars_.held_back_until = end; }

  /// Of thousands that become masters together, all would for ever send at one time, and
  /// whatever keeps the machine busy just then would delay them all. So they have turns,
  /// by their `place` among all: the second advert of those of a later turn leaves earlier,
  /// by less than half an interval, and the following at times of their own.
  void set_place(std::uint16_t place) { vars_.place = place; }

  /// Begins the protocol; `ready` is false while a weight-0 script has not yet
  /// reported (the instance stays in init, or in fault, until set_ready()).
  /// Before start() adverts, timers, yield() and stop() are ignored, and what is
  /// set has no effects yet.
  void start(bool ready, bool faulted, base::Instant now, Effects &effects);
  void set_ready(base::Instant now, Effects &effects);

  /// Instead of start(), in a process that takes over: as if nothing had been. The
  /// addresses of a master are where they were. Health follows with set_fault().
  void resume(const RouterState &before, base::Instant now, Effects &effects);

  void hear(const HeardAdvert &advert, base::Instant now, Effects &effects);
  /// The driver's timer fired; one that was cancelled or re-armed since is ignored.
  void expire(Timer timer, base::Instant now, Effects &effects);

  /// Something faster than adverts finds the master gone: a backup takes over after its skew
  /// time, unless an advert comes before that.
  void lose_master(base::Instant now, Effects &effects);

  /// While its link does not pass packets a backup does not take over (driver/link_waiter.hpp).
  void set_link_passes(bool passes, base::Instant now, Effects &effects);
  bool awaits_link() const { return vars_.link_blocked_at != never; }

  /// A new effective priority (1..254; an owner's 255 never changes).
  void set_priority(base::Priority effective, base::Instant now, Effects &effects);
  /// `why`: faulted, or group_faulted where another member is.
  void set_fault(bool faulted, base::Instant now, Effects &effects, Why why = Why::faulted);
  void set_own_address(const base::IpAddress &address);

  /// Steps down from master although nothing is wrong with us: resigns, removes
  /// the addresses and waits a full election. Ignored in other states. `why`:
  /// yielded, or group_left where another member did.
  void yield(base::Instant now, Effects &effects, Why why = Why::yielded);

  // For sync groups.

  /// Whether it may become master when its turn comes. Behind a closed gate it
  /// notes that it wants to and goes on as backup; an owner as well.
  void set_gate(bool open);
  /// Backup whose turn has come, and who has heard nobody to follow since.
  bool wants_master() const { return vars_.wants_master; }
  bool started() const { return vars_.started; }
  /// The group becomes master: from backup to master. Ignored in other states.
  void join_master(base::Instant now, Effects &effects);
  /// The group has lost mastership: from master to backup, without resigning, for
  /// somebody else is master already. Ignored in other states.
  void join_backup(base::Instant now, Effects &effects);
  /// Another member heard a lower priority rival: announces the addresses as for
  /// a rival of its own. Ignored in other states.
  void join_announcement(base::Instant now, Effects &effects);

  /// Ends the protocol: resigns if master. `event` is stop or deleted.
  void stop(Event event, base::Instant now, Effects &effects);
  /// The same, but a master keeps its addresses until another one is there (router_retire.cpp).
  void retire(Event event, base::Instant now, Effects &effects);
  bool retires() const { return vars_.phase == MasterPhase::retiring; }

  /// Another router is to be master, and we are its reserve; or, as master, to have a fault
  /// from the moment when it is. If no other comes, a master stays what it is.
  void make_room(const Room &room, base::Instant now, Effects &effects);
  /// As master: it has resigned, and answers until it hears another one.
  bool makes_room() const { return vars_.phase == MasterPhase::making_room; }
  /// How long it takes until another router is master, at most.
  base::Duration succession_time() const;
  bool is_reserve() const { return vars_.reserve; }
  /// It is none until another router has been master.
  bool awaits_other() const { return vars_.awaits_other; }
  /// As it was in an earlier life; for who is not master.
  void recall_reserve(bool awaits_other);
  /// From now on it preempts as configured; one that makes room stays master.
  void end_reserve(base::Instant now, Effects &effects);
  /// Backup of a master with a lower priority.
  bool outranks_master() const;
  /// Such a one takes over now.
  void preempt(base::Instant now, Effects &effects);

  /// A reload. State and running timers stay; what depends on changed values
  /// (interval, skew) is moved by the difference. A new base priority shifts the
  /// effective one alike; where weights clamp it, set_priority() follows.
  void reconfigure(const RouterConfig &config, base::Instant now, Effects &effects);

  State state() const { return vars_.state; }
  base::Priority priority() const { return vars_.priority; }
  /// A master that says nothing until it knows that there is no other.
  bool listens() const { return vars_.phase == MasterPhase::listening; }
  const RouterConfig &config() const { return vars_.config; }
  std::optional<base::Instant> deadline(Timer timer) const {
    const auto at = vars_.deadlines[static_cast<std::size_t>(timer)];
    return at == never ? std::nullopt : std::optional{at};
  }
  /// The master followed; none as master, in fault, and before one has been heard.
  const std::optional<HeardAdvert> &master() const { return vars_.master; }
  base::Duration skew_time() const;
  base::Duration master_down_interval() const;

 private:
  /// The rows of the state table. How an advert ranks against our own
  /// priority decides its row; a tie is decided by address where it matters.
  enum class Input : std::uint8_t {
    start,
    fault,
    hear_resignation,
    hear_lower,
    hear_equal,
    hear_higher,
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
    stop,
  };
  static constexpr std::size_t input_count = static_cast<std::size_t>(Input::stop) + 1;

  /// One input with what came along; lives for one call.
  struct Step {
    base::Instant now;
    Effects &effects;
    const HeardAdvert *advert = nullptr;
    /// When the timer that fired was due.
    base::Instant due{};
    Event ending = Event::stop;
    /// For faults and for yielding: whose it is.
    Why why = Why::faulted;
  };
  /// What adverts of the master do from now on, if they are as its last and nothing
  /// else happens: they move its deadline.
  struct Routine {
    base::Duration wait;
    /// With less than this left, it nearly came too late.
    base::Duration spare;
  };
  /// What a turn lasts for each in it: 32 have half a millisecond. A third of it is work, so
  /// that a late turn does not delay the next, and the processor does not fall asleep in between.
  static constexpr std::chrono::nanoseconds time_for_each{15625};

  /// By then another master has removed its addresses.
  static constexpr std::chrono::milliseconds moment{20};

  using Handler = void (Router::*)(Step &);
  /// Per input, what init, backup, master and fault do.
  using Table = std::array<std::array<Handler, state_count>, input_count>;
  static const Table table;
  /// Per input, what a master does that is listening, making room or retiring.
  using PhaseTable = std::array<std::array<Handler, 3>, input_count>;
  static const PhaseTable phase_table;

  void report(const RouterInput &input) const {
    if (observer_ != nullptr) observer_->note_input(*this, input);
  }
  bool is_worth_telling(const HeardAdvert &advert, base::Instant now) const;
  /// Whether it is a master as usual, whose timers decide nothing.
  bool is_steady_master(base::Instant now) const {
    return vars_.state == State::master && vars_.phase == MasterPhase::normal && now < vars_.patience_ends;
  }
  void take(Input input, Step step);
  Handler handler_of(Input input) const;
  bool survives_stall(Input input, Step &step);
  void settle(Step step);
  Input rank(const HeardAdvert &advert) const;
  bool is_of_use(const HeardAdvert &advert) const;
  bool is_owner() const { return vars_.priority == base::owner_priority; }
  bool is_held_back(const Step &step) const { return step.now < vars_.held_back_until; }
  base::Duration first_wait(const Step &step) const;

  // Initial and faulty.
  void begin(Step &step);
  void enter_fault(Step &step);
  void end(Step &step);

  // Backup.
  void await_resigned(Step &step);
  void await_lost(Step &step);
  void wait_skew_time(Why why, Step &step);
  void follow(Step &step);
  void weigh_lower(Step &step);
  void accept(Step &step);
  base::Duration spare() const;
  bool nearly_took_over(const Step &step) const;
  bool is_routine(const HeardAdvert &advert, base::Instant now) const;
  void allow_preemption(Step &step);
  void master_is_down(Step &step);
  void await_group(Step &step);
  void take_over(Step &step);

  // Master.
  void answer_resignation(Step &step);
  void stay_master(Step &step);
  void announce_against_rival(Step &step);
  void settle_tie(Step &step);
  bool outlasts_us(const Step &step);
  void restore_ownership(const HeardAdvert &advert, Step &step);
  void lose(Step &step);
  void send_scheduled(Step &step);
  void announce_again(Step &step);
  void announce_refresh(Step &step);
  void announce_lower(Step &step);
  void step_down(Step &step);
  void fall_back(Step &step);
  void listen_first(Step &step);
  void listen_as_master(Step &step);
  void listen_until(base::Instant end, Step &step);
  void listen_for_successor(Step &step);
  void speak_again(Step &step);
  void reclaim(Step &step);

  bool awaits_successor() const { return retires() || makes_room(); }
  /// An advert that was under way when we resigned proves nothing.
  bool is_successor(const Step &step) const { return step.now > vars_.resigned_at; }
  void retire_now(Step &step);
  void retire_alone(Step &step);
  void cut_hold_short(Step &step);
  void give_up(Step &step, Why why);

  void set_reserve(bool reserve, Step &step);
  void stop_preempting(Step &step);
  void hand_over(Step &step);
  void room_expired(Step &step);
  void cancel_room(Step &step);
  void leave_room(Step &step, Why why);
  void stay(Step &step);

  // Entry and exit actions.
  void become_master(Step &step, Why why);
  void become_backup(Step &step, Why why);
  void arm_announcements(Step &step, bool after_another);
  void announce_in_a_moment(base::Instant next, Step &step);
  void resign(Step &step);
  void speak(Step &step);
  base::Duration patience() const;
  base::Duration skew_of(base::Priority priority, base::Duration interval) const;
  void change_priority(base::Priority effective, Step &step);
  void leave_master(Step &step);

  // Reload.
  base::Priority rebased(base::Priority old_base) const;
  void move_refresh(base::Duration old_refresh, Step &step);
  void move_preempt_delay(base::Duration old_delay, Step &step);

  bool has_learned_interval() const;
  void learn(const HeardAdvert &advert);
  void forget_master();
  base::Duration lead() const;
  /// From a master's last sign of life, or its waking, to the next.
  base::Duration silence() const { return listens() ? master_down_interval() : vars_.config.advert_interval; }
  base::Duration down_wait() const { return vars_.resigned ? skew_time() : master_down_interval(); }
  void note(Step &step, Why why, State from) const;
  void announce(unsigned rounds, Step &step) const;
  void arm(Timer timer, base::Instant deadline, Step &step);
  void shift(Timer timer, base::Duration by, Step &step);
  void disarm(Timer timer, Step &step);
  void disarm_all(Step &step);
  base::Instant &deadline_of(Timer timer) { return vars_.deadlines[static_cast<std::size_t>(timer)]; }

  RouterState vars_;
  /// Ended by every other input.
  std::optional<Routine> routine_;
  RouterObserver *observer_ = nullptr;
};

}  // namespace sempervivum::vrrp
