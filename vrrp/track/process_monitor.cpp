#include "vrrp/track/process_monitor.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <ranges>
#include <utility>

#include "base/denial.hpp"
#include "base/shortage.hpp"
#include "vrrp/plan/messages.hpp"
#include "vrrp/track/process_match.hpp"

namespace sempervivum::vrrp {
namespace {

constexpr std::chrono::seconds scan_interval{1};
/// The number of processes that are read before other work runs.
constexpr std::size_t scan_batch_size = 32;

}  // namespace

ProcessMonitor::ProcessMonitor(boost::asio::io_context &io, event::Timers &timers, base::Log log, Changed changed,
                               Open open)
    : io_{io},
      timers_{timers},
      log_{log},
      changed_{std::move(changed)},
      open_{std::move(open)},
      next_scan_{timers, [this](base::Instant) { on_scan_timer(); }},
      retry_{io, [this] { recover(); }} {}

void ProcessMonitor::watch(const std::vector<ProcessPlan> &processes, const ProcessBuffer &buffer) {
  const auto is_watched = [](const ProcessPlan &plan, const Tracked &tracked) { return plan == tracked.plan; };
  if (std::ranges::equal(processes, tracked_, is_watched)) return;
  const auto before = std::exchange(tracked_, {});
  matching_.clear();
  pending_.clear();
  next_scan_.cancel();
  events_.reset();
  retry_.reset();
  must_subscribe_ = is_stale_ = is_denial_logged_ = false;
  if (processes.empty()) return;
  buffer_ = buffer;
  subscribe();
  for (const auto &plan : processes) {
    auto expire = [this, index = tracked_.size()](base::Instant) { expired(index); };
    const auto same = std::ranges::find(before, plan.name, [](const Tracked &one) { return one.plan.name; });
    const bool is_known = same != before.end() && same->is_counted;
    tracked_.push_back({plan, is_known ? same->quorum : Quorum{plan, 0},
                        std::make_unique<event::Alarm>(timers_, std::move(expire)), is_known});
  }
  reads_command_lines_ = std::ranges::any_of(processes, &ProcessPlan::full_command);
  count_all();
}

template <class Value>
base::SystemResult<Value> ProcessMonitor::empty_if_denied(base::SystemResult<Value> result) {
  if (result || !base::is_denial(result.error().code)) return result;
  if (!std::exchange(is_denial_logged_, true))
    log_.warning("Processes that may not be examined are not tracked: cannot {}", result.error().message());
  return Value{};
}

base::SystemResult<std::map<pid_t, ProcessMonitor::TrackerIndices>> ProcessMonitor::find_matching() {
  const auto processes = empty_if_denied(list_processes());
  if (!processes) return std::unexpected(processes.error());
  std::map<pid_t, TrackerIndices> matching;
  for (const auto process : *processes) {
    auto indices = matching_trackers(process);
    if (!indices) return std::unexpected(indices.error());
    if (!indices->empty()) matching.emplace(process, std::move(*indices));
  }
  return matching;
}

/// Returns the trackers whose verdict has changed.
std::vector<std::size_t> ProcessMonitor::count_all() {
  auto matching = find_matching();
  if (!matching) {
    mark_stale(matching.error());
    return {};
  }
  is_stale_ = false;
  matching_ = std::move(*matching);
  std::vector<unsigned> counts(tracked_.size());
  for (const auto &[process, indices] : matching_)
    for (const auto index : indices) ++counts[index];
  std::vector<std::size_t> changed;
  for (std::size_t index = 0; index < counts.size(); ++index) {
    auto &tracked = tracked_[index];
    const bool is_first = !std::exchange(tracked.is_counted, true);
    if (is_first) tracked.quorum = Quorum{tracked.plan, counts[index]};
    if (tracked.quorum.set_count(tracked.plan, counts[index], base::Clock::now()) || is_first) changed.push_back(index);
    apply_quorum(tracked, false);
  }
  return changed;
}

void ProcessMonitor::mark_stale(const base::SystemError &error) {
  if (!std::exchange(is_stale_, true))
    log_.warning("Tracked processes keep their last result for now: cannot {}", error.message());
  pending_.clear();
  for (const auto &tracked : tracked_) tracked.delay->cancel();
  retry_.schedule();
}

void ProcessMonitor::recover() {
  const bool was_unsubscribed = must_subscribe_;
  if (must_subscribe_) subscribe();
  if (is_stale_ || (was_unsubscribed && events_)) {
    for (const auto index : count_all()) apply_quorum(tracked_[index], true);
    if (!is_stale_) finish_scan();
  }
  if (!retry_.is_pending()) retry_.reset();
}

// A scan is scheduled until the kernel confirms the subscription, because it may never send an event.
void ProcessMonitor::subscribe() {
  auto events = open_(io_, buffer_, [this](const ProcessEvent &event) { on_event(event); });
  const bool is_repeated = std::exchange(must_subscribe_, !events && base::is_shortage(events.error().code));
  if (must_subscribe_) retry_.schedule();
  if (!events && is_repeated) return;
  event_support_ = events ? EventSupport::unknown : EventSupport::none;
  next_scan_.arm(base::Clock::now() + scan_interval);
  if (events)
    events_ = std::move(*events);
  else
    log_.warning(messages::processes_unheard, events.error().message(), scan_interval.count());
}

void ProcessMonitor::on_scan_timer() {
  if (std::exchange(event_support_, EventSupport::none) == EventSupport::unknown)
    log_.warning(messages::processes_unheard, "receive process events from this kernel", scan_interval.count());
  start_scan();
}

Verdict ProcessMonitor::verdict(const std::string &tracker) const {
  const auto at = std::ranges::find(tracked_, tracker, [](const Tracked &one) { return one.plan.name; });
  return at == tracked_.end() || !at->is_counted ? Verdict::unknown : at->quorum.verdict();
}

const Quorum *ProcessMonitor::quorum(const std::string &tracker) const {
  const auto at = std::ranges::find(tracked_, tracker, [](const Tracked &one) { return one.plan.name; });
  return at == tracked_.end() ? nullptr : &at->quorum;
}

void ProcessMonitor::add_problems(base::Problems &problems) const {
  if (is_stale_)
    problems.warn(base::ProblemKind::shortage, "tracked processes cannot be counted for lack of resources");
}

// A forked process matches the same trackers as its parent until it calls exec.
void ProcessMonitor::on_event(const ProcessEvent &event) {
  if (std::exchange(event_support_, EventSupport::good) != EventSupport::good) next_scan_.cancel();
  if (is_stale_) return;
  switch (event.kind) {
    case ProcessEvent::Kind::confirmed: return;
    case ProcessEvent::Kind::forked: {
      const auto parent = matching_.find(event.parent);
      if (parent != matching_.end()) set_matches(event.process, parent->second);
      return;
    }
    case ProcessEvent::Kind::changed: return update_process(event.process);
    case ProcessEvent::Kind::ended: return set_matches(event.process, {});
    case ProcessEvent::Kind::lost: return start_scan();
  }
}

base::SystemResult<ProcessMonitor::TrackerIndices> ProcessMonitor::matching_trackers(pid_t process) {
  const auto found = empty_if_denied(read_process(process, reads_command_lines_));
  if (!found) return std::unexpected(found.error());
  TrackerIndices indices;
  for (std::size_t index = 0; *found && index < tracked_.size(); ++index)
    if (matches(tracked_[index].plan, **found)) indices.push_back(index);
  return indices;
}

void ProcessMonitor::update_process(pid_t process) {
  auto indices = matching_trackers(process);
  if (!indices) return mark_stale(indices.error());
  set_matches(process, std::move(*indices));
}

void ProcessMonitor::set_matches(pid_t process, TrackerIndices indices) {
  const auto at = matching_.find(process);
  auto before = at == matching_.end() ? TrackerIndices{} : std::move(at->second);
  if (at != matching_.end()) matching_.erase(at);
  if (!indices.empty()) matching_[process] = indices;
  for (const auto index : indices)
    if (!std::ranges::contains(before, index)) count(index, +1);
  for (const auto index : before)
    if (!std::ranges::contains(indices, index)) count(index, -1);
}

void ProcessMonitor::count(std::size_t index, int more) {
  auto &tracked = tracked_[index];
  const auto count = static_cast<unsigned>(static_cast<int>(tracked.quorum.count()) + more);
  apply_quorum(tracked, tracked.quorum.set_count(tracked.plan, count, base::Clock::now()));
}

void ProcessMonitor::expired(std::size_t index) {
  apply_quorum(tracked_[index], tracked_[index].quorum.expire(base::Clock::now()));
}

void ProcessMonitor::apply_quorum(Tracked &tracked, bool changed) {
  if (const auto deadline = tracked.quorum.deadline())
    tracked.delay->arm(*deadline);
  else
    tracked.delay->cancel();
  if (!changed) return;
  const bool good = tracked.quorum.verdict() == Verdict::good;
  log_.info("Track process {}: quorum {}, {} running", tracked.plan.name, good ? "gained" : "lost",
            tracked.quorum.count());
  changed_(tracked.plan.name);
}

void ProcessMonitor::start_scan() {
  if (is_stale_) return;
  auto processes = empty_if_denied(list_processes());
  if (!processes) return mark_stale(processes.error());
  pending_ = std::move(*processes);
  pending_.append_range(matching_ | std::views::keys);
  continue_scan();
}

void ProcessMonitor::continue_scan() {
  for (std::size_t count = 0; count < scan_batch_size && !pending_.empty(); ++count) {
    const auto process = pending_.back();
    pending_.pop_back();
    update_process(process);
  }
  if (pending_.empty()) return finish_scan();
  boost::asio::post(io_, lifeline_.guard([this] { continue_scan(); }));
}

void ProcessMonitor::finish_scan() {
  if (event_support_ == EventSupport::none && !tracked_.empty()) next_scan_.arm(base::Clock::now() + scan_interval);
}

}  // namespace sempervivum::vrrp
