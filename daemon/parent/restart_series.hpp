/// Finds out whether a track script asks for a restart at each run, if the request itself cannot be seen. With a
/// handover such restarts would never move the VIP.
///
/// Each daemon runs its scripts as it starts, so such a script stops every daemon alike: after the same time, or just
/// as its first run has ended. A loop of an administrator does that too. After two stops that are alike, the next two
/// daemons therefore run their scripts late, each by another delay. The script is the cause only if both stops follow
/// these delays. One delay would not do, because an administrator may well pause for it by chance.
///
/// A file carries the series from one daemon to the next. It has the stage, the time until the stop and the time of
/// the stop, in milliseconds of CLOCK_MONOTONIC. A 1 follows if the stop came at the end of a first run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/clock.hpp"

namespace sempervivum::daemon {

class RestartSeries {
 public:
  struct Verdict {
    /// A script has asked for the stop.
    bool is_by_script = false;
    /// The successor runs its scripts late.
    bool delays_scripts = false;
  };

  /// Reads the file and removes it, so that a stop which is not recorded ends the series. `now` is the daemon's start.
  RestartSeries(std::string path, base::Instant now);

  /// Records that the first run of a script has ended.
  void on_first_result(base::Instant now) { last_first_result_ = now; }
  /// Records a stop that may be a restart. `is_by_script` is set if the script's request has been seen.
  void on_stop(base::Instant now, bool is_by_script);
  /// Returns what the series would show after on_stop(), and records nothing.
  Verdict verdict_after_stop(base::Instant now, bool is_by_script) const;

  /// Returns how long the first run of the scripts must wait: after the start in this daemon, and after on_stop() in
  /// its successor.
  base::Duration script_delay() const;
  bool delays_scripts() const { return script_delay() > base::Duration::zero(); }

 private:
  enum class Stage : std::uint8_t { none, once, repeated, delayed_once, by_script };

  struct Stop {
    /// It counts from the start of the scripts' first run.
    base::Duration time{};
    bool is_at_end_of_run = false;
  };

  void count_stop(base::Instant now, bool is_by_script);
  void advance(Stop stop);

  std::string path_;
  Stage stage_ = Stage::none;
  Stop last_stop_;
  base::Instant first_run_;
  std::optional<base::Instant> last_first_result_;
};

}  // namespace sempervivum::daemon
