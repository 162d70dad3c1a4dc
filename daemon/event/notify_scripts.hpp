/// Runs notify scripts in the order of their events.
///
/// The scripts of one event start together. Those of the next event of the same subject (an instance, a sync group, a
/// real or a virtual server) wait until they have ended, so the script of a later state does not overtake an earlier
/// one. Subjects do not wait for each other. keepalived starts all scripts at once.
///
/// Two limits apply to slow scripts. If more than `max_waiting` events are waiting, the oldest are skipped; the latest
/// never is. A script that has run for `max_wait` is not waited for, because it may be meant to last as long as its
/// state. It gets SIGTERM when the process ends.
///
/// An event that has waited for `outdated_after` is skipped if it is a master's and the subject is no longer master,
/// because it would undo the peer's scripts, or if a later event has the same commands. Other events run, because a
/// later one may rely on them. When the process ends, there is no time to run such a backlog in order, so only the
/// events of the present state remain of it.
///
/// A script that cannot be started for lack of resources is tried again, and the later events of its subject wait.
///
/// Runs on the thread of the timers, and never blocks it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/retry.hpp"
#include "base/script.hpp"
#include "event/notify_failures.hpp"
#include "event/timers.hpp"

namespace sempervivum::event {

struct NotifyLimits {
  std::size_t max_waiting = 64;
  /// How long a script holds back later events, counted from its start.
  base::Duration max_wait = std::chrono::seconds{60};
  /// An event that has waited for less is never outdated, so quick scripts see every event.
  base::Duration outdated_after = std::chrono::seconds{1};
};

class NotifyScripts {
 public:
  /// The scripts of one event, in the order in which they start.
  using Commands = std::vector<base::Command>;
  /// What happens to a script that still runs when the process ends.
  enum class AtExit : std::uint8_t {
    signalled,
    /// It is signalled too. If it starts only after limit_waits(), it first gets more time for its work.
    awaited_if_late,
    continues,
  };
  /// Whether the subject serves after an event. A master is active. An event of a master that is not a change of
  /// state has `stays_active`.
  enum class Role : std::uint8_t { unknown, active, inactive, stays_active };

  NotifyScripts(boost::asio::io_context &io, base::ScriptRunner &runner, Timers &timers, base::Log log,
                NotifyLimits limits = {}, NotifyFailures::Callbacks callbacks = {});
  NotifyScripts(const NotifyScripts &) = delete;
  NotifyScripts &operator=(const NotifyScripts &) = delete;
  ~NotifyScripts();

  /// Runs `commands` after everything already submitted for `subject`. An event without commands has to be submitted
  /// too if it has a role.
  void submit(const std::string &subject, Commands commands, AtExit at_exit = AtExit::signalled,
              Role role = Role::unknown);
  /// At shutdown, ends all waits within `wait`, or within `late_wait` for a script that is `awaited_if_late`. Skips
  /// a backlog as start_waiting_detached() does, and also its events of a master.
  void limit_waits(base::Duration wait, base::Duration late_wait);
  /// Returns whether such a script is running, and its time is not over.
  bool awaits_late_script(base::Instant now) const;
  /// Starts the waiting scripts at once. They continue after the process has ended. If there is a backlog (an event has
  /// waited for `outdated_after`), the events of earlier states are skipped.
  void start_waiting_detached();
  /// Calls start_waiting_detached(), and makes submit() start its scripts in the same way from now on.
  void close();

  /// Returns whether a script waits for an earlier one, or for resources.
  bool has_waiting() const;
  /// Returns whether no script runs or waits.
  bool idle() const { return queues_.empty() && running_ == 0; }
  /// Returns the last time up to `now` at which a script was waiting, or running within its `max_wait`.
  base::Instant busy_until(base::Instant now) const { return queues_.empty() ? busy_until_ : now; }
  /// Returns a text for each script that waits for resources: "notify script /bin/x of VI_1 cannot be started: Too
  /// many open files".
  std::vector<std::string> shortages() const;
  /// Returns a text for each subject whose next event has waited for ten seconds: "notify script /bin/x of VI_1 waits
  /// for /bin/y, which has run for 12 s".
  std::vector<std::string> delays(base::Instant now) const;
  /// Returns a text for each script that has failed (notify_failures.hpp).
  std::vector<std::string> failures() const { return failures_.texts(); }
  /// Forgets the failures of the scripts that a reload has removed.
  void on_reload() { failures_.on_reload(); }
  /// Sets a callback for each time the last script has ended.
  void when_idle(std::function<void()> callback) { on_idle_ = std::move(callback); }

 private:
  struct Script;
  struct Event;
  class Queue;

  void advance(Queue &queue);
  void skip_outdated(Queue &queue) const;
  void skip_backlog(Queue &queue) const;
  void log_skipped(const Queue &queue, const Event &event) const;
  bool is_stopping() const { return waits_end_ != base::Instant::max(); }
  void log_wait(const Queue &queue) const;
  void start(Queue &queue, Script &script);
  void finished(const std::string &subject, std::size_t run, const base::Command &command,
                const base::RunResult &result);
  void postpone(Queue &queue, Script &script, int error);
  void run_postponed();
  void arm_wait_timer(Queue &queue) const;
  void stop_waiting(Queue &queue);

  base::ScriptRunner &runner_;
  Timers &timers_;
  base::Log log_;
  NotifyLimits limits_;
  NotifyFailures failures_;
  /// The subjects whose scripts hold back a later event, or would.
  std::map<std::string, std::unique_ptr<Queue>> queues_;
  /// The number of the last run.
  std::size_t runs_ = 0;
  /// The number of running scripts, including those that are no longer waited for.
  std::size_t running_ = 0;
  base::Instant busy_until_ = base::Instant::min();
  /// Set by limit_waits().
  base::Instant waits_end_ = base::Instant::max();
  base::Instant late_waits_end_ = base::Instant::max();
  /// The subjects that wait for `retry_`, in the order of their failures.
  std::vector<std::string> postponed_;
  base::Retry retry_;
  bool closed_ = false;
  std::function<void()> on_idle_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::event
