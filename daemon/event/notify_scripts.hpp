/// Runs notify scripts in the order of their events. keepalived starts all of them at once.
///
/// The scripts of one event start together, and are waited for during a short time from their start: by the next event
/// of the same subject, by the exit of the process, and by its successor after a handover. Then the next scripts start
/// beside them, or the process exits and they get SIGTERM.
///
/// The exit waits longer for the scripts of the stop, because they may save data. It does not while the same program
/// still runs for an earlier state of the subject, because such a program is not expected to end.
///
/// A script that has outlived a handover gets SIGTERM once its time and its state are over, because it could undo the
/// work of the next state. If that state ends after the handover, a script that has run for a minute by then is spared.
///
/// Subjects do not wait for each other's scripts. But a sync group and its members share a queue, so that the delay of
/// one script does not put it behind a later one of the others.
///
/// A waiting event of a master is skipped when that state ends, because it would undo the peer's scripts. Any other is
/// skipped if it has waited for a second and is repeated, so that flaps build no backlog.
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
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
#include "base/script.hpp"
#include "event/notify_event.hpp"
#include "event/notify_failures.hpp"
#include "event/timers.hpp"

namespace sempervivum::event {

struct NotifyLimits {
  /// The option --notify-wait, which replaces the default of every event.
  std::optional<base::Duration> wait{};
  /// A repeated event that has waited for less is not skipped, so quick scripts see every event.
  base::Duration skipped_after = std::chrono::seconds{1};
  /// The exit waits at least this long for a script, as keepalived does.
  base::Duration min_wait_at_exit = std::chrono::seconds{1};
  /// Without the option, the exit waits this long for a script of the stop.
  base::Duration stop_script_wait = std::chrono::minutes{1};
};

class NotifyScripts {
 public:
  /// The scripts of one event, in the order in which they start.
  using Commands = std::vector<base::Command>;
  /// Whether the subject is master after an event. An event of a master that is not a change of state has
  /// `stays_active`.
  enum class Role : std::uint8_t { inactive, active, stays_active };

  NotifyScripts(boost::asio::io_context &io, base::ScriptRunner &runner, Timers &timers, base::Log log,
                NotifyLimits limits = {}, NotifyFailures::Callbacks callbacks = {});
  NotifyScripts(const NotifyScripts &) = delete;
  NotifyScripts &operator=(const NotifyScripts &) = delete;
  ~NotifyScripts();

  /// Runs `commands` after everything already submitted for `subject`. A change of state without commands has to be
  /// submitted too. `group` is the subject of the sync group, for one of its members.
  void submit(const std::string &subject, Commands commands, base::Duration default_wait, Role role = Role::inactive,
              const std::string &group = {});

  /// From now on a script that a signal ends has not failed. Without the option, a script of MASTER holds back a stop
  /// script for half a second at most, because the peer's scripts may need what the stop script releases.
  void on_stop() { failures_.on_stop(); }
  /// Calls `done` once, possibly at once, when every script has started, and has ended or has had its time.
  void when_settled(std::function<void()> done);
  /// Returns whether scripts are being started, or one runs for which something may still wait.
  bool is_script_awaited(base::Instant now) const;

  /// Returns the events whose scripts run or wait, those of each queue in their order. Events without scripts follow
  /// them, and give the present state of each subject that has left the state of one of the former.
  std::vector<NotifyEvent> unfinished() const;
  /// Continues what unfinished() has returned in the predecessor. Call it before submit().
  void inherit(std::vector<NotifyEvent> events);
  /// Starts the waiting scripts at once, and all later ones too. That is for a process without time to spare.
  void end_waits();

  /// Returns the last time up to `now` at which a script was waiting, or running in its first minute.
  base::Instant busy_until(base::Instant now) const;
  /// Adds each script that waits for resources, each subject whose next event has waited for ten seconds, and the
  /// scripts that have failed or were overtaken.
  void add_problems(base::Problems &problems, base::Instant now) const;
  /// Forgets the failures of the scripts that a reload has removed.
  void on_reload() { failures_.on_reload(); }

 private:
  class Queue;

  Queue &queue_of(const std::string &name);
  base::Duration wait_of(const NotifyEvent &event) const { return limits_.wait.value_or(event.default_wait); }
  base::Instant earliest_exit(const Queue &queue, const NotifyEvent &event) const;
  void log_unfinished_stop_scripts(base::Instant now) const;
  base::Instant start_time(const Queue &queue) const;
  void advance(Queue &queue, base::Instant now);
  void skip_master_events(Queue &queue, const std::string &subject) const;
  void skip_repeated(Queue &queue, base::Instant now) const;
  void skip(Queue &queue, const std::function<bool(const NotifyEvent &)> &is_skipped, std::string_view why) const;
  void log_wait(const Queue &queue, base::Instant now) const;
  void start_next(Queue &queue, base::Instant now);
  void start(const NotifyEvent &event, NotifyScript &script);
  void adopt(const NotifyEvent &event, NotifyScript &script);
  void on_end(const std::string &queue_name, std::size_t run, const std::optional<base::RunResult> &result);
  void postpone(const Queue &queue, const NotifyEvent &event, NotifyScript &script, int error);
  void run_postponed();
  void mark_left_over(Queue &queue, const std::string &subject, base::Instant now);
  void end_left_over_scripts(base::Instant now);
  void finish_if_settled(base::Instant now);

  base::ScriptRunner &runner_;
  Timers &timers_;
  base::Log log_;
  NotifyLimits limits_;
  NotifyFailures failures_;
  /// The queues in which a script runs or waits.
  std::map<std::string, std::unique_ptr<Queue>> queues_;
  /// The number of the last run.
  std::size_t runs_ = 0;
  /// See busy_until(). It covers the scripts that have ended.
  base::Instant busy_until_ = base::Instant::min();
  /// When a script last got its process.
  base::Instant last_spawn_ = base::Instant::min();
  /// The queues that wait for `retry_`, in the order of their failures.
  std::vector<std::string> postponed_;
  base::Retry retry_;
  std::function<void()> on_settled_;
  Alarm settle_timer_{timers_, [this](base::Instant now) { finish_if_settled(now); }};
  Alarm left_over_timer_{timers_, [this](base::Instant now) { end_left_over_scripts(now); }};
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::event
