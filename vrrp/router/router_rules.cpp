// The rules of the state machine: which handler takes which input in which state.
//
// Each rule names its source, which is a section of RFC 9568, keepalived's behaviour, or our own design.
#include <algorithm>
#include <array>
#include <cstddef>

#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {
namespace {

/// Returns the handlers of the rules, indexed by state or phase, and then by input.
template <std::size_t Rows, std::size_t Columns, class Rule, std::size_t Count>
constexpr auto handler_table(const std::array<Rule, Count> &rules) {
  std::array<std::array<decltype(Rule::handler), Columns>, Rows> table{};
  for (const auto &rule : rules)
    table[static_cast<std::size_t>(rule.when)][static_cast<std::size_t>(rule.input)] = rule.handler;
  return table;
}

constexpr bool are_unambiguous(const auto &rules) {
  return std::ranges::all_of(rules, [&](const auto &rule) {
    const auto applies_too = [&](const auto &other) { return other.when == rule.when && other.input == rule.input; };
    return std::ranges::count_if(rules, applies_too) == 1;
  });
}

}  // namespace

struct Router::Rules {
  template <class When>
  struct Rule {
    When when;
    Input input;
    Handler handler;
  };

  // clang-format off
  static constexpr auto of_states = std::to_array<Rule<State>>({
    // Initialize.
    {State::init,   Input::start,                &Router::begin},                   // RFC 6.4.1
    {State::init,   Input::stop,                 &Router::end},                     // keepalived: notify_stop
    {State::init,   Input::fault,                &Router::enter_fault},             // keepalived

    // Backup. The wait after a stall or for the link is ours.
    {State::backup, Input::stop,                 &Router::end},                     // RFC 6.4.2
    {State::backup, Input::master_down,          &Router::master_is_down},          // RFC 6.4.2
    {State::backup, Input::resignation_received, &Router::await_resigned},          // RFC 6.4.2
    {State::backup, Input::higher_received,      &Router::follow},                  // RFC 6.4.2
    {State::backup, Input::equal_received,       &Router::follow},                  // RFC 6.4.2
    {State::backup, Input::lower_received,       &Router::on_lower_priority},       // RFC 6.4.2
    {State::backup, Input::preempt_delay_over,   &Router::allow_preemption},        // keepalived: preempt_delay
    {State::backup, Input::fault,                &Router::enter_fault},             // keepalived
    {State::backup, Input::join_master,          &Router::take_over},               // keepalived: sync groups
    {State::backup, Input::master_lost,          &Router::await_lost},              // ours: fast_takeover

    // Master, which the RFC calls Active.
    {State::master, Input::stop,                 &Router::end},                     // RFC 6.4.3
    {State::master, Input::advert_due,           &Router::send_scheduled},          // RFC 6.4.3
    {State::master, Input::resignation_received, &Router::answer_resignation},      // RFC 6.4.3
    {State::master, Input::higher_received,      &Router::lose_election},           // RFC 6.4.3
    {State::master, Input::equal_received,       &Router::break_tie},               // RFC 6.4.3; keepalived: two owners
    {State::master, Input::lower_received,       &Router::stay_master},             // RFC 6.4.3; keepalived: the GARPs
    {State::master, Input::announce_again_due,   &Router::announce_again},          // keepalived: garp_master_delay
    {State::master, Input::announce_refresh_due, &Router::announce_refresh},        // keepalived: garp_master_refresh
    {State::master, Input::announce_lower_due,   &Router::announce_lower},          // keepalived: garp_lower_prio_delay
    {State::master, Input::fault,                &Router::enter_fault},             // keepalived
    {State::master, Input::yield,                &Router::step_down},               // keepalived: a removed VIP, groups
    {State::master, Input::join_backup,          &Router::fall_back},               // keepalived: sync groups
    {State::master, Input::join_announcement,    &Router::announce_against_rival},  // keepalived: sync groups

    // Fault, which the RFC does not have.
    {State::fault,  Input::start,                &Router::begin},                   // keepalived
    {State::fault,  Input::stop,                 &Router::end},                     // keepalived: notify_stop
  });

  /// These replace the rules of a master that is not in its normal phase.
  static constexpr auto of_phases = std::to_array<Rule<MasterPhase>>({
    // Listening after a stall, our form of keepalived's timer_expired_backup (router_stall.cpp).
    {MasterPhase::listening,      Input::advert_due,           &Router::resume_adverts},          // ours
    {MasterPhase::listening,      Input::resignation_received, &Router::listen_for_successor},    // ours

    // A switchover (router_switchover.cpp).
    {MasterPhase::switching_over, Input::stop,                 &Router::end},                     // ours
    {MasterPhase::switching_over, Input::advert_due,           &Router::on_switchover_timeout},   // ours
    {MasterPhase::switching_over, Input::resignation_received, &Router::look_for_successor},      // ours
    {MasterPhase::switching_over, Input::higher_received,      &Router::on_successor_advert},     // ours
    {MasterPhase::switching_over, Input::equal_received,       &Router::on_successor_advert},     // ours
    {MasterPhase::switching_over, Input::lower_received,       &Router::on_successor_advert},     // ours
    {MasterPhase::switching_over, Input::fault,                &Router::enter_fault},             // ours
    {MasterPhase::switching_over, Input::yield,                &Router::step_down},               // ours
    {MasterPhase::switching_over, Input::join_master,          &Router::cancel_switchover},       // ours
    {MasterPhase::switching_over, Input::join_backup,          &Router::fall_back},               // ours

    // A graceful stop (router_stop.cpp).
    {MasterPhase::stopping,       Input::stop,                 &Router::cut_hold_short},          // ours
    {MasterPhase::stopping,       Input::advert_due,           &Router::stop_without_successor},  // ours
    {MasterPhase::stopping,       Input::higher_received,      &Router::stop_for_successor},      // ours
    {MasterPhase::stopping,       Input::equal_received,       &Router::stop_for_successor},      // ours
    {MasterPhase::stopping,       Input::lower_received,       &Router::stop_for_successor},      // ours
    {MasterPhase::stopping,       Input::fault,                &Router::stop_without_successor},  // ours
  });
  // clang-format on

  static_assert(are_unambiguous(of_states) && are_unambiguous(of_phases));
};

Router::Handler Router::handler_of(Input input) const {
  static constexpr auto by_state = handler_table<state_count, input_count>(Rules::of_states);
  static constexpr auto by_phase = handler_table<master_phase_count, input_count>(Rules::of_phases);
  const auto &handlers = vars_.phase == MasterPhase::normal ? by_state[static_cast<std::size_t>(vars_.state)]
                                                            : by_phase[static_cast<std::size_t>(vars_.phase)];
  return handlers[static_cast<std::size_t>(input)];
}

}  // namespace sempervivum::vrrp
