#include "vrrp/track/process_monitor.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "vrrp/protocol/messages.hpp"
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
      next_scan_{timers, [this](base::Instant) { on_scan_timer(); }} {}

void ProcessMonitor::watch(const std::vector<ProcessPlan> &processes, const ProcessBuffer &buffer) {
  const auto is_watched = [](const ProcessPlan &plan, const Tracked &tracked) { return plan == tracked.plan; };
  if (std::ranges::equal(processes, tracked_, is_watched)) return;
  const auto before = std::exchange(tracked_, {});
  matching_.clear();
  pending_.clear();
  next_scan_.cancel();
  events_.reset();
  if (processes.empty()) return;
  subscribe(buffer);
  for (const auto &plan : processes) {
    auto expire = [this, index = tracked_.size()](base::Instant) { expired(index); };
    tracked_.push_back({plan, Quorum{plan, 0}, std::make_unique<event::Alarm>(timers_, std::move(expire))});
  }
  reads_command_lines_ = std::ranges::any_of(processes, &ProcessPlan::full_command);
  std::vector<unsigned> counts(processes.size());
  for (const auto process : list_processes()) {
    auto places = matching_trackers(process);
    for (const auto index : places) ++counts[index];
    if (!places.empty()) matching_.emplace(process, std::move(places));
  }
  for (std::size_t index = 0; index < counts.size(); ++index) {
    auto &tracked = tracked_[index];
    const auto same = std::ranges::find(before, tracked.plan, &Tracked::plan);
    tracked.quorum = same != before.end() ? same->quorum : Quorum{tracked.plan, counts[index]};
    tracked.quorum.set_count(tracked.plan, counts[index], base::Clock::now());
    if (const auto deadline = tracked.quorum.deadline()) tracked.delay->arm(*deadline);
  }
}

// A scan is scheduled until the kernel confirms the subscription, because it may never send an event.
void ProcessMonitor::subscribe(const ProcessBuffer &buffer) {
  event_support_ = EventSupport::unknown;
  next_scan_.arm(base::Clock::now() + scan_interval);
  auto events = open_(io_, buffer, [this](const ProcessEvent &event) { take(event); });
  if (events) {
    events_ = std::move(*events);
    return;
  }
  event_support_ = EventSupport::none;
  log_.warning(messages::processes_unheard, events.error().message(), scan_interval.count());
}

void ProcessMonitor::on_scan_timer() {
  if (std::exchange(event_support_, EventSupport::none) == EventSupport::unknown)
    log_.warning(messages::processes_unheard, "receive process events from this kernel", scan_interval.count());
  start_scan();
}

Verdict ProcessMonitor::verdict(const std::string &tracker) const {
  const auto *found = quorum(tracker);
  return found == nullptr ? Verdict::unknown : found->verdict();
}

const Quorum *ProcessMonitor::quorum(const std::string &tracker) const {
  const auto at = std::ranges::find(tracked_, tracker, [](const Tracked &one) { return one.plan.name; });
  return at == tracked_.end() ? nullptr : &at->quorum;
}

// A forked process matches the same trackers as its parent until it calls exec.
void ProcessMonitor::take(const ProcessEvent &event) {
  if (std::exchange(event_support_, EventSupport::good) != EventSupport::good) next_scan_.cancel();
  switch (event.kind) {
    case ProcessEvent::Kind::confirmed: return;
    case ProcessEvent::Kind::forked: {
      const auto parent = matching_.find(event.parent);
      if (parent != matching_.end()) set_matches(event.process, parent->second);
      return;
    }
    case ProcessEvent::Kind::changed: return set_matches(event.process, matching_trackers(event.process));
    case ProcessEvent::Kind::ended: return set_matches(event.process, {});
    case ProcessEvent::Kind::lost: return start_scan();
  }
}

ProcessMonitor::TrackerIndices ProcessMonitor::matching_trackers(pid_t process) const {
  const auto found = read_process(process, reads_command_lines_);
  TrackerIndices places;
  for (std::size_t index = 0; found && index < tracked_.size(); ++index)
    if (matches(tracked_[index].plan, *found)) places.push_back(index);
  return places;
}

void ProcessMonitor::set_matches(pid_t process, TrackerIndices places) {
  const auto at = matching_.find(process);
  auto before = at == matching_.end() ? TrackerIndices{} : std::move(at->second);
  if (at != matching_.end()) matching_.erase(at);
  if (!places.empty()) matching_[process] = places;
  for (const auto index : places)
    if (std::ranges::find(before, index) == before.end()) count(index, +1);
  for (const auto index : before)
    if (std::ranges::find(places, index) == places.end()) count(index, -1);
}

void ProcessMonitor::count(std::size_t index, int more) {
  auto &tracked = tracked_[index];
  const auto count = static_cast<unsigned>(static_cast<int>(tracked.quorum.count()) + more);
  settle(tracked, tracked.quorum.set_count(tracked.plan, count, base::Clock::now()));
}

void ProcessMonitor::expired(std::size_t index) {
  settle(tracked_[index], tracked_[index].quorum.expire(base::Clock::now()));
}

void ProcessMonitor::settle(Tracked &tracked, bool changed) {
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
  pending_ = list_processes();
  for (const auto &[process, places] : matching_) pending_.push_back(process);
  continue_scan();
}

void ProcessMonitor::continue_scan() {
  for (std::size_t count = 0; count < scan_batch_size && !pending_.empty(); ++count) {
    const auto process = pending_.back();
    pending_.pop_back();
    set_matches(process, matching_trackers(process));
  }
  if (pending_.empty()) return finish_scan();
  boost::asio::post(io_, lifeline_.guard([this] { continue_scan(); }));
}

void ProcessMonitor::finish_scan() {
  if (event_support_ == EventSupport::none && !tracked_.empty()) next_scan_.arm(base::Clock::now() + scan_interval);
}

}  // namespace sempervivum::vrrp
