#include "event/notify_scripts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <utility>

#include "base/expected.hpp"

namespace sempervivum::event {
namespace {

/// An event that has to wait for a script that has run for this long is logged.
constexpr std::chrono::seconds slow_notify_script{1};
/// An event that has waited for this long is a problem.
constexpr std::chrono::seconds long_notify_wait{10};

}  // namespace

struct NotifyScripts::Script {
  base::Command command;
  AtExit at_exit = AtExit::signalled;
  NotifyFailures::Occasion occasion{};
  /// The number of its run, or 0 before its start.
  std::size_t run = 0;
  /// The errno that has kept it from starting, or 0.
  int shortage = 0;
  bool is_postponed = false;
};

struct NotifyScripts::Event {
  std::vector<Script> scripts;
  Role role = Role::unknown;
  base::Instant submitted_at{};

  const std::string &first_path() const { return scripts.front().command.path; }
  bool repeats(const Event &other) const {
    return std::ranges::equal(scripts, other.scripts, {}, &Script::command, &Script::command);
  }
};

/// The scripts of one subject's current event that have not ended, and its waiting events.
class NotifyScripts::Queue {
 public:
  Queue(std::string name, Timers &timers, Alarm::Callback on_timeout)
      : subject{std::move(name)}, wait_timer{timers, std::move(on_timeout)} {}

  void add(Commands commands, AtExit at_exit, NotifyFailures::Occasion occasion, std::size_t max_waiting) {
    auto &event = waiting.emplace_back(Event{{}, role, base::Clock::now()});
    for (auto &command : commands) event.scripts.push_back({std::move(command), at_exit, occasion});
    if (waiting.size() <= max_waiting) return;
    waiting.pop_front();
    ++skipped;
  }

  bool has_postponed() const { return std::ranges::any_of(current, &Script::is_postponed); }

  std::string subject;
  Role role = Role::unknown;
  std::vector<Script> current;
  std::deque<Event> waiting;
  std::size_t skipped = 0;
  /// Since when there have been waiting events.
  base::Instant waiting_since{};
  /// When a script of the current event was last started.
  base::Instant started_at{};
  /// The current event is `awaited_if_late`, and has started after limit_waits().
  bool is_late = false;
  Alarm wait_timer;
};

NotifyScripts::NotifyScripts(boost::asio::io_context &io, base::ScriptRunner &runner, Timers &timers, base::Log log,
                             NotifyLimits limits, NotifyFailures::Callbacks callbacks)
    : runner_{runner},
      timers_{timers},
      log_{log},
      limits_{limits},
      failures_{log, std::move(callbacks)},
      retry_{io, [this] { run_postponed(); }} {}

NotifyScripts::~NotifyScripts() = default;

void NotifyScripts::submit(const std::string &subject, Commands commands, AtExit at_exit, Role role) {
  const bool keeps_state = role == Role::stays_active;
  const auto occasion = failures_.on_event(subject, keeps_state, !commands.empty());
  if (closed_)
    for (const auto &command : commands) runner_.run_detached(command);
  if (closed_ || (commands.empty() && !queues_.contains(subject))) return;
  auto &queue = queues_[subject];
  if (!queue) {
    auto on_timeout = [this, &queue](base::Instant) { stop_waiting(*queue); };
    queue = std::make_unique<Queue>(subject, timers_, std::move(on_timeout));
  }
  queue->role = keeps_state ? Role::active : role;
  if (commands.empty()) return;
  if (queue->waiting.empty()) queue->waiting_since = base::Clock::now();
  queue->add(std::move(commands), at_exit, occasion, limits_.max_waiting);
  if (queue->current.empty()) return advance(*queue);
  if (queue->waiting.size() == 1 && !is_stopping()) log_wait(*queue);
  arm_wait_timer(*queue);
}

void NotifyScripts::log_wait(const Queue &queue) const {
  const auto run_time = base::Clock::now() - queue.started_at;
  if (run_time < slow_notify_script || run_time >= limits_.max_wait) return;
  log_.info("({}) notify script {} waits for {}, for {:.0f} s at most", queue.subject,
            queue.waiting.front().first_path(), queue.current.front().command.path,
            base::in_seconds(limits_.max_wait - run_time));
}

void NotifyScripts::limit_waits(base::Duration wait, base::Duration late_wait) {
  failures_.on_stop();
  limits_.max_wait = std::min(limits_.max_wait, wait);
  const auto now = base::Clock::now();
  waits_end_ = now + wait;
  late_waits_end_ = now + late_wait;
  for (const auto &[subject, queue] : queues_) {
    skip_backlog(*queue);
    arm_wait_timer(*queue);
  }
}

bool NotifyScripts::awaits_late_script(base::Instant now) const {
  return now < late_waits_end_ && std::ranges::any_of(queues_, [](const auto &entry) { return entry.second->is_late; });
}

void NotifyScripts::start_waiting_detached() {
  postponed_.clear();
  retry_.reset();
  for (const auto &[subject, queue] : std::exchange(queues_, {})) {
    for (const auto &script : queue->current)
      if (script.is_postponed) runner_.run_detached(script.command);
    skip_backlog(*queue);
    skip_outdated(*queue);
    for (const auto &event : queue->waiting)
      for (const auto &script : event.scripts) runner_.run_detached(script.command);
  }
}

void NotifyScripts::close() {
  failures_.on_stop();
  start_waiting_detached();
  closed_ = true;
}

bool NotifyScripts::has_waiting() const {
  return std::ranges::any_of(
      queues_, [](const auto &entry) { return entry.second->has_postponed() || !entry.second->waiting.empty(); });
}

// The runner reports only the end of a script. A retry that has not failed within a second has started it.
std::vector<std::string> NotifyScripts::shortages() const {
  std::vector<std::string> texts;
  const auto recently = base::Clock::now() - std::chrono::seconds{1};
  for (const auto &[subject, queue] : queues_)
    for (const auto &script : queue->current)
      if (script.is_postponed || (script.shortage != 0 && queue->started_at > recently))
        texts.push_back(fmt::format("notify script {} of {} cannot be started: {}", script.command.path, subject,
                                    base::errno_text(script.shortage)));
  return texts;
}

std::vector<std::string> NotifyScripts::delays(base::Instant now) const {
  std::vector<std::string> texts;
  for (const auto &[subject, queue] : queues_)
    if (!queue->waiting.empty() && !queue->has_postponed() && now - queue->waiting_since >= long_notify_wait)
      texts.push_back(fmt::format("notify script {} of {} waits for {}, which has run for {:.0f} s",
                                  queue->waiting.front().first_path(), subject, queue->current.front().command.path,
                                  base::in_seconds(now - queue->started_at)));
  return texts;
}

/// Starts the next event's scripts, or removes the queue if there is none.
void NotifyScripts::advance(Queue &queue) {
  skip_outdated(queue);
  if (queue.waiting.empty()) {
    busy_until_ = base::Clock::now();
    queues_.erase(queues_.find(queue.subject));
    return;
  }
  if (queue.skipped > 0)
    log_.warning("({}) notify scripts are slower than events: {} older ones were skipped", queue.subject,
                 std::exchange(queue.skipped, 0));
  queue.current = std::move(queue.waiting.front().scripts);
  queue.waiting.pop_front();
  queue.is_late = is_stopping() && queue.current.front().at_exit == AtExit::awaited_if_late;
  for (auto &script : queue.current) start(queue, script);
}

void NotifyScripts::skip_outdated(Queue &queue) const {
  const auto now = base::Clock::now();
  for (auto event = queue.waiting.begin(); event != queue.waiting.end();) {
    const auto repeats_it = [&](const Event &later) { return later.repeats(*event); };
    const bool has_ended = event->role == Role::active && queue.role != Role::active;
    const bool is_outdated = has_ended || std::any_of(event + 1, queue.waiting.end(), repeats_it);
    if (is_outdated && now - event->submitted_at >= limits_.outdated_after) {
      log_skipped(queue, *event);
      event = queue.waiting.erase(event);
    } else {
      ++event;
    }
  }
}

void NotifyScripts::skip_backlog(Queue &queue) const {
  auto &waiting = queue.waiting;
  if (waiting.empty() || base::Clock::now() - waiting.front().submitted_at < limits_.outdated_after) return;
  const auto is_present = [&](const Event &event) { return event.role == queue.role; };
  const auto is_due = [&] {
    if (queue.role != Role::active) return waiting.size() == 1 && is_present(waiting.front());
    // A master has several kinds of events. A process that is stopping does not start a service.
    return !is_stopping() && std::ranges::all_of(waiting, is_present);
  };
  while (!waiting.empty() && !is_due()) {
    log_skipped(queue, waiting.front());
    waiting.pop_front();
  }
}

void NotifyScripts::log_skipped(const Queue &queue, const Event &event) const {
  log_.info("({}) notify script {} is skipped: its state has ended while it waited", queue.subject, event.first_path());
}

void NotifyScripts::start(Queue &queue, Script &script) {
  script.run = ++runs_;
  script.is_postponed = false;
  ++running_;
  queue.started_at = base::Clock::now();
  arm_wait_timer(queue);
  auto done = lifeline_.guard([this, subject = queue.subject, script](const base::RunResult &result) {
    --running_;
    failures_.on_result(subject, script.occasion, script.command, result);
    finished(subject, script.run, script.command, result);
    if (idle() && on_idle_) on_idle_();
  });
  if (script.at_exit != AtExit::continues) return runner_.run_tied(script.command, std::move(done));
  runner_.run(script.command, base::Duration::zero(), std::move(done));
}

void NotifyScripts::finished(const std::string &subject, std::size_t run, const base::Command &command,
                             const base::RunResult &result) {
  const auto at = queues_.find(subject);
  const bool is_awaited = at != queues_.end() && std::ranges::count(at->second->current, run, &Script::run) > 0;
  if (!is_awaited) {
    if (result.lacked_resources()) runner_.run_detached(command);
    return;
  }
  auto &queue = *at->second;
  const auto script = std::ranges::find(queue.current, run, &Script::run);
  if (result.lacked_resources()) return postpone(queue, *script, result.code);
  if (script->shortage != 0 && postponed_.empty()) retry_.reset();
  queue.current.erase(script);
  if (queue.current.empty()) advance(queue);
}

void NotifyScripts::postpone(Queue &queue, Script &script, int error) {
  if (std::exchange(script.shortage, error) == 0)
    log_.warning("({}) cannot run notify script {} for now: {}", queue.subject, script.command.path,
                 base::errno_text(error));
  if (!queue.has_postponed()) postponed_.push_back(queue.subject);
  script.is_postponed = true;
  retry_.schedule();
}

void NotifyScripts::run_postponed() {
  for (const auto &subject : std::exchange(postponed_, {})) {
    auto &queue = *queues_.at(subject);
    for (auto &script : queue.current)
      if (script.is_postponed) start(queue, script);
  }
}

void NotifyScripts::arm_wait_timer(Queue &queue) const {
  queue.wait_timer.arm(queue.is_late ? late_waits_end_ : std::min(queue.started_at + limits_.max_wait, waits_end_));
}

/// The running scripts are not ended, because they may be meant to keep running.
void NotifyScripts::stop_waiting(Queue &queue) {
  // At shutdown the last scripts stay in the queue, so that a start that lacks resources is tried again.
  if (queue.has_postponed() || (is_stopping() && queue.waiting.empty())) return;
  if (!queue.waiting.empty() && !is_stopping())
    log_.warning("({}) notify script {} has run for {:g} s: the scripts of the next event start beside it",
                 queue.subject, queue.current.front().command.path, base::in_seconds(limits_.max_wait));
  advance(queue);
}

}  // namespace sempervivum::event
