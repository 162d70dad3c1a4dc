/// Reports the notify scripts that have failed, and remembers them for `keepalivedctl health`.
///
/// A failure lasts until a script of a later state of the same subject succeeds, or a reload removes the script. The
/// success of another script of the same state does not end it, because that script has other work to do.
///
/// A script that a signal ends after its state is over has not failed: it was meant to last as long as the state.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/line_limit.hpp"
#include "base/log.hpp"
#include "base/script.hpp"

namespace sempervivum::event {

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
  /// The event for which a script runs.
  struct Occasion {
    /// The number of the subject's state, which rises with each change.
    std::size_t state = 0;
    /// The event is not a change of state, so every advert may repeat it.
    bool keeps_state = false;
  };

  NotifyFailures(base::Log log, Callbacks callbacks) : log_{log}, callbacks_{std::move(callbacks)} {}

  /// Records an event of `subject`. The result is for on_result().
  Occasion on_event(const std::string &subject, bool keeps_state, bool has_scripts);
  void on_result(const std::string &subject, Occasion occasion, const base::Command &command,
                 const base::RunResult &result);
  /// Forgets the scripts that are no longer configured.
  void on_reload();
  /// From now on all states are over. A service manager may signal the scripts together with the daemon.
  void on_stop() { is_stopping_ = true; }

  /// Returns a text for each failure: "notify script /bin/x of VI_1 failed: exit status 3".
  std::vector<std::string> texts() const;

 private:
  struct Failure {
    base::Command command;
    std::size_t state = 0;
    base::RunResult result{};
    base::LineLimit repetitions{};
  };
  struct Subject {
    std::size_t state = 0;
    /// The latest state of which a script has succeeded.
    std::size_t succeeded = 0;
    std::vector<Failure> failures{};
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
