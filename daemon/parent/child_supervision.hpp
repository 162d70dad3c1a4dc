/// Decides when the parent restarts or kills a child. Pure.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "base/clock.hpp"

namespace sempervivum::daemon {

/// How long to wait before each restart of a child: 0, 1, 2, 4 ... 60 s.
class RespawnDelay {
 public:
  std::chrono::seconds next();

 private:
  std::chrono::seconds delay_{0};
};

/// What the end of a child means.
struct ChildDeath {
  /// The line that tells it; empty for a normal exit.
  std::string text;
  /// The status to leave with when a restart cannot help; else 0.
  int permanent = 0;
};

/// Reads a status as waitpid() gives it.
ChildDeath judge_death(int pid, int wait_status);

/// Whether a child still answers. Pure.
///
/// At every beat of the watchdog the parent asks each child; one that has owed an
/// answer for the whole watchdog time hangs and is to be killed, and then started
/// anew as any that dies.
class Heartbeat {
 public:
  enum class Need : unsigned char { nothing, question, end };

  /// One beat: what is to be done with the child.
  Need beat(base::Instant now, base::Duration patience);
  /// The child has answered, or is a new one.
  void answered() { asked_.reset(); }

 private:
  std::optional<base::Instant> asked_;
};

}  // namespace sempervivum::daemon
