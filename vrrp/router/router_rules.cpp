// The rules of the state machine: which handler takes which trigger in which state. A trigger without a rule is
// ignored. The list below the table says which input causes which trigger, and what an input does without one.
//
// Each rule names its source, which is a section of RFC 9568, keepalived's behaviour, or our own design.
#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {
namespace {

/// Returns the handlers of the rules, indexed by state or phase, and then by trigger.
template <std::size_t Rows, std::size_t Columns, class Rule, std::size_t Count>
constexpr auto handler_table(const std::array<Rule, Count> &rules) {
  std::array<std::array<decltype(Rule::handler), Columns>, Rows> table{};
  for (const auto &rule : rules)
    table[static_cast<std::size_t>(rule.when)][std::to_underlying(rule.trigger)] = rule.handler;
  return table;
}

constexpr bool are_unambiguous(const auto &rules) {
  return std::ranges::all_of(rules, [&](const auto &rule) {
    const auto applies_too = [&](const auto &other) {
      return other.when == rule.when && other.trigger == rule.trigger;
    };
    return std::ranges::count_if(rules, applies_too) == 1;
  });
}

}  // namespace

struct Router::Rules {
  template <class When>
  struct Rule {
    When when;
    Trigger trigger;
    Handler handler;
  };

  // clang-format off
  static constexpr auto of_states = std::to_array<Rule<State>>({
    // Initialize.
    {State::init,   Trigger::start,                &Router::begin},                  // RFC 6.4.1
    {State::init,   Trigger::stop,                 &Router::end},                    // keepalived: notify_stop
    {State::init,   Trigger::fault,                &Router::enter_fault},            // keepalived

    // Backup. The wait after a stall or for the link is ours.
    {State::backup, Trigger::stop,                 &Router::end},                    // RFC 6.4.2
    {State::backup, Trigger::master_down,          &Router::master_is_down},         // RFC 6.4.2
    {State::backup, Trigger::resignation_received, &Router::await_resigned},         // RFC 6.4.2
    {State::backup, Trigger::higher_received,      &Router::follow},                 // RFC 6.4.2
    {State::backup, Trigger::equal_received,       &Router::follow},                 // RFC 6.4.2
    {State::backup, Trigger::lower_received,       &Router::on_lower_priority},      // RFC 6.4.2
    {State::backup, Trigger::preempt_delay_over,   &Router::allow_preemption},       // keepalived: preempt_delay
    {State::backup, Trigger::fault,                &Router::enter_fault},            // keepalived
    {State::backup, Trigger::join_master,          &Router::take_over},              // keepalived: sync groups
    {State::backup, Trigger::master_lost,          &Router::await_lost},             // ours: fast_takeover
    {State::backup, Trigger::preempt,              &Router::take_over},              // ours: a failback
    {State::backup, Trigger::take_back,            &Router::take_back},              // ours: a failing successor

    // Master, which the RFC calls Active.
    {State::master, Trigger::stop,                 &Router::end},                    // RFC 6.4.3
    {State::master, Trigger::advert_due,           &Router::send_scheduled},         // RFC 6.4.3
    {State::master, Trigger::resignation_received, &Router::answer_resignation},     // RFC 6.4.3
    {State::master, Trigger::higher_received,      &Router::lose_election},          // RFC 6.4.3
    {State::master, Trigger::equal_received,       &Router::break_tie},              // RFC 6.4.3; keepalived: owners
    {State::master, Trigger::lower_received,       &Router::stay_master},            // RFC 6.4.3; keepalived: GARPs
    {State::master, Trigger::announce_again_due,   &Router::announce_again},         // keepalived: garp_master_delay
    {State::master, Trigger::announce_refresh_due, &Router::announce_refresh},       // keepalived: garp_master_refresh
    {State::master, Trigger::announce_lower_due,   &Router::announce_lower},         // keepalived: garp_lower_prio_*
    {State::master, Trigger::fault,                &Router::enter_fault},            // keepalived
    {State::master, Trigger::yield,                &Router::step_down},              // keepalived: removed VIP, groups
    {State::master, Trigger::join_backup,          &Router::fall_back},              // keepalived: sync groups
    {State::master, Trigger::join_announcement,    &Router::announce_against_rival}, // keepalived: sync groups

    // Fault, which the RFC does not have.
    {State::fault,  Trigger::start,                &Router::begin},                  // keepalived
    {State::fault,  Trigger::stop,                 &Router::end},                    // keepalived: notify_stop
  });

  /// These replace the rules of a master that is not in its normal phase.
  static constexpr auto of_phases = std::to_array<Rule<MasterPhase>>({
    // Listening after a stall, our form of keepalived's timer_expired_backup (router_stall.cpp).
    {MasterPhase::listening,      Trigger::advert_due,           &Router::resume_adverts},         // ours
    {MasterPhase::listening,      Trigger::resignation_received, &Router::listen_for_successor},   // ours

    // A switchover (router_switchover.cpp).
    {MasterPhase::switching_over, Trigger::stop,                 &Router::end},                    // ours
    {MasterPhase::switching_over, Trigger::advert_due,           &Router::on_switchover_timeout},  // ours
    {MasterPhase::switching_over, Trigger::resignation_received, &Router::look_for_successor},     // ours
    {MasterPhase::switching_over, Trigger::higher_received,      &Router::on_successor_advert},    // ours
    {MasterPhase::switching_over, Trigger::equal_received,       &Router::on_successor_advert},    // ours
    {MasterPhase::switching_over, Trigger::lower_received,       &Router::on_successor_advert},    // ours
    {MasterPhase::switching_over, Trigger::fault,                &Router::enter_fault},            // ours
    {MasterPhase::switching_over, Trigger::yield,                &Router::step_down},              // ours
    {MasterPhase::switching_over, Trigger::join_master,          &Router::cancel_switchover},      // ours
    {MasterPhase::switching_over, Trigger::release_hold,         &Router::cancel_switchover},      // ours
    {MasterPhase::switching_over, Trigger::join_backup,          &Router::fall_back},              // ours

    // A graceful stop (router_stop.cpp).
    {MasterPhase::stopping,       Trigger::stop,                 &Router::stop_at_once},           // ours
    {MasterPhase::stopping,       Trigger::advert_due,           &Router::stop_without_successor}, // ours
    {MasterPhase::stopping,       Trigger::higher_received,      &Router::stop_for_successor},     // ours
    {MasterPhase::stopping,       Trigger::equal_received,       &Router::stop_for_successor},     // ours
    {MasterPhase::stopping,       Trigger::lower_received,       &Router::stop_for_successor},     // ours
    {MasterPhase::stopping,       Trigger::fault,                &Router::stop_without_successor}, // ours
  });
  // clang-format on

  static_assert(are_unambiguous(of_states) && are_unambiguous(of_phases));
};

// The inputs that only cause a trigger:
//   LoseMaster          master_lost
//   Expire              advert_due, master_down, preempt_delay_over or announce_*_due, by its timer
//   JoinMaster          join_master
//   JoinBackup          join_backup
//   JoinAnnouncement    join_announcement
//   Preempt             preempt, if the router outranks its master
//   TakeBack            take_back
//   Stop                stop
//
// The inputs that cause a trigger and do more:
//   Start, SetReady,    set their flags, and then cause `fault`, or `start` if the router is ready. Start also removes
//   SetFault            the VIPs of a previous run.
//   Advert              causes *_received. A routine advert only restarts the master down timer. Any advert may end
//                       a conflict of two owners, which restores the priority 255.
//   Yield               causes `yield`, and may shorten the following wait to the skew time.
//   ReleaseHold         causes `release_hold` in a switchover, and otherwise ends the hold.
//
// The transitions that have no rule:
//   BeginSwitchover     master -> switching_over. A master that must not advertise gets `yield` instead. Unless it is
//                       for a fault, it sets the hold in any state.
//   JoinSwitchover      switching_over -> backup, or fault if the switchover is for one.
//   StopGracefully      master or switching_over -> stopping. A stalled or listening master, and a router in another
//                       state, gets `stop` instead.
//   any trigger         A master that has stalled may first go to listening or backup, and a listening one to backup
//                       or, as an owner, to master (router_stall.cpp).
//   resume()            init -> the state of the previous process, or listening.
//
// The inputs that change neither the state nor the phase:
//   SetPriority         moves the master down timer. With fast_failover a master advertises a lower priority at once.
//   Reconfigure         moves the timers, and may change the priority and end an owner's hold.
//   DeferPreemption     restarts the master down timer of a backup that was about to preempt.
//   SetLinkPasses       restarts the master down timer of a backup.
//   ConfirmScripts      shortens the master down timer of a backup.
//   Reclaim             lets the master down timer of a backup expire now.
//   RefuseSuccessor     delays the end of a switchover, and lets it end without a hold or a fault.
//   SetOwnAddress, SetMayBecomeMaster and RestoreHold only set a value.

Router::Handler Router::handler_of(Trigger trigger) const {
  static constexpr auto by_state = handler_table<state_count, trigger_count>(Rules::of_states);
  static constexpr auto by_phase = handler_table<master_phase_count, trigger_count>(Rules::of_phases);
  const auto &handlers = vars_.phase == MasterPhase::normal ? by_state[std::to_underlying(vars_.state)]
                                                            : by_phase[std::to_underlying(vars_.phase)];
  return handlers[std::to_underlying(trigger)];
}

}  // namespace sempervivum::vrrp
