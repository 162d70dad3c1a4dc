/// Notify scripts, in order.
///
/// Scripts of one subject (an instance, a sync group, a real or a virtual server) run strictly
/// one after the other, so a later state's script never overtakes nor overlaps an earlier one's;
/// subjects do not wait for each other. keepalived starts them all at once.
///
/// Scripts that are slower than the events must not pile up: of the events that
/// wait, the oldest are skipped beyond `most_waiting`, the last one never. And one
/// script must not hold up the truth for ever: once a later event has waited for
/// `patience`, it no longer does.
///
/// Thread: that of the timers; a run never blocks it.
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
#include "base/script.hpp"
#include "event/timers.hpp"

namespace sempervivum::event {

struct NotifyLimits {
  std::size_t most_waiting = 64;
  /// None: a script is waited for however long it takes.
  std::optional<std::chrono::seconds> patience{60};
};

class NotifyScripts {
 public:
  /// The scripts of one event, in their order.
  using Commands = std::vector<base::Command>;

  NotifyScripts(base::ScriptRunner &runner, Timers &timers, base::Log log, NotifyLimits limits = {});
  NotifyScripts(const NotifyScripts &) = delete;
  NotifyScripts &operator=(const NotifyScripts &) = delete;
  ~NotifyScripts();

  /// Runs `commands` after everything already submitted for `subject`.
  void submit(const std::string &subject, Commands commands);
  /// At the end: starts all that wait, at once; they go on when we are gone.
  void release();

  bool idle() const { return queues_.empty(); }
  /// Called each time the last script has ended.
  void when_idle(std::function<void()> callback) { on_idle_ = std::move(callback); }

 private:
  class Queue;

  void run_next(Queue &queue);
  void run_front(Queue &queue);
  void finished(const std::string &subject, std::size_t run, const base::RunResult &result);
  void limit_wait(Queue &queue) const;
  void give_up(Queue &queue);

  base::ScriptRunner &runner_;
  Timers &timers_;
  base::Log log_;
  NotifyLimits limits_;
  std::map<std::string, std::unique_ptr<Queue>> queues_;
  std::size_t runs_ = 0;
  std::function<void()> on_idle_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::event
