/// Runs notify scripts in the order of their events.
///
/// The scripts of one subject (an instance, a sync group, a real or a virtual server) run one at a time, so the script
/// of a later state never overtakes or overlaps an earlier one. Subjects do not wait for each other. keepalived starts
/// all scripts at once.
///
/// Two limits apply to slow scripts. If more than `max_waiting` events are waiting, the oldest are skipped; the latest
/// never is. Once a later event has waited for `max_wait`, its scripts start although an earlier one is still running.
///
/// A script that cannot be started for lack of resources is tried again, and the later scripts of its subject wait.
///
/// Runs on the thread of the timers, and never blocks it.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/retry.hpp"
#include "base/script.hpp"
#include "event/timers.hpp"

namespace sempervivum::event {

struct NotifyLimits {
  std::size_t max_waiting = 64;
  /// How long an event waits for an earlier script. Empty means no limit.
  std::optional<std::chrono::seconds> max_wait{60};
};

class NotifyScripts {
 public:
  /// The scripts of one event, in their order.
  using Commands = std::vector<base::Command>;

  NotifyScripts(boost::asio::io_context &io, base::ScriptRunner &runner, Timers &timers, base::Log log,
                NotifyLimits limits = {});
  NotifyScripts(const NotifyScripts &) = delete;
  NotifyScripts &operator=(const NotifyScripts &) = delete;
  ~NotifyScripts();

  /// Runs `commands` after everything already submitted for `subject`.
  void submit(const std::string &subject, Commands commands);
  /// At shutdown, starts all waiting scripts at once. They continue after the daemon exits.
  void release();
  /// Calls release(), and makes submit() start its scripts in the same way from now on.
  void close();

  /// Returns whether a script waits for an earlier one, or for resources.
  bool has_waiting() const;
  bool idle() const { return queues_.empty(); }
  /// Returns a text for each subject whose script waits for resources: "notify script /bin/x of VI_1 cannot be
  /// started: Too many open files".
  std::vector<std::string> shortages() const;
  /// Sets a callback for each time the last script has ended.
  void when_idle(std::function<void()> callback) { on_idle_ = std::move(callback); }

 private:
  class Queue;

  void run_next(Queue &queue);
  void run_front(Queue &queue);
  void finished(const std::string &subject, std::size_t run, const base::RunResult &result);
  void postpone(Queue &queue, int error);
  void run_postponed();
  void arm_wait_timer(Queue &queue) const;
  void stop_waiting(Queue &queue);

  base::ScriptRunner &runner_;
  Timers &timers_;
  base::Log log_;
  NotifyLimits limits_;
  std::map<std::string, std::unique_ptr<Queue>> queues_;
  std::size_t runs_ = 0;
  /// The subjects that wait for `retry_`, in the order of their failures.
  std::vector<std::string> postponed_;
  base::Retry retry_;
  /// The scripts that were starting or running at release(), by the number of their run.
  std::map<std::size_t, base::Command> released_;
  bool closed_ = false;
  std::function<void()> on_idle_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::event
