#include "vrrp/protocol/router.hpp"

namespace sempervivum::vrrp {

RouterMemory Router::memory() const {
  RouterMemory memory{.state = state_,
                      .master_interval = master_interval_,
                      .master = master_,
                      .patience_ends = patience_ends_,
                      .resigned = resigned_,
                      .may_preempt = may_preempt_,
                      .knows_peer = knows_peer_,
                      .listening = listens()};
  for (std::size_t timer = 0; timer < timer_count; ++timer)
    memory.deadlines[timer] = deadline(static_cast<Timer>(timer));
  return memory;
}

void Router::resume(const RouterMemory &memory, base::Instant now, Effects &effects) {
  Step step{.now = now, .effects = effects};
  started_ = true;
  ready_ = true;
  faulted_ = memory.state == State::fault;
  state_ = memory.state;
  master_interval_ = memory.master_interval;
  master_ = memory.master;
  patience_ends_ = memory.patience_ends;
  resigned_ = memory.resigned;
  may_preempt_ = memory.may_preempt;
  knows_peer_ = memory.knows_peer || memory.master;
  if (state_ == State::master && memory.listening) phase_ = Phase::listening;
  if (state_ == State::fault) forget_master();
  for (std::size_t timer = 0; timer < timer_count; ++timer)
    if (memory.deadlines[timer]) arm(static_cast<Timer>(timer), *memory.deadlines[timer], step);
  note(step, Why::inherited, State::init);
}

RouterSnapshot Router::snapshot() const {
  return {.config = config_,
          .own_address = own_address_,
          .priority = effective_priority_,
          .place = place_,
          .held_back_until = held_back_until_,
          .link_blocked_at = awaits_link() ? std::optional{link_blocked_at_} : std::nullopt,
          .started = started_,
          .ready = ready_,
          .faulted = faulted_,
          .gate_open = gate_open_,
          .wants_master = wants_master_,
          .listened = listened_,
          .master_lost = master_lost_,
          .preempting = preempting_,
          .conflict = owner_conflict_,
          .reserve = reserve_,
          .awaits_other = awaits_other_,
          .room = makes_room() ? std::optional{MakingRoom{room_, resigned_at_}} : std::nullopt,
          .memory = memory()};
}

Router::Router(const RouterSnapshot &snapshot) : Router{snapshot.config, snapshot.own_address} {
  Effects ignored;
  resume(snapshot.memory, {}, ignored);
  effective_priority_ = snapshot.priority;
  place_ = snapshot.place;
  held_back_until_ = snapshot.held_back_until;
  link_blocked_at_ = snapshot.link_blocked_at.value_or(never);
  started_ = snapshot.started;
  ready_ = snapshot.ready;
  faulted_ = snapshot.faulted;
  gate_open_ = snapshot.gate_open;
  wants_master_ = snapshot.wants_master;
  listened_ = snapshot.listened;
  master_lost_ = snapshot.master_lost;
  preempting_ = snapshot.preempting;
  owner_conflict_ = snapshot.conflict;
  reserve_ = snapshot.reserve;
  awaits_other_ = snapshot.awaits_other;
  if (state_ == State::master && snapshot.room) {
    phase_ = Phase::making_room;
    room_ = snapshot.room->how;
    resigned_at_ = snapshot.room->since;
  }
  knows_peer_ = snapshot.memory.knows_peer;
}

std::optional<base::Instant> Router::renewed() const {
  if (state_ == State::master && phase_ == Phase::normal) return patience_ends_ - patience();
  const auto due = deadline(Timer::master_down);
  return state_ == State::backup && due ? std::optional{*due - down_wait()} : std::nullopt;
}

}  // namespace sempervivum::vrrp
