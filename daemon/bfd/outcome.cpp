#include "bfd/outcome.hpp"

#include <utility>

namespace sempervivum::bfd {

using base::BfdEvent;

Outcome::Outcome(std::optional<BfdEvent> told, base::Instant now)
    : told_{told}, switched_off_{told == BfdEvent::switched_off} {
  if (told) excuse(now);
}

void Outcome::watch(bool watched, base::Instant now) {
  if (watched && !watched_) excuse(now);
  watched_ = watched;
}

BfdEvent Outcome::judge(const Session &session, base::Instant now) {
  if (!watched_) return BfdEvent::unwatched;
  if (session.hears_neighbor()) {
    const bool was_off = std::exchange(switched_off_, session.neighbor().state == State::admin_down);
    if (was_off && !switched_off_) excuse(now);
  }
  if (session.state() == State::up) return BfdEvent::up;
  if (switched_off_ && told_ && is_good(*told_)) return BfdEvent::switched_off;
  // A session expires only if the neighbour has sent a packet before. fast_takeover acts on that event.
  const bool is_lost = !switched_off_ && !session.hears_neighbor() && session.last_heard();
  return is_lost ? BfdEvent::expired : BfdEvent::signaled;
}

std::optional<BfdEvent> Outcome::look(const Session &session, base::Instant now) {
  const auto event = judge(session, now);
  waits_ = !is_good(event) && now < excused_until_;
  // A change from one kind of failure to the other is not reported.
  if (waits_ || told_ == event || (told_ && !is_good(*told_) && !is_good(event))) return std::nullopt;
  told_ = event;
  return event;
}

}  // namespace sempervivum::bfd
