#include "daemon/parent/reload_scheduler.hpp"

#include <sys/timerfd.h>
#include <unistd.h>

#include <cerrno>
#include <expected>
#include <system_error>
#include <utility>

#include "base/denial.hpp"
#include "base/fd.hpp"
#include "base/kernel_calls.hpp"
#include "base/shortage.hpp"
#include "base/system_error.hpp"
#include "base/whole_file.hpp"
#include "daemon/ipc/byte_stream.hpp"
#include "daemon/log/messages.hpp"
#include "event/messages.hpp"

namespace sempervivum::daemon {
namespace {

WallTime now() { return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()); }

std::string last_errno_text() { return base::errno_text(errno); }

/// Limits the wait for a disk that hangs.
constexpr std::chrono::seconds time_file_timeout{5};

/// Returns the start of the file and an error message as encoded bytes, or no bytes during a shortage.
std::string read_time_file(const std::string &path) {
  const auto text = event::try_read_file_start(path);
  if (!text && base::is_shortage(text.error().code)) return {};
  const auto error = text || base::is_missing(text.error().code) ? std::string{} : base::errno_text(text.error().code);
  return ByteWriter{}.put(text.value_or(""), error).take();
}

/// Returns an error message, or an empty string.
std::string remove_time_file(const std::string &path) {
  const auto removed = base::remove_file(path);
  return removed ? std::string{} : base::errno_text(removed.error().code);
}

}  // namespace

ReloadScheduler::ReloadScheduler(boost::asio::io_context &io, base::Log log, std::function<void()> due)
    : log_{log},
      due_{std::move(due)},
      timer_{io},
      file_{io,
            [this](const std::string &path, const std::string &lost) {
              if (!lost.empty()) log_.error(messages::reload_time_unwatched, path, lost);
              read_file();
            }},
      reading_{io, time_file_timeout, [this] { return read_time_file(path_); },
               [this](const std::optional<std::string> &bytes) {
                 std::string text, error;
                 if (!bytes || !ByteReader{*bytes}.read(text, error)) return reading_.retry();
                 if (!error.empty()) log_.error(messages::reload_time_unread, path_, error);
                 if (!path_.empty()) on_text(text);
               }},
      removal_{io, time_file_timeout, [this] { return remove_time_file(path_); },
               [this](const std::optional<std::string> &error) {
                 if (error != "") log_.error(messages::reload_time_not_removed, path_, error.value_or("timed out"));
                 due_();
               }},
      watch_retry_{io, [this] { watch_wanted(); }} {}

void ReloadScheduler::follow(const parser::FileSettings &files) {
  repeat_ = files.reload_repeat;
  wanted_path_ = files.reload_time_file.value_or("");
  watch_retry_.reset();
  watch_wanted();
}

void ReloadScheduler::watch_wanted() {
  if (wanted_path_ == path_) return read_file();
  file_.keep_only({});
  timer_.close();
  path_.clear();
  if (wanted_path_.empty()) return read_file();
  base::UniqueFd clock{timerfd_create(CLOCK_REALTIME, TFD_NONBLOCK | TFD_CLOEXEC)};
  const auto followed =
      clock ? file_.follow(wanted_path_) : std::unexpected(event::FileWatch::WatchError{.why = last_errno_text()});
  if (followed) {
    path_ = wanted_path_;
    timer_.assign(std::move(clock));
    wait_for_time();
  } else {
    const bool lacks_resources = !clock && base::is_shortage(errno);
    if (!watch_retry_.is_failing()) log_.error(messages::reload_time_unwatched, wanted_path_, followed.error().why);
    if (lacks_resources) watch_retry_.schedule();
  }
  read_file();
}

/// Reads the file, and then schedules the reload accordingly.
void ReloadScheduler::read_file() {
  if (path_.empty()) return on_text({});
  reading_.request();
}

void ReloadScheduler::on_text(const std::string &text) {
  const auto time = parse_reload_time(text);
  if (!time && !text.empty()) log_.error(messages::reload_time_bad, event::printable(text));
  schedule(time);
}

void ReloadScheduler::schedule(const std::optional<ReloadTime> &time) {
  const auto when = time ? next_occurrence(*time, now()) : std::nullopt;
  if (time && !when) log_.warning(messages::reload_time_past);
  time_ = time;
  arm(when);
}

void ReloadScheduler::arm(std::optional<WallTime> when) {
  const auto before = std::exchange(scheduled_at_, when);
  if (before == when) return;
  if (!before)
    log_.info(messages::reload_scheduled, local_text(*when));
  else if (!when)
    log_.info(messages::reload_unscheduled, local_text(*before));
  else
    log_.info(messages::reload_moved, local_text(*before), local_text(*when));
  if (timer_.is_open()) set_timer();
}

/// The timer also becomes readable when the system clock is set.
void ReloadScheduler::set_timer() {
  itimerspec when{};
  if (scheduled_at_) when.it_value.tv_sec = static_cast<std::time_t>(scheduled_at_->time_since_epoch().count());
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
  scheduled_at_.reset();
  if (!repeat_ || !time_ || time_->date) return removal_.request();
  schedule(time_);
  due_();
}

}  // namespace sempervivum::daemon
