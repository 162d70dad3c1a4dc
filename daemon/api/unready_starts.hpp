/// Counts the starts of the VRRP process since its instances were last ready. A file carries the count from one daemon
/// to the next, because each start of a loop looks like an ordinary one. `doctor` reads that file too, because a daemon
/// in such a loop seldom answers.
///
/// A script may restart the daemon after it has got ready. So after a stop by a script, the count ends only when the
/// next daemon has stayed up.
#pragma once

#include <optional>
#include <string>

#include "base/clock.hpp"
#include "base/problem.hpp"

namespace sempervivum::daemon {

class UnreadyStarts {
 public:
  /// Reads the file: the count, and the times of the first and the last start in seconds of CLOCK_MONOTONIC. A 1
  /// follows after a stop by a script.
  explicit UnreadyStarts(std::string path);

  /// A start that comes over a minute after the last one begins a new count.
  void on_start(base::Instant now);
  /// Ends the count, unless a script has stopped the last daemon.
  void on_ready();
  /// Ends the count, and removes the file. A handover does that, because it interrupts nothing.
  void end();
  /// Calls end() if the daemon is ready. Call it when that has lasted.
  void end_if_ready();
  /// Lets the count go on in the next daemon if a script has asked for this stop, or has begun the present series.
  void on_stop(base::Instant now, bool is_by_script);
  /// Returns whether a script has begun the present series of starts, and so may be behind the next stop too.
  bool continues_series() const { return follows_script_ && count_ > 0; }
  bool is_ready() const { return is_ready_; }
  /// Returns a warning if the starts are too many, and have gone on for too long, to be those of an operator.
  std::optional<base::Problem> problem(base::Instant now) const;
  unsigned count() const { return count_; }

 private:
  bool is_current(base::Instant now) const;
  void write(bool is_stopped_by_script) const;

  std::string path_;
  unsigned count_ = 0;
  base::Instant first_;
  base::Instant last_;
  bool follows_script_ = false;
  bool is_ready_ = false;
};

}  // namespace sempervivum::daemon
