#include "daemon/parent/reload_scheduler.hpp"

#include <sys/timerfd.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include "base/expected.hpp"
#include "base/fd.hpp"
#include "base/kernel_calls.hpp"
#include "daemon/log/messages.hpp"
#include "event/messages.hpp"

namespace sempervivum::daemon {
namespace {

WallTime now() { return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()); }

std::string last_errno_text() { return base::errno_text(errno); }

}  // namespace

ReloadScheduler::ReloadScheduler(boost::asio::io_context &io, base::Log log, std::function<void()> due)
    : log_{log}, due_{std::move(due)}, timer_{io}, file_{io, [this](const std::string &path, const std::string &lost) {
                                                           if (!lost.empty())
                                                             log_.error(messages::reload_time_unwatched, path, lost);
                                                           read_file();
                                                         }} {}

void ReloadScheduler::follow(const parser::FileSettings &files) {
  repeat_ = files.reload_repeat;
  const auto wanted = files.reload_time_file.value_or("");
  if (wanted != path_) {
    file_.keep_only({});
    timer_.close();
    path_ = watch(wanted) ? wanted : std::string{};
  }
  read_file();
}

bool ReloadScheduler::watch(const std::string &path) {
  if (path.empty()) return false;
  base::UniqueFd clock{timerfd_create(CLOCK_REALTIME, TFD_NONBLOCK | TFD_CLOEXEC)};
  const auto followed =
      clock ? file_.follow(path) : base::unexpected(event::FileWatch::WatchError{.why = last_errno_text()});
  if (!followed) {
    log_.error(messages::reload_time_unwatched, path, followed.error().why);
    return false;
  }
  timer_.assign(std::move(clock));
  wait_for_time();
  return true;
}

/// Reads the file and schedules the reload accordingly.
void ReloadScheduler::read_file() {
  const auto text = path_.empty() ? std::string{} : event::read_file_start(path_);
  const auto time = parse_reload_time(text);
  if (!time && !text.empty()) log_.error(messages::reload_time_bad, event::printable(text));
  schedule(time);
}

void ReloadScheduler::schedule(const std::optional<ReloadTime> &time) {
  const auto moment = time ? next_moment(*time, now()) : std::nullopt;
  if (time && !moment) log_.warning(messages::reload_time_past);
  time_ = time;
  arm(moment);
}

void ReloadScheduler::arm(std::optional<WallTime> moment) {
  const auto before = std::exchange(moment_, moment);
  if (before == moment) return;
  if (!before)
    log_.info(messages::reload_scheduled, local_text(*moment));
  else if (!moment)
    log_.info(messages::reload_unscheduled, local_text(*before));
  else
    log_.info(messages::reload_moved, local_text(*before), local_text(*moment));
  if (timer_.is_open()) set_timer();
}

/// The timer also becomes readable when the system clock is set.
void ReloadScheduler::set_timer() {
  itimerspec when{};
  if (moment_) when.it_value.tv_sec = static_cast<std::time_t>(moment_->time_since_epoch().count());
  timerfd_settime(timer_.number(), TFD_TIMER_ABSTIME | base::kernel::timer_cancel_on_set, &when, nullptr);
}

void ReloadScheduler::wait_for_time() {
  timer_.when_readable([this] {
    wait_for_time();
    on_timer();
  });
}

void ReloadScheduler::on_timer() {
  std::uint64_t times = 0;
  const bool reached = read(timer_.number(), &times, sizeof times) == sizeof times;
  // The system clock has been set.
  if (!reached) return read_file();
  moment_.reset();
  if (repeat_ && time_ && !time_->date)
    schedule(time_);
  else if (unlink(path_.c_str()) != 0 && errno != ENOENT)
    log_.error(messages::reload_time_not_removed, path_, last_errno_text());
  due_();
}

}  // namespace sempervivum::daemon
