#include "event/notify_scripts.hpp"

#include <deque>
#include <utility>

#include "base/expected.hpp"

namespace sempervivum::event {

/// The remaining scripts of one subject's current event, and its waiting events.
class NotifyScripts::Queue {
 public:
  Queue(std::string name, Timers &timers, Alarm::Callback on_timeout)
      : subject{std::move(name)}, wait_timer{timers, std::move(on_timeout)} {}

  void add(Commands commands, std::size_t max_waiting) {
    waiting.push_back(std::move(commands));
    if (waiting.size() <= max_waiting) return;
    waiting.pop_front();
    ++skipped;
  }

  std::string subject;
  /// The scripts of the current event. The first one is running.
  std::deque<base::Command> current;
  std::deque<Commands> waiting;
  /// The number of the run that the queue is waiting for.
  std::size_t run = 0;
  std::size_t skipped = 0;
  Alarm wait_timer;
};

NotifyScripts::NotifyScripts(base::ScriptRunner &runner, Timers &timers, base::Log log, NotifyLimits limits)
    : runner_{runner}, timers_{timers}, log_{log}, limits_{limits} {}

NotifyScripts::~NotifyScripts() = default;

void NotifyScripts::submit(const std::string &subject, Commands commands) {
  if (commands.empty()) return;
  auto &queue = queues_[subject];
  const bool fresh = !queue;
  if (fresh) {
    auto on_timeout = [this, &queue](base::Instant) { stop_waiting(*queue); };
    queue = std::make_unique<Queue>(subject, timers_, std::move(on_timeout));
  }
  const bool first_to_wait = queue->waiting.empty();
  queue->add(std::move(commands), limits_.max_waiting);
  if (fresh) return run_next(*queue);
  if (first_to_wait) arm_wait_timer(*queue);
}

void NotifyScripts::release() {
  for (const auto &[subject, queue] : std::exchange(queues_, {})) {
    queue->waiting.emplace_front(queue->current.begin() + 1, queue->current.end());
    for (const auto &commands : queue->waiting)
      for (const auto &command : commands) runner_.run(command, base::Duration::zero(), [](const base::RunResult &) {});
  }
}

void NotifyScripts::arm_wait_timer(Queue &queue) const {
  if (queue.waiting.empty() || !limits_.max_wait) return queue.wait_timer.cancel();
  queue.wait_timer.arm(base::Clock::now() + *limits_.max_wait);
}

void NotifyScripts::run_next(Queue &queue) {
  if (queue.skipped > 0)
    log_.warning("({}) notify scripts are slower than events: {} older ones were skipped", queue.subject,
                 std::exchange(queue.skipped, 0));
  auto &next = queue.waiting.front();
  queue.current.assign(std::make_move_iterator(next.begin()), std::make_move_iterator(next.end()));
  queue.waiting.pop_front();
  arm_wait_timer(queue);
  run_front(queue);
}

void NotifyScripts::run_front(Queue &queue) {
  queue.run = ++runs_;
  const auto never = base::Duration::zero();
  runner_.run(queue.current.front(), never,
              lifeline_.guard([this, subject = queue.subject, run = queue.run](const base::RunResult &result) {
                finished(subject, run, result);
              }));
}

void NotifyScripts::finished(const std::string &subject, std::size_t run, const base::RunResult &result) {
  const auto at = queues_.find(subject);
  if (at == queues_.end() || at->second->run != run) return;
  auto &queue = *at->second;
  if (result.kind == base::RunResult::Kind::not_started)
    log_.warning("({}) cannot run notify script {}: {}", subject, queue.current.front().path,
                 base::errno_text(result.code));
  queue.current.pop_front();
  if (!queue.current.empty()) return run_front(queue);
  if (!queue.waiting.empty()) return run_next(queue);
  queues_.erase(at);
  if (queues_.empty() && on_idle_) on_idle_();
}

/// The running script is not killed, because it may be meant to keep running.
void NotifyScripts::stop_waiting(Queue &queue) {
  log_.warning(
      "({}) notify script {} is still running while a later event has waited {} s: not waiting for it any longer",
      queue.subject, queue.current.front().path, limits_.max_wait->count());
  queue.current.clear();
  run_next(queue);
}

}  // namespace sempervivum::event
