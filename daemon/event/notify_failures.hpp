/// Reports the notify scripts that have failed or were overtaken, and remembers them for `keepalivedctl health`.
///
/// A failure lasts until a script of a later state of the same subject succeeds, or a reload removes the script. The
/// success of another script of the same state does not end it, because that script has other work to do.
///
/// A script that a signal ends after its state is over has not failed: it was meant to last as long as the state.
///
/// A script is overtaken if it ends after a script of a later state has started, whose work it may have undone. That
/// lasts until the next change of state.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/line_limit.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/script.hpp"
#include "event/notify_event.hpp"

namespace sempervivum::event {

/// Returns false if the script could not be run, or a signal has ended it.
bool has_run_to_its_end(const base::RunResult &result);

class NotifyFailures {
 public:
  struct Callbacks {
    /// Returns whether the running configuration has this script for this subject.
    std::function<bool(const std::string &subject, const base::Command &command)> is_configured =
        [](const std::string &, const base::Command &) { return true; };
    /// Receives each failure that is logged, for the event history: "/bin/x failed: exit status 3".
    std::function<void(const std::string &subject, const std::string &text)> on_failure = [](const std::string &,
                                                                                             const std::string &) {};
  };
  using Occasion = NotifyOccasion;

  NotifyFailures(base::Log log, Callbacks callbacks) : log_{log}, callbacks_{std::move(callbacks)} {}

  /// Records an event of `subject`. The result is for the calls below.
  Occasion on_event(const std::string &subject, bool keeps_state, bool has_scripts);
  /// Records an event that the predecessor has numbered.
  void on_inherited(const std::string &subject, Occasion occasion);
  /// Returns the number of the present state of a subject that has had a script.
  std::uint64_t state_of(const std::string &subject) const { return subjects_.at(subject).state; }
  void on_start(const std::string &subject, Occasion occasion);
  /// Is called for a script that has run to its end, with any exit status.
  void on_completion(const std::string &subject, Occasion occasion, const base::Command &command,
                     base::Duration run_time);
  void on_result(const std::string &subject, Occasion occasion, const base::Command &command,
                 const base::RunResult &result);
  /// Forgets the scripts that are no longer configured.
  void on_reload();
  /// From now on all states are over. A service manager may signal the scripts together with the daemon.
  void on_stop() { is_stopping_ = true; }
  bool is_stopping() const { return is_stopping_; }

  /// Adds each failure, and then each subject with an overtaken script.
  void add_problems(base::Problems &problems) const;

 private:
  struct Failure {
    base::Command command;
    std::uint64_t state = 0;
    base::RunResult result{};
    base::LineLimit repetitions{};
  };
  struct Overtaken {
    base::Command command;
    base::Duration run_time{};
  };
  struct Subject {
    std::uint64_t state = 0;
    /// The latest state of which a script has started.
    std::uint64_t started = 0;
    /// The latest state of which a script has succeeded.
    std::uint64_t succeeded = 0;
    std::vector<Failure> failures{};
    std::optional<Overtaken> overtaken{};
  };

  static void on_success(Subject &subject, Occasion occasion, const base::Command &command);
  void report(const std::string &subject, const base::Command &command, const base::RunResult &result) const;

  base::Log log_;
  Callbacks callbacks_;
  /// The subjects that have had a script.
  std::map<std::string, Subject> subjects_;
  bool is_stopping_ = false;
};

}  // namespace sempervivum::event
