#include "event/notify_scripts.hpp"

#include <fmt/format.h>

#include <algorithm>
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
  /// The scripts of the current event. The first one is running, unless it is postponed.
  std::deque<base::Command> current;
  std::deque<Commands> waiting;
  /// The number of the run that the queue is waiting for.
  std::size_t run = 0;
  std::size_t skipped = 0;
  /// The errno that kept the first script from starting, or 0.
  int shortage = 0;
  bool is_postponed = false;
  base::Instant retried_at{};
  Alarm wait_timer;
};

NotifyScripts::NotifyScripts(boost::asio::io_context &io, base::ScriptRunner &runner, Timers &timers, base::Log log,
                             NotifyLimits limits)
    : runner_{runner}, timers_{timers}, log_{log}, limits_{limits}, retry_{io, [this] { run_postponed(); }} {}

NotifyScripts::~NotifyScripts() = default;

void NotifyScripts::submit(const std::string &subject, Commands commands) {
  if (closed_)
    for (const auto &command : commands) runner_.run_detached(command);
  if (closed_ || commands.empty()) return;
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
  postponed_.clear();
  retry_.reset();
  for (const auto &[subject, queue] : std::exchange(queues_, {})) {
    if (!queue->is_postponed) released_.emplace(queue->run, queue->current.front());
    queue->waiting.emplace_front(queue->current.begin() + (queue->is_postponed ? 0 : 1), queue->current.end());
    for (const auto &commands : queue->waiting)
      for (const auto &command : commands) runner_.run_detached(command);
  }
}

void NotifyScripts::close() {
  release();
  closed_ = true;
}

bool NotifyScripts::has_waiting() const {
  return std::ranges::any_of(queues_, [](const auto &entry) {
    const auto &queue = *entry.second;
    return queue.is_postponed || queue.current.size() > 1 || !queue.waiting.empty();
  });
}

// The runner reports only the end of a script. A retry that has not failed within a second has started it.
std::vector<std::string> NotifyScripts::shortages() const {
  std::vector<std::string> texts;
  const auto recently = base::Clock::now() - std::chrono::seconds{1};
  for (const auto &[subject, queue] : queues_)
    if (queue->is_postponed || (queue->shortage != 0 && queue->retried_at > recently))
      texts.push_back(fmt::format("notify script {} of {} cannot be started: {}", queue->current.front().path, subject,
                                  base::errno_text(queue->shortage)));
  return texts;
}

void NotifyScripts::postpone(Queue &queue, int error) {
  if (std::exchange(queue.shortage, error) == 0)
    log_.warning("({}) cannot run notify script {} for now: {}", queue.subject, queue.current.front().path,
                 base::errno_text(error));
  queue.is_postponed = true;
  postponed_.push_back(queue.subject);
  retry_.schedule();
}

void NotifyScripts::run_postponed() {
  for (const auto &subject : std::exchange(postponed_, {})) {
    auto &queue = *queues_.at(subject);
    queue.is_postponed = false;
    queue.retried_at = base::Clock::now();
    arm_wait_timer(queue);
    run_front(queue);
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
  if (const auto released = released_.extract(run); released && result.lacked_resources())
    runner_.run_detached(released.mapped());
  const auto at = queues_.find(subject);
  if (at == queues_.end() || at->second->run != run) return;
  auto &queue = *at->second;
  if (result.lacked_resources()) return postpone(queue, result.code);
  if (std::exchange(queue.shortage, 0) != 0 && postponed_.empty()) retry_.reset();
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
  if (queue.is_postponed) return;
  queue.shortage = 0;
  log_.warning(
      "({}) notify script {} is still running while a later event has waited {} s: not waiting for it any longer",
      queue.subject, queue.current.front().path, limits_.max_wait->count());
  queue.current.clear();
  run_next(queue);
}

}  // namespace sempervivum::event
