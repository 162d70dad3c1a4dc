#include "event/notify_scripts.hpp"

#include <algorithm>
#include <deque>
#include <ranges>
#include <set>
#include <utility>

#include "base/format.hpp"
#include "base/system_error.hpp"

namespace sempervivum::event {
namespace {

/// An event that has to wait for a script that has run for this long is logged.
constexpr std::chrono::seconds slow_notify_script{1};
/// An event that has waited for this long is a problem.
constexpr std::chrono::seconds long_notify_wait{10};
/// A script that has run for this long is taken to last as long as its state.
constexpr std::chrono::seconds lasting_notify_script{60};
/// How long a script of MASTER may hold back a stop script by default. A backup takes over in about that time.
constexpr std::chrono::milliseconds master_wait_at_stop{500};
/// In a longer queue the repeated events are skipped however young they are.
constexpr std::size_t long_notify_queue = 64;

const std::string &first_path(const NotifyEvent &event) { return event.scripts.front().command.path; }

bool are_same(const NotifyEvent &one, const NotifyEvent &other) {
  return one.subject == other.subject && one.is_of_master == other.is_of_master &&
         std::ranges::equal(one.scripts, other.scripts, {}, &NotifyScript::command, &NotifyScript::command);
}

/// A script that had to wait itself has lost part of its lead over the next event, and could be overtaken where
/// keepalived lets it finish. It gets that lead back, up to this time. By default that is four advert intervals, which
/// covers the way from BACKUP to MASTER.
base::Duration longest_lead(base::Duration wait) { return wait + wait / 3; }

/// The path may be that of an interpreter, so the files among the arguments count too.
bool is_same_program(const base::Command &one, const base::Command &other) {
  const auto files =
      std::views::drop(1) | std::views::filter([](const std::string &word) { return word.contains('/'); });
  return one.path == other.path && std::ranges::equal(one.argv | files, other.argv | files);
}

void shorten_wait_for_stop(NotifyEvent &event, base::Instant now) {
  if (event.is_of_master)
    event.default_wait = std::min(event.default_wait, now - event.started.value() + master_wait_at_stop);
}

}  // namespace

/// The events of one subject, or of a sync group and its members.
class NotifyScripts::Queue {
 public:
  Queue(std::string its_name, Timers &timers, Alarm::Callback on_timeout)
      : name{std::move(its_name)}, wait_timer{timers, std::move(on_timeout)} {}

  bool has_postponed() const {
    const auto has_one = [](const NotifyEvent &event) {
      return std::ranges::any_of(event.scripts, &NotifyScript::is_postponed);
    };
    return std::ranges::any_of(started, has_one);
  }

  /// Returns whether each script of `event` also runs for a state of its subject before the stop.
  bool has_only_lasting_scripts(const NotifyEvent &event) const {
    return std::ranges::all_of(event.scripts, [&](const NotifyScript &script) {
      const auto is_same = [&](const NotifyScript &other) { return is_same_program(script.command, other.command); };
      return std::ranges::any_of(started, [&](const NotifyEvent &earlier) {
        return !earlier.is_of_stop && earlier.subject == event.subject && std::ranges::any_of(earlier.scripts, is_same);
      });
    });
  }

  /// Returns the script with this number, which must not have ended, and its event.
  auto find(std::size_t run) {
    const auto has_it = [run](const NotifyEvent &event) {
      return std::ranges::contains(event.scripts, run, &NotifyScript::run);
    };
    const auto event = std::ranges::find_if(started, has_it);
    return std::pair{event, std::ranges::find(event->scripts, run, &NotifyScript::run)};
  }

  std::string name;
  /// The events with a script that runs, or that waits for resources.
  std::vector<NotifyEvent> started;
  std::deque<NotifyEvent> waiting;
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

NotifyScripts::Queue &NotifyScripts::queue_of(const std::string &name) {
  auto &queue = queues_[name];
  if (!queue) queue = std::make_unique<Queue>(name, timers_, [this, &queue](auto now) { advance(*queue, now); });
  return *queue;
}

// The order of the events.

void NotifyScripts::submit(const std::string &subject, Commands commands, base::Duration default_wait, Role role,
                           const std::string &group) {
  const auto occasion = failures_.on_event(subject, role == Role::stays_active, !commands.empty());
  const auto &queue_name = group.empty() ? subject : group;
  if (commands.empty() && !queues_.contains(queue_name)) return;
  const auto now = base::Clock::now();
  NotifyEvent event{.subject = subject,
                    .queue = queue_name,
                    .occasion = occasion,
                    .is_of_master = role != Role::inactive,
                    .default_wait = default_wait,
                    .happened = now,
                    .is_of_stop = failures_.is_stopping()};
  for (auto &command : commands) event.scripts.push_back({std::move(command)});
  auto &queue = queue_of(queue_name);
  if (role != Role::stays_active && !failures_.is_stopping()) mark_left_over(queue, subject, now);
  if (!event.is_of_master) skip_master_events(queue, subject);
  for (auto &earlier : queue.waiting) earlier.is_repeated = earlier.is_repeated || are_same(event, earlier);
  if (event.scripts.empty()) return advance(queue, now);
  if (failures_.is_stopping())
    for (auto &earlier : queue.started) shorten_wait_for_stop(earlier, now);
  queue.waiting.push_back(std::move(event));
  if (queue.waiting.size() == 1) log_wait(queue, now);
  advance(queue, now);
}

/// Returns when the first waiting event stops waiting for the scripts that run.
base::Instant NotifyScripts::start_time(const Queue &queue) const {
  auto time = base::Instant::min();
  const auto &next = queue.waiting.front();
  for (const auto &event : queue.started) {
    const auto wait = wait_of(event);
    const auto shortest = event.subject == next.subject ? wait : base::Duration::zero();
    const auto lead = std::clamp(next.happened - event.happened, shortest, longest_lead(wait));
    time = std::max(time, event.started.value() + lead);
  }
  return time;
}

/// Starts the events that are due, and removes the queue if nothing is left.
void NotifyScripts::advance(Queue &queue, base::Instant now) {
  skip_repeated(queue, now);
  while (!queue.waiting.empty() && !queue.has_postponed() && start_time(queue) <= now) start_next(queue, now);
  if (queue.waiting.empty() || queue.has_postponed())
    queue.wait_timer.cancel();
  else
    queue.wait_timer.arm(start_time(queue));
  if (queue.waiting.empty() && queue.started.empty()) queues_.erase(queues_.find(queue.name));
  finish_if_settled(now);
}

void NotifyScripts::skip_master_events(Queue &queue, const std::string &subject) const {
  const auto has_ended = [&](const NotifyEvent &event) { return event.is_of_master && event.subject == subject; };
  skip(queue, has_ended, "its state has ended while it waited");
}

void NotifyScripts::skip_repeated(Queue &queue, base::Instant now) const {
  const bool is_long = queue.waiting.size() > long_notify_queue;
  const auto is_old = [&](const NotifyEvent &event) {
    return is_long || now - event.happened >= limits_.skipped_after;
  };
  skip(queue, [&](const NotifyEvent &event) { return event.is_repeated && is_old(event); }, "it is queued again");
  // Once the way back of a flap is skipped, the script that still runs would follow itself.
  if (queue.waiting.size() < 2 || queue.started.empty()) return;
  const auto &next = queue.waiting.front();
  if (next.subject != queue.waiting[1].subject || !is_old(next) || !are_same(next, queue.started.back())) return;
  log_.info("({}) notify script {} is skipped: it is still running", next.subject, first_path(next));
  queue.waiting.pop_front();
}

void NotifyScripts::skip(Queue &queue, const std::function<bool(const NotifyEvent &)> &is_skipped,
                         std::string_view why) const {
  std::set<std::string> logged;
  for (const auto &event : queue.waiting)
    if (is_skipped(event) && logged.insert(first_path(event)).second)
      log_.info("({}) notify script {} is skipped: {}", event.subject, first_path(event), why);
  std::erase_if(queue.waiting, is_skipped);
}

void NotifyScripts::log_wait(const Queue &queue, base::Instant now) const {
  if (start_time(queue) <= now || now - queue.started.back().started.value() < slow_notify_script) return;
  log_.info("({}) notify script {} waits for {}, for {:.1f} s at most", queue.waiting.front().subject,
            first_path(queue.waiting.front()), first_path(queue.started.back()),
            base::in_seconds(start_time(queue) - now));
}

/// The scripts that still run are not ended, because they may be meant to keep running.
void NotifyScripts::start_next(Queue &queue, base::Instant now) {
  const auto &next = queue.waiting.front();
  for (const auto &earlier : queue.started)
    if (const auto started = earlier.started.value();
        earlier.subject == next.subject && started + wait_of(earlier) > next.happened)
      log_.info("({}) notify script {} has run for {:.1f} s: the scripts of the next event start beside it",
                earlier.subject, first_path(earlier), base::in_seconds(now - started));
  auto &event = queue.started.emplace_back(std::move(queue.waiting.front()));
  queue.waiting.pop_front();
  event.started = now;
  failures_.on_start(event.subject, event.occasion);
  for (auto &script : event.scripts) start(event, script);
}

// The runs of the scripts.

void NotifyScripts::start(const NotifyEvent &event, NotifyScript &script) {
  script.run = ++runs_;
  script.is_postponed = false;
  const auto on_pid = [this, queue = event.queue, run = script.run](pid_t pid) {
    const auto [its_event, spawned] = queues_.at(queue)->find(run);
    spawned->pid = pid;
    spawned->spawned = base::Clock::now();
    last_spawn_ = spawned->spawned;
    if (its_event->is_left_over) left_over_timer_.arm(last_spawn_);
  };
  const auto on_result = [this, queue = event.queue, run = script.run](const base::RunResult &result) {
    on_end(queue, run, result);
  };
  runner_.run_tied(script.command, lifeline_.guard(on_pid), lifeline_.guard(on_result));
}

/// `result` is empty for a script that the predecessor has started.
void NotifyScripts::on_end(const std::string &queue_name, std::size_t run,
                           const std::optional<base::RunResult> &result) {
  auto &queue = *queues_.at(queue_name);
  const auto [event, script] = queue.find(run);
  if (result && result->lacked_resources()) return postpone(queue, *event, *script, result->code);
  if (script->shortage != 0 && postponed_.empty()) retry_.reset();
  const auto now = base::Clock::now();
  const auto started = event->started.value();
  busy_until_ = std::max(busy_until_, std::min(now, started + lasting_notify_script));
  if (result) failures_.on_result(event->subject, event->occasion, script->command, *result);
  if (result ? has_run_to_its_end(*result) : !script->is_terminated)
    failures_.on_completion(event->subject, event->occasion, script->command, now - started);
  event->scripts.erase(script);
  if (event->scripts.empty()) queue.started.erase(event);
  advance(queue, now);
}

void NotifyScripts::postpone(const Queue &queue, const NotifyEvent &event, NotifyScript &script, int error) {
  if (std::exchange(script.shortage, error) == 0)
    log_.warning("({}) cannot run notify script {} for now: {}", event.subject, script.command.path,
                 base::errno_text(error));
  if (!queue.has_postponed()) postponed_.push_back(queue.name);
  script.is_postponed = true;
  script.pid = 0;
  retry_.schedule();
}

void NotifyScripts::run_postponed() {
  const auto now = base::Clock::now();
  for (const auto &name : std::exchange(postponed_, {})) {
    auto &queue = *queues_.at(name);
    for (auto &event : queue.started)
      for (auto &script : event.scripts) {
        if (!script.is_postponed) continue;
        event.started = now;
        start(event, script);
      }
    advance(queue, now);
  }
}

// The exit.

void NotifyScripts::when_settled(std::function<void()> done) {
  on_settled_ = std::move(done);
  finish_if_settled(base::Clock::now());
}

/// A script without a process is waited for as long as others get theirs, because it is in the same line.
base::Instant NotifyScripts::earliest_exit(const Queue &queue, const NotifyEvent &event) const {
  auto start = event.started.value();
  for (const auto &script : event.scripts) start = std::max(start, script.pid == 0 ? last_spawn_ : script.spawned);
  if (event.is_of_stop && !limits_.wait && !queue.has_only_lasting_scripts(event))
    return start + limits_.stop_script_wait;
  return start + std::max(wait_of(event), limits_.min_wait_at_exit);
}

void NotifyScripts::log_unfinished_stop_scripts(base::Instant now) const {
  for (const auto &[name, queue] : queues_)
    for (const auto &event : queue->started) {
      if (!event.is_of_stop) continue;
      for (const auto &script : event.scripts)
        log_.warning("({}) notify script {} has run for {:.0f} s at the stop, and is ended", event.subject,
                     script.command.path, base::in_seconds(now - event.started.value()));
    }
}

void NotifyScripts::finish_if_settled(base::Instant now) {
  if (!on_settled_) return;
  for (const auto &[name, queue] : queues_) {
    if (!queue->waiting.empty() || queue->has_postponed()) return;
    for (const auto &event : queue->started)
      if (const auto end = earliest_exit(*queue, event); now < end) return settle_timer_.arm(end);
  }
  settle_timer_.cancel();
  log_unfinished_stop_scripts(now);
  std::exchange(on_settled_, nullptr)();
}

bool NotifyScripts::is_script_awaited(base::Instant now) const {
  if (now < last_spawn_ + limits_.min_wait_at_exit && !retry_.is_failing()) return true;
  for (const auto &[name, queue] : queues_)
    for (const auto &event : queue->started)
      if (now < std::max(event.started.value() + longest_lead(wait_of(event)), earliest_exit(*queue, event)) &&
          std::ranges::any_of(event.scripts, [](const NotifyScript &script) { return script.pid != 0; }))
        return true;
  return false;
}

// The handover.

std::vector<NotifyEvent> NotifyScripts::unfinished() const {
  std::vector<NotifyEvent> events;
  for (const auto &[name, queue] : queues_) {
    events.append_range(queue->started);
    events.append_range(queue->waiting);
  }
  std::set<std::string> changed;
  for (const auto &event : events)
    if (event.occasion.state < failures_.state_of(event.subject)) changed.insert(event.subject);
  for (const auto &subject : changed) events.push_back({.subject = subject, .occasion = {failures_.state_of(subject)}});
  return events;
}

void NotifyScripts::inherit(std::vector<NotifyEvent> events) {
  for (const auto &event : events) failures_.on_inherited(event.subject, event.occasion);
  std::set<std::string> names;
  for (auto &event : events) {
    if (event.scripts.empty()) continue;
    names.insert(event.queue);
    auto &queue = queue_of(event.queue);
    event.is_inherited = true;
    event.is_left_over = event.occasion.state < failures_.state_of(event.subject);
    if (!event.started) {
      queue.waiting.push_back(std::move(event));
      continue;
    }
    failures_.on_start(event.subject, event.occasion);
    auto &started = queue.started.emplace_back(std::move(event));
    for (auto &script : started.scripts) adopt(started, script);
  }
  end_left_over_scripts(base::Clock::now());
  for (const auto &name : names) advance(*queues_.at(name), base::Clock::now());
}

/// Is called when the state of `subject` has ended.
void NotifyScripts::mark_left_over(Queue &queue, const std::string &subject, base::Instant now) {
  const auto mark = [&](NotifyEvent &event) {
    const bool is_lasting = now - event.started.value_or(now) >= lasting_notify_script;
    if (!event.is_inherited || event.subject != subject || is_lasting) return;
    event.is_left_over = true;
    left_over_timer_.arm(now);
  };
  std::ranges::for_each(queue.started, mark);
  std::ranges::for_each(queue.waiting, mark);
}

/// Each gets the time that the exit of a restart would have given it.
void NotifyScripts::end_left_over_scripts(base::Instant now) {
  auto next = base::Instant::max();
  for (const auto &[name, queue] : queues_)
    for (auto &event : queue->started) {
      if (!event.is_left_over) continue;
      if (const auto end = earliest_exit(*queue, event); now < end) {
        next = std::min(next, end);
        continue;
      }
      for (auto &script : event.scripts) {
        if (script.pid == 0 || std::exchange(script.is_terminated, true)) continue;
        log_.info("({}) notify script {} is ended: it has outlived a handover and its state", event.subject,
                  script.command.path);
        runner_.terminate(script.pid);
      }
    }
  if (next != base::Instant::max()) left_over_timer_.arm(next);
}

void NotifyScripts::adopt(const NotifyEvent &event, NotifyScript &script) {
  if (script.is_postponed) return start(event, script);
  script.run = ++runs_;
  runner_.adopt(script.pid,
                lifeline_.guard([this, queue = event.queue, run = script.run] { on_end(queue, run, std::nullopt); }));
}

void NotifyScripts::end_waits() {
  limits_.wait = base::Duration::zero();
  run_postponed();
  const auto now = base::Clock::now();
  for (auto next = queues_.begin(); next != queues_.end();) advance(*(next++)->second, now);
}

// What the status shows.

base::Instant NotifyScripts::busy_until(base::Instant now) const {
  auto until = busy_until_;
  for (const auto &[name, queue] : queues_) {
    if (!queue->waiting.empty()) return now;
    for (const auto &event : queue->started) until = std::max(until, event.started.value() + lasting_notify_script);
  }
  return std::min(until, now);
}

// A script may fail to load after it has got a pid. A retry that has not failed within a second has started it.
void NotifyScripts::add_problems(base::Problems &problems, base::Instant now) const {
  const auto recently = now - std::chrono::seconds{1};
  for (const auto &[name, queue] : queues_)
    for (const auto &event : queue->started)
      for (const auto &script : event.scripts)
        if (script.is_postponed || (script.shortage != 0 && event.started > recently))
          problems.warn(base::ProblemKind::shortage,
                        base::format("notify script {} of {} cannot be started: {}", script.command.path, event.subject,
                                     base::errno_text(script.shortage)));
  for (const auto &[name, queue] : queues_) {
    if (queue->waiting.empty() || queue->has_postponed()) continue;
    const auto &next = queue->waiting.front();
    const auto &running = queue->started.back();
    if (now - next.happened >= long_notify_wait)
      problems.warn(base::ProblemKind::script_delayed,
                    base::format("notify script {} of {} waits for {}, which has run for {:.0f} s", first_path(next),
                                 next.subject, first_path(running), base::in_seconds(now - running.started.value())));
  }
  failures_.add_problems(problems);
}

}  // namespace sempervivum::event
