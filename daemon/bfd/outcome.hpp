/// What those who track a session are told of it. Pure.
///
/// Up is told at once, and so is a failure, but for two that are none of the neighbour's:
///   * It is administratively down: BFD was switched off or is restarting there (RFC 5882, section 3.2).
///     The verdict holds, also through silence, until the neighbour speaks again and has had time to come up.
///     It is reported as `switched_off`, so that a restarted process knows it too.
///   * We were away: a new process, or one that was not scheduled. The neighbour has missed us,
///     and needs a moment to come back.
#pragma once

#include <optional>

#include "base/bfd_event.hpp"
#include "base/clock.hpp"
#include "bfd/session.hpp"

namespace sempervivum::bfd {

class Outcome {
 public:
  /// Two rounds at one packet a second, and some.
  static constexpr std::chrono::seconds time_to_return{3};

  /// `told`: what the process before has told last, if there was one.
  Outcome(std::optional<base::BfdEvent> told, base::Instant now);

  /// We were away until now.
  void excuse(base::Instant now) { excused_until_ = now + time_to_return; }
  /// Whether anybody listens to the neighbour; true in the beginning. While nobody does, a session counts as up.
  void watch(bool watched, base::Instant now);
  /// What is to be told, if it is something new.
  std::optional<base::BfdEvent> look(const Session &session, base::Instant now);
  /// When to look again although nothing has happened; never, mostly.
  base::Instant next() const { return waits_ ? excused_until_ : base::Instant::max(); }
  const std::optional<base::BfdEvent> &told() const { return told_; }

 private:
  base::BfdEvent judge(const Session &session, base::Instant now);

  std::optional<base::BfdEvent> told_;
  base::Instant excused_until_{};
  bool watched_ = true;
  /// A failure is not told yet.
  bool waits_ = false;
  /// The last that was heard since it was up: BFD is switched off there.
  bool switched_off_ = false;
};

}  // namespace sempervivum::bfd
