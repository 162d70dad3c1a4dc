/// Decides which changes of a session are reported to its trackers. It does no I/O.
///
/// Up and Down are reported at once, except in two cases that are not a failure of the neighbour:
///   * The neighbour is administratively down: its BFD was disabled or is restarting (RFC 5882, section 3.2). The
///     session still counts as up, even through silence, until the neighbour sends again and has had time to come up.
///     This is reported as `switched_off`, so that a restarted process knows it too.
///   * This process is new or was not scheduled. The neighbour has missed our packets and needs time to come up again.
#pragma once

#include <optional>

#include "base/bfd_event.hpp"
#include "base/clock.hpp"
#include "bfd/session.hpp"

namespace sempervivum::bfd {

class EventFilter {
 public:
  /// The grace period: two exchanges at one packet a second, plus a margin.
  static constexpr std::chrono::seconds grace_period{3};

  /// `reported` is the last event that a previous process reported, if any.
  EventFilter(std::optional<base::BfdEvent> reported, base::Instant now);

  /// Starts the grace period, during which a failure is not reported. It ends early when the session comes up.
  void start_grace_period(base::Instant now) { grace_until_ = now + grace_period; }
  /// Sets whether the session has a listening socket; initially it has. Without one the session counts as up.
  void watch(bool watched, base::Instant now);
  /// Returns the event to report, or nothing if there is no change.
  std::optional<base::BfdEvent> next_event(const Session &session, base::Instant now);
  /// Returns when to call next_event() again without any other input, or Instant::max() if no failure is pending.
  base::Instant next() const { return waits_ ? grace_until_ : base::Instant::max(); }
  const std::optional<base::BfdEvent> &reported() const { return reported_; }

 private:
  base::BfdEvent current_event(const Session &session, base::Instant now);

  std::optional<base::BfdEvent> reported_;
  base::Instant grace_until_{};
  bool watched_ = true;
  /// The session was up at the last call. A resumed one starts so, without having heard its neighbour.
  bool was_up_ = true;
  /// A failure is waiting for the end of the grace period.
  bool waits_ = false;
  /// The neighbour's last packet had the state AdminDown.
  bool switched_off_ = false;
};

}  // namespace sempervivum::bfd
