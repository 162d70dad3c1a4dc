/// Counts the starts of the VRRP process since its instances were last ready. A file carries the count from one daemon
/// to the next, because each start of a loop looks like an ordinary one. `doctor` reads that file too, because a daemon
/// in such a loop seldom answers.
#pragma once

#include <optional>
#include <string>

#include "base/clock.hpp"
#include "base/problem.hpp"

namespace sempervivum::daemon {

class UnreadyStarts {
 public:
  /// Reads the file: the count, and the times of the first and the last start in seconds of CLOCK_MONOTONIC.
  explicit UnreadyStarts(std::string path);

  /// A start that comes over a minute after the last one begins a new count.
  void on_start(base::Instant now);
  /// Ends the count, and removes the file.
  void on_ready();
  /// Returns a warning if the starts are too many, and have gone on for too long, to be those of an operator.
  std::optional<base::Problem> problem(base::Instant now) const;
  unsigned count() const { return count_; }

 private:
  bool is_current(base::Instant now) const;

  std::string path_;
  unsigned count_ = 0;
  base::Instant first_;
  base::Instant last_;
};

}  // namespace sempervivum::daemon
