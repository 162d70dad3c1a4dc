#include "bfd/event_filter.hpp"

#include <utility>

namespace sempervivum::bfd {

using base::BfdEvent;

EventFilter::EventFilter(std::optional<BfdEvent> reported, base::Instant now)
    : reported_{reported}, switched_off_{reported == BfdEvent::switched_off} {
  if (reported) start_grace_period(now);
}

void EventFilter::watch(bool watched, base::Instant now) {
  if (watched && !watched_) start_grace_period(now);
  watched_ = watched;
}

BfdEvent EventFilter::current_event(const Session &session, base::Instant now) {
  if (!watched_) return BfdEvent::unwatched;
  if (session.has_neighbor()) {
    const bool was_off = std::exchange(switched_off_, session.neighbor().state == State::admin_down);
    if (was_off && !switched_off_) start_grace_period(now);
  }
  if (session.state() == State::up) return BfdEvent::up;
  if (switched_off_ && reported_ && is_good(*reported_)) return BfdEvent::switched_off;
  // A session expires only if the neighbour has sent a packet before. fast_takeover acts on that event.
  const bool is_lost = !switched_off_ && !session.has_neighbor() && session.last_heard();
  return is_lost ? BfdEvent::expired : BfdEvent::signaled;
}

std::optional<BfdEvent> EventFilter::next_event(const Session &session, base::Instant now) {
  const auto event = current_event(session, now);
  const bool is_up = session.state() == State::up;
  if (!std::exchange(was_up_, is_up) && is_up) grace_until_ = now;
  waits_ = !is_good(event) && now < grace_until_;
  // A change from one kind of failure to the other is not reported.
  if (waits_ || reported_ == event || (reported_ && !is_good(*reported_) && !is_good(event))) return std::nullopt;
  reported_ = event;
  return event;
}

}  // namespace sempervivum::bfd
