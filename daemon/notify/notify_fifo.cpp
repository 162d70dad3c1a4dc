#include "daemon/notify/notify_fifo.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <expected>
#include <system_error>
#include <tuple>
#include <utility>

#include "base/shortage.hpp"
#include "base/system_error.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds fifo_script_kill_delay{1};
constexpr std::chrono::milliseconds poll_interval{10};

base::SystemError fifo_error(const char *action) { return {errno, action}; }

base::Command with_path(base::Command command, const std::string &path) {
  command.argv.push_back(path);
  return command;
}

}  // namespace

FifoReader::FifoReader(boost::asio::io_context &io, base::Log log, ScriptStarter &starter, base::Command command)
    : log_{log}, starter_{starter}, command_{std::move(command)}, pidfd_{io}, timer_{io}, retry_{io, [this] {
                                                                                                   if (!starting_ &&
                                                                                                       pid_ == 0)
                                                                                                     start();
                                                                                                 }} {
  start();
}

FifoReader::~FifoReader() {
  // If the exec does not hang, the callback of the start sends the signal.
  if (starting_) std::ignore = starter_.interrupt(start_, SIGTERM);
  if (pid_ > 0) kill(-pid_, SIGTERM);
}

void FifoReader::start() {
  starting_ = true;
  start_ = starter_.start({command_}, [this, there = lifeline_.watch()](StartResult spawned) {
    if (there()) return begin(std::move(spawned));
    if (spawned) kill(-spawned->pid, SIGTERM);
  });
}

void FifoReader::restart(base::Duration grace, std::function<bool()> has_read_all, std::function<void()> ended) {
  const bool was_restarting = is_restarting();
  grace_ends_ = base::Clock::now() + grace;
  has_read_all_ = std::move(has_read_all);
  ended_ = std::move(ended);
  if (!was_restarting && !starting_) await_last_line();
}

// The first look is delayed too, because another process may be writing the lines of the same reload.
void FifoReader::await_last_line() {
  pidfd_.close();
  if (base::Clock::now() >= grace_ends_) return end_script();
  lifeline_.call_after(timer_, poll_interval, [this] {
    if (pid_ == 0 || has_read_all_()) return end_script();
    await_last_line();
  });
}

void FifoReader::end_script() {
  if (pid_ > 0) kill(-pid_, SIGTERM);
  await_end(base::Clock::now() + fifo_script_kill_delay);
}

// This function polls, because old kernels have no pidfds.
void FifoReader::await_end(base::Instant kill_at) {
  if (pid_ > 0 && !base::reap(pid_)) {
    if (base::Clock::now() >= kill_at) kill(-pid_, SIGKILL);
    return lifeline_.call_after(timer_, poll_interval, [this, kill_at] { await_end(kill_at); });
  }
  pid_ = 0;
  start();
  std::exchange(ended_, nullptr)();
}

void FifoReader::start_later(int error) {
  if (!retry_.is_failing())
    log_.warning("Cannot run notify FIFO script {} for now: {}", command_.path, base::errno_text(error));
  retry_.schedule();
}

void FifoReader::begin(StartResult spawned) {
  starting_ = false;
  if (spawned)
    retry_.reset();
  else if (base::is_shortage(spawned.error().code))
    start_later(spawned.error().code);
  else
    log_.error("Cannot start notify FIFO script {}: {}", command_.path, base::errno_text(spawned.error().code));
  pid_ = spawned ? spawned->pid : 0;
  if (is_restarting()) return await_last_line();
  if (!spawned || !spawned->pidfd) return;
  pidfd_.assign(std::move(spawned->pidfd));
  wait();
}

void FifoReader::wait() {
  pidfd_.when_readable([this] { ended(); });
}

void FifoReader::ended() {
  if (!pidfd_.is_open()) return;
  const auto result = base::reap(pid_);
  if (!result) return wait();
  log_.info("notify FIFO script {} has ended", command_.path);
  pidfd_.close();
  pid_ = 0;
  if (result->ok()) return;
  if (const auto probed = starter_.probe(); !probed) start_later(probed.error().code);
}

NotifyFifo::NotifyFifo(boost::asio::io_context &io, base::Log log, ScriptStarter &starter, FifoSettings settings)
    : io_{io}, log_{log}, starter_{starter}, settings_{std::move(settings)}, fifo_{io}, retry_{io, [this] {
                                                                                                 if (fifo_.is_open())
                                                                                                   return wait();
                                                                                                 connect();
                                                                                               }} {
  connect();
}

void NotifyFifo::connect() {
  auto fifo = open();
  if (!fifo && base::is_shortage(fifo.error().code)) {
    if (!retry_.is_failing())
      log_.warning("Cannot use notify FIFO {} for now: cannot {}", settings_.path, fifo.error().message());
    return retry_.schedule();
  }
  retry_.reset();
  if (!fifo) {
    refusal_ = "cannot " + fifo.error().message();
    return log_.error("Cannot use notify FIFO {}: {}", settings_.path, refusal_);
  }
  fifo_.assign(std::move(*fifo));
  if (reader_) return restart_reader({});
  if (settings_.reader) reader_.emplace(io_, log_, starter_, with_path(*settings_.reader, settings_.path));
  if (!queued_.empty()) wait();
}

NotifyFifo::~NotifyFifo() {
  flush();
  if (!queued_.empty()) lost_ += queued_.size();
  report_lost();
  if (created_ && !is_unlinked()) unlink(settings_.path.c_str());
}

/// Returns whether another process has removed the FIFO from its path, or has put another file there.
bool NotifyFifo::is_unlinked() const {
  struct stat opened{};
  struct stat named{};
  if (!fifo_.is_open() || fstat(fifo_.number(), &opened) != 0) return false;
  if (lstat(settings_.path.c_str(), &named) != 0) return errno == ENOENT;
  return named.st_dev != opened.st_dev || named.st_ino != opened.st_ino;
}

/// The VRRP process and the checker process both write to notify_fifo, so it can fill while this one is paused.
bool NotifyFifo::is_empty() const {
  int unread = 0;
  return !fifo_.is_open() || ioctl(fifo_.number(), FIONREAD, &unread) != 0 || unread == 0;
}

base::SystemResult<base::UniqueFd> NotifyFifo::open() {
  const auto *path = settings_.path.c_str();
  if (mkfifo(path, 0644) == 0)
    created_ = true;
  else if (errno != EEXIST)
    return std::unexpected(fifo_error("create it"));
  base::UniqueFd fifo{::open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC | O_NOFOLLOW)};
  if (!fifo) return std::unexpected(fifo_error("open it"));
  struct stat facts{};
  if (fstat(fifo.number(), &facts) != 0) return std::unexpected(fifo_error("stat it"));
  if (!S_ISFIFO(facts.st_mode)) return std::unexpected(base::SystemError{EINVAL, "use a file that is not a FIFO"});
  if (facts.st_uid != geteuid() && facts.st_uid != settings_.owner.user)
    return std::unexpected(base::SystemError{EPERM, "use a FIFO that belongs to another user"});
  if (fchown(fifo.number(), settings_.owner.user, settings_.owner.group) != 0)
    return std::unexpected(fifo_error("change its owner"));
  return fifo;
}

void NotifyFifo::write(std::string_view line) {
  if (!fifo_.is_open() && !retry_.is_failing()) return;
  std::string text{line};
  text += '\n';
  if (is_paused() || !queued_.empty() || !put(text)) queue(std::move(text));
}

void NotifyFifo::reload(base::Duration grace) {
  if (!is_unlinked()) return restart_reader(grace);
  fifo_.close();
  created_ = false;
  connect();
}

void NotifyFifo::restart_reader(base::Duration grace) {
  if (!reader_) return;
  const auto has_read_all = [this] { return is_empty(); };
  const auto write_queued = [this] {
    if (!queued_.empty()) wait();
  };
  reader_->restart(grace, has_read_all, write_queued);
}

/// A line is shorter than PIPE_BUF, so the write is atomic.
bool NotifyFifo::put(std::string_view bytes) {
  if (!fifo_.is_open()) return false;
  while (::write(fifo_.number(), bytes.data(), bytes.size()) < 0) {
    if (errno == EINTR) continue;
    // Only a full FIFO announces the end of the failure.
    if (errno != EAGAIN) retry_.schedule();
    return false;
  }
  retry_.reset();
  return true;
}

void NotifyFifo::queue(std::string line) {
  queued_.push_back(std::move(line));
  if (queued_.size() == 1) wait();
  if (queued_.size() <= max_queued) return;
  queued_.pop_front();
  if (lost_++ == 0)
    log_.warning("Notify FIFO {} is full because it is not being read: dropping the oldest lines", settings_.path);
}

void NotifyFifo::wait() {
  if (retry_.is_pending()) return;
  fifo_.when_writable([this] {
    if (is_paused()) return;
    flush();
    if (!queued_.empty()) wait();
  });
}

void NotifyFifo::flush() {
  while (!queued_.empty() && put(queued_.front())) queued_.pop_front();
  if (queued_.empty()) report_lost();
}

void NotifyFifo::report_lost() {
  if (lost_ > 0) log_.warning("{1} lines to notify FIFO {0} were lost", settings_.path, std::exchange(lost_, 0));
}

}  // namespace sempervivum::daemon
