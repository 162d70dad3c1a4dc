#include "daemon/log/relay_sink.hpp"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <ctime>
#include <string>
#include <tuple>
#include <utility>

#include "base/clock.hpp"
#include "base/format.hpp"
#include "daemon/log/line_stamp.hpp"
#include "daemon/options/exit_code.hpp"

namespace sempervivum::daemon {
namespace {

/// In bytes; it holds some ten thousand lines.
constexpr int relay_pipe_size = 1 << 20;
/// Ends the thread. A log line never contains it, because control characters are escaped.
constexpr char end_of_lines = '\0';
constexpr int read_retry_milliseconds = 10;

timespec wall_time_after(std::chrono::milliseconds time) {
  return base::to_timespec((std::chrono::system_clock::now() + time).time_since_epoch());
}

}  // namespace

RelaySink::RelaySink(std::unique_ptr<StreamSink> target) : target_{std::move(target)} {}

RelaySink::~RelaySink() {
  if (owner_ != getpid() || drain(std::chrono::seconds{1})) return;
  // Only an exception that ends the process gets here. The thread is stuck, and would use this object if it went on.
  _exit(exit_internal);
}

void RelaySink::start() {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return;
  read_end_ = base::UniqueFd{ends[0]};
  write_end_ = base::UniqueFd{ends[1]};
  // If the pipe cannot be enlarged, it keeps the kernel's default size.
  std::ignore = fcntl(write_end_.number(), F_SETPIPE_SZ, relay_pipe_size);
  pthread_t thread{};
  if (fcntl(write_end_.number(), F_SETFL, O_NONBLOCK) != 0 || pthread_create(&thread, nullptr, relay, this) != 0)
    return;
  // The start of a thread takes locks in the sanitizers, which a forked child would inherit.
  has_begun_.wait(false);
  pthread_setname_np(thread, "log");
  thread_ = thread;
  owner_ = getpid();
}

// Writes whole lines and at most PIPE_BUF bytes at a time, so that they do not mix with those of the children.
void *RelaySink::relay(void *sink) {
  auto &self = *static_cast<RelaySink *>(sink);
  std::array<char, PIPE_BUF> buffer{};
  self.has_begun_ = true;
  self.has_begun_.notify_one();
  for (std::size_t filled = 0;;) {
    const auto size = read(self.read_end_.number(), buffer.data() + filled, buffer.size() - filled);
    if (size <= 0) {
      poll(nullptr, 0, read_retry_milliseconds);
      continue;
    }
    const std::string_view text{buffer.data(), filled + static_cast<std::size_t>(size)};
    if (text.back() == end_of_lines) {
      self.target_->write_raw(text.substr(0, text.size() - 1));
      return nullptr;
    }
    const auto whole = text.rfind('\n') + 1;
    const auto written = whole == 0 && text.size() == buffer.size() ? text.size() : whole;
    self.target_->write_raw(text.substr(0, written));
    filled = text.size() - written;
    if (written > 0) std::ranges::copy(text.substr(written), buffer.begin());
  }
}

bool RelaySink::put(std::string_view line) const {
  const auto stamped = stamped_line(std::time(nullptr), line);
  return ::write(write_end_.number(), stamped.data(), stamped.size()) == std::ssize(stamped);
}

void RelaySink::write(base::Severity severity, std::string_view line) noexcept {
  if (!thread_) return target_->write(severity, line);
  try {
    if (lost_ > 0 && put(base::format("{} lines were not logged", lost_))) lost_ = 0;
    if (lost_ > 0 || !put(line)) ++lost_;
  } catch (...) {
    ++lost_;
  }
}

bool RelaySink::drain(std::chrono::milliseconds limit) {
  if (!thread_) return true;
  const auto deadline = wall_time_after(limit);
  pollfd space{write_end_.number(), POLLOUT, 0};
  if (poll(&space, 1, static_cast<int>(limit.count())) == 0 || ::write(space.fd, &end_of_lines, 1) != 1) return false;
  if (pthread_timedjoin_np(*thread_, nullptr, &deadline) != 0) return false;
  thread_.reset();
  return true;
}

}  // namespace sempervivum::daemon
