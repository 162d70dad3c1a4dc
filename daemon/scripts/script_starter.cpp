#include "daemon/scripts/script_starter.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cerrno>
#include <tuple>
#include <utility>

#include "base/shortage.hpp"
#include "daemon/scripts/script_runner.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds starter_close_timeout{1};
constexpr std::chrono::milliseconds starter_poll_interval{10};
/// After this time a start counts as hung, whether or not its child has run yet.
constexpr std::chrono::milliseconds hung_start{500};

void clear_eventfd(base::Fd descriptor) {
  eventfd_t count = 0;
  eventfd_read(descriptor.number(), &count);
}

}  // namespace

// A child that has not been scheduled yet means a busy host, where another thread would only disturb the order.
bool ScriptStarter::Start::is_slow(base::Instant now) const {
  return now - began >= (thread->child().pid != 0 ? slow_exec : hung_start);
}

ScriptStarter::ScriptStarter(boost::asio::io_context &io, base::Log log)
    : io_{io}, log_{log}, context_{std::make_shared<StartContext>()}, done_{io}, slow_timer_{io} {
  context_->environment = script_environment();
  // Each start tries again, and reports the error.
  std::ignore = context_->open();
}

ScriptStarter::~ScriptStarter() {
  start_remaining();
  for (const auto &start : active_)
    if (start.request.time_limit.count() > 0) start.thread->child().signal(SIGKILL);
  if (idle_thread_) idle_thread_->join_within(starter_close_timeout);
  deliver();
}

void ScriptStarter::start_remaining() {
  const auto end = base::Clock::now() + starter_close_timeout;
  const auto may_end_soon = [](const Start &start) { return base::Clock::now() - start.began < hung_start; };
  while (base::Clock::now() < end) {
    advance();
    if (next_startable() == waiting_.end() && std::ranges::none_of(active_, may_end_soon)) return;
    pollfd source{context_->done.number(), POLLIN, 0};
    poll(&source, 1, static_cast<int>(starter_poll_interval.count()));
    clear_eventfd(context_->done.borrow());
  }
}

void ScriptStarter::configure(bool must_be_secure) {
  must_be_secure_ = must_be_secure;
  moves_.clear();
}

ScriptStarter::Id ScriptStarter::start(StartRequest request, Started started) {
  request.must_be_secure = must_be_secure_;
  const auto id = ++last_id_;
  waiting_.push_back({id, std::move(request), std::move(started)});
  advance();
  wait();
  deliver_later();
  return id;
}

bool ScriptStarter::interrupt(Id id, int signal) {
  const auto now = base::Clock::now();
  if (const auto start = std::ranges::find(active_, id, &Start::id); start != active_.end())
    return start->is_slow(now) && start->thread->child().signal(signal);
  const auto start = std::ranges::find(waiting_, id, &Start::id);
  const auto blocks = [&](const Start &other) {
    return other.request.command.path == start->request.command.path && other.thread->child().pid != 0 &&
           other.is_slow(now);
  };
  if (start == waiting_.end() || std::ranges::none_of(active_, blocks)) return false;
  finish(waiting_, start, {std::unexpected(base::SystemError{ETIMEDOUT, "execute " + start->request.command.path})});
  deliver_later();
  return true;
}

base::SystemResult<void> ScriptStarter::probe() {
  auto probed = base::probe_for_loading();
  probe_failed_ = !probed;
  return probed;
}

void ScriptStarter::update() {
  advance();
  wait();
  deliver();
}

void ScriptStarter::advance() {
  collect_results();
  while (awaited_start(base::Clock::now()) == nullptr) {
    const auto next = next_startable();
    if (next == waiting_.end()) return;
    begin(next);
  }
}

void ScriptStarter::collect_results() {
  for (auto next = active_.begin(); next != active_.end();) {
    const auto start = next++;
    auto result = start->thread->take_result();
    if (!result) continue;
    auto thread = std::move(start->thread);
    if (!idle_thread_) idle_thread_ = std::move(thread);
    finish(active_, start, std::move(*result));
  }
}

ScriptStarter::Starts::iterator ScriptStarter::next_startable() {
  return std::ranges::find_if(
      waiting_, [this](const Start &start) { return count_active(start.request.command.path) < max_starts_per_path; });
}

std::size_t ScriptStarter::count_active(const std::string &path) const {
  const auto is_same = [&path](const Start &start) { return start.request.command.path == path; };
  return static_cast<std::size_t>(std::ranges::count_if(active_, is_same));
}

/// Returns the start that the next one has to wait for, or null.
const ScriptStarter::Start *ScriptStarter::awaited_start(base::Instant now) const {
  const auto start =
      std::ranges::find_if(active_, [now](const Start &one) { return !one.expected_slow && !one.is_slow(now); });
  return start == active_.end() ? nullptr : &*start;
}

void ScriptStarter::begin(Starts::iterator start) {
  auto ready = context_->open();
  if (ready && probe_failed_) ready = probe();
  if (!ready) return finish(waiting_, start, {std::unexpected(ready.error())});
  if (const auto provided = provide_thread(); !provided) {
    if (!threads_never_work(provided.error().code)) return finish(waiting_, start, {std::unexpected(provided.error())});
    base::Spawner spawner{context_->limits};
    return finish(waiting_, start, context_->spawn(spawner, start->request, nullptr));
  }
  start->began = base::Clock::now();
  start->expected_slow = count_active(start->request.command.path) > 0;
  start->thread = std::move(idle_thread_);
  start->thread->start(start->request);
  active_.splice(active_.end(), waiting_, start);
}

base::SystemResult<void> ScriptStarter::provide_thread() {
  if (idle_thread_) return {};
  if (active_.size() >= max_threads) return std::unexpected(base::SystemError{EAGAIN, "start another thread"});
  auto created = StarterThread::create(context_);
  if (!created) return std::unexpected(created.error());
  idle_thread_ = std::move(*created);
  threads_fail_since_.reset();
  return {};
}

bool ScriptStarter::threads_never_work(int error) {
  if (!base::is_shortage(error)) return true;
  if (!active_.empty()) return false;
  const auto now = base::Clock::now();
  if (!threads_fail_since_) threads_fail_since_ = now;
  return now - *threads_fail_since_ >= thread_timeout;
}

void ScriptStarter::finish(Starts &list, Starts::iterator start, StartOutcome outcome) {
  record_move(start->request.command, std::move(outcome.moved));
  start->result = std::move(outcome.result);
  finished_.splice(finished_.end(), list, start);
}

void ScriptStarter::record_move(const base::Command &command, std::optional<MovedScript> moved) {
  if (!moved) {
    if (!moves_.empty()) moves_.erase({command.path, command.user});
    return;
  }
  auto &known = moves_[{command.path, command.user}];
  if (known != *moved && !moved->path.empty()) log_.info("{}", moved->line);
  known = std::move(*moved);
}

const MovedScript *ScriptStarter::move_of(const std::string &path, uid_t user) const {
  const auto found = moves_.find({path, user});
  return found == moves_.end() ? nullptr : &found->second;
}

// It waits only while a start is in progress, so that an idle event loop can return.
void ScriptStarter::wait() {
  if (active_.empty()) return done_.cancel();
  if (!done_.is_open()) done_.assign(context_->done.borrow());
  done_.when_readable([this] {
    clear_eventfd(done_.borrow());
    update();
  });
  if (slow_timer_armed_ || next_startable() == waiting_.end()) return;
  const auto now = base::Clock::now();
  const auto *awaited = awaited_start(now);
  const auto left = awaited == nullptr ? base::Duration::zero() : awaited->began + slow_exec - now;
  slow_timer_armed_ = true;
  lifeline_.call_after(slow_timer_, std::max<base::Duration>(left, starter_poll_interval), [this] {
    slow_timer_armed_ = false;
    update();
  });
}

// A callback may call start().
void ScriptStarter::deliver() {
  for (auto &start : std::exchange(finished_, {})) start.started(std::move(*start.result));
}

void ScriptStarter::deliver_later() {
  if (!finished_.empty()) boost::asio::post(io_, lifeline_.guard([this] { deliver(); }));
}

}  // namespace sempervivum::daemon
