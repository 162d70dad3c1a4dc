#include "bfd/session.hpp"

#include <utility>

namespace sempervivum::bfd {
namespace {

using base::Instant;
using std::chrono::microseconds;

/// The minimum transmit interval of a session that is not up (section 6.8.3).
constexpr microseconds min_idle_interval{1'000'000};

/// Returns the next state after a packet with the state `theirs`.
State successor(State ours, State theirs) {
  switch (ours) {
    case State::admin_down: return ours;
    case State::down:
      if (theirs == State::down) return State::init;
      return theirs == State::init ? State::up : ours;
    case State::init:
      if (theirs == State::admin_down) return State::down;
      return theirs == State::down ? ours : State::up;
    case State::up: break;
  }
  return theirs == State::down || theirs == State::admin_down ? State::down : ours;
}

}  // namespace

Session::Session(const Timing &timing, std::uint32_t discriminator)
    : timing_{timing},
      discriminator_{discriminator},
      own_rx_{timing.min_rx},
      own_tx_{timing.min_tx},
      random_{discriminator} {}

microseconds Session::detection_time() const { return neighbor_.multiplier * std::max(own_rx_, neighbor_tx_); }

microseconds Session::desired_min_tx() const { return state_ == State::up ? timing_.min_tx : timing_.idle_tx; }

microseconds Session::interval() const {
  return std::max(state_ == State::up ? own_tx_ : timing_.idle_tx, neighbor_.required_min_rx);
}

void Session::start(Instant now, Effects &effects) {
  if (sends()) send(now, effects);
}

// The predecessor's last packet is at most one interval old.
void Session::resume(Instant now) {
  resumes_ = true;
  if (sends()) send_at_ = now + timing_.min_tx * (timing_.multiplier - 1) * 3 / 4;
}

void Session::on_packet(const Packet &packet, Instant now, Effects &effects) {
  if (std::exchange(resumes_, false) && packet.state == State::up) {
    discriminator_ = packet.your_discriminator;
    state_ = State::init;
  }
  const auto before = detection_time();
  const auto next_state = successor(state_, packet.state);
  const auto old_interval = interval();
  update_neighbor(packet);
  last_heard_ = now;
  expiry_deferred_ = false;
  if (packet.final && polling_) end_poll();
  if (next_state != state_) move_to(next_state, Diagnostic::neighbor_signaled_down, now, effects);
  if (packet.poll) answer_poll(effects);
  const auto after = detection_time();
  if (before != after && state_ == State::up) effects.push_back(DetectionTimeChanged{before, after});
  awaits_faster_rate_ = state_ == State::up && (after < before || (awaits_faster_rate_ && packet.final));
  expires_at_ = now + after;
  // Reschedule if sending resumes or the interval has changed.
  if (!sends())
    send_at_ = never;
  else if (send_at_ == never || interval() != old_interval)
    schedule(now);
}

// While the session is up, a shorter interval applies only once a poll has confirmed it. A longer one applies at once.
void Session::update_neighbor(const Packet &packet) {
  const bool agreed = packet.poll || packet.final;
  const bool becomes_up = state_ != State::up && successor(state_, packet.state) == State::up;
  neighbor_ = packet;
  if (agreed || packet.desired_min_tx > neighbor_tx_ || (state_ != State::up && !becomes_up))
    neighbor_tx_ = packet.desired_min_tx;
  if (becomes_up && !agreed) neighbor_tx_ = std::max(packet.desired_min_tx, min_idle_interval);
}

/// `why` is used only if the new state is Down.
void Session::move_to(State state, Diagnostic why, Instant now, Effects &effects) {
  const auto from = std::exchange(state_, state);
  diagnostic_ = state == State::down ? why : Diagnostic::none;
  effects.push_back(StateChanged{from, state});
  if (state == State::down) polling_ = awaits_faster_rate_ = false;
  if (state == State::up) {
    own_tx_ = timing_.min_tx;
    own_rx_ = timing_.min_rx;
    if (timing_.min_tx != timing_.idle_tx) begin_poll(effects);
  }
  // Send the new state at once.
  if (sends()) send(now, effects);
}

void Session::begin_poll(Effects &effects) {
  if (!std::exchange(polling_, true)) effects.push_back(PollStarted{});
}

void Session::end_poll() {
  polling_ = false;
  own_tx_ = timing_.min_tx;
  own_rx_ = timing_.min_rx;
}

bool Session::sends() const {
  if (state_ == State::admin_down) return false;
  if (timing_.passive && !has_neighbor()) return false;
  if (has_neighbor() && neighbor_.required_min_rx.count() == 0) return false;
  const bool demanded = neighbor_.demand && state_ == State::up && neighbor_.state == State::up;
  return !demanded || polling_;
}

Packet Session::packet() const {
  return {.diagnostic = diagnostic_,
          .state = state_,
          .multiplier = timing_.multiplier,
          .my_discriminator = discriminator_,
          .your_discriminator = neighbor_.my_discriminator,
          .desired_min_tx = desired_min_tx(),
          .required_min_rx = timing_.min_rx};
}

void Session::send(Instant now, Effects &effects) {
  resumes_ = false;
  auto next = packet();
  next.poll = polling_ || awaits_faster_rate_;
  effects.push_back(SendPacket{next});
  schedule(now);
}

/// The reply does not affect the periodic schedule.
void Session::answer_poll(Effects &effects) {
  auto answer = packet();
  answer.final = true;
  effects.push_back(SendPacket{answer});
}

/// Reduces the interval by a jitter of 10 to 25 %, so that routers do not synchronise. Up to 5 % of that comes from
/// rounding to a grid shared with other sessions, so that one wake-up serves several of them.
void Session::schedule(Instant now) {
  const auto thousandths = std::uniform_int_distribution{800, 900}(random_);
  const auto latest = now + interval() * thousandths / 1000;
  send_at_ = latest - latest.time_since_epoch() % std::max(interval() / 20, microseconds{1});
}

void Session::pass(Instant now, Effects &effects) {
  if (expires_at_ <= now) expire(now, effects);
  if (send_at_ > now) return;
  const bool late = now - send_at_ + interval() > interval() * timing_.multiplier;
  if (late && state_ == State::up) effects.push_back(SendDelayed{});
  send(now, effects);
}

void Session::expire(Instant now, Effects &effects) {
  const auto overdue = now - expires_at_;
  if (overdue > detection_time() / 2 && !std::exchange(expiry_deferred_, true)) {
    expires_at_ = now + detection_time();
    return;
  }
  expires_at_ = never;
  neighbor_ = {.diagnostic = neighbor_.diagnostic, .multiplier = 0};
  neighbor_tx_ = {};
  if (state_ != State::init && state_ != State::up) return;
  effects.push_back(Expired{now - last_heard_.value_or(now), overdue});
  move_to(State::down, Diagnostic::detection_time_expired, now, effects);
  if (!sends()) send_at_ = never;
}

// There is no later packet, so this one is repeated in case one is lost.
void Session::shut_down(Effects &effects) {
  constexpr std::size_t repeats = 3;
  const bool is_known = has_neighbor();
  state_ = State::admin_down;
  diagnostic_ = Diagnostic::administratively_down;
  send_at_ = expires_at_ = never;
  if (is_known) effects.insert(effects.end(), repeats, SendPacket{packet()});
}

void Session::reconfigure(const Timing &timing, Instant now, Effects &effects) {
  const auto expected = detection_time();
  const auto before = std::exchange(timing_, timing);
  const bool changed = before.min_tx != timing.min_tx || before.min_rx != timing.min_rx;
  if (state_ != State::up || !changed) {
    own_rx_ = timing.min_rx;
    // `passive` may have changed.
    if (!sends())
      send_at_ = never;
    else if (send_at_ == never)
      send(now, effects);
    return;
  }
  // We may send faster at once, but slower only after the neighbour has confirmed it.
  own_tx_ = std::min(own_tx_, timing.min_tx);
  own_rx_ = std::max(own_rx_, timing.min_rx);
  if (detection_time() != expected) effects.push_back(DetectionTimeChanged{expected, detection_time()});
  begin_poll(effects);
  send(now, effects);
}

}  // namespace sempervivum::bfd
