/// Decides when the parent restarts or kills a child. Pure.
#pragma once

#include <chrono>
#include <string>

#include "base/clock.hpp"

namespace sempervivum::daemon {

/// How long to wait before each restart of a child: 0, 1, 2, 4 ... 60 s. After a minute of running it starts anew.
class RespawnDelay {
 public:
  /// `lifetime` is how long the child has run.
  std::chrono::seconds next(base::Duration lifetime);

 private:
  std::chrono::seconds delay_{0};
};

/// The meaning of a child's exit status.
struct ChildDeath {
  /// The log line. It is empty for a normal exit.
  std::string text;
  /// The parent's exit status if a restart cannot help, and otherwise 0.
  int permanent = 0;
  /// The host was short of resources, which says nothing about the child or its configuration.
  bool shortage = false;
};

/// Interprets a status from waitpid().
ChildDeath classify_exit(int pid, int wait_status);

/// Detects a child that hangs. Pure.
///
/// The parent sends each child a heartbeat request at every beat. A child that has not replied for several beats is
/// killed, and then restarted like any child that dies. A pause of the whole machine counts as one beat.
class Heartbeat {
 public:
  enum class Action : unsigned char { nothing, send_request, end };

  static constexpr int beats_per_timeout = 3;

  /// Returns what the parent has to do with the child at this beat.
  Action beat();
  /// Is called when the child has replied or has just been started.
  void answered() { unanswered_beats_ = 0; }

 private:
  int unanswered_beats_ = 0;
};

}  // namespace sempervivum::daemon
