#include "daemon/log/syslog_sink.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <ctime>
#include <utility>

#include "base/clock.hpp"
#include "base/format.hpp"
#include "daemon/log/line_stamp.hpp"

namespace sempervivum::daemon {

SyslogSink::SyslogSink(std::string ident, int facility, std::string path)
    : ident_{std::move(ident)}, facility_{facility}, path_{std::move(path)} {
  connect();
}

void SyslogSink::write(base::Severity severity, std::string_view line) noexcept {
  try {
    deliver(severity, line);
  } catch (...) {
    ++lost_;
  }
}

void SyslogSink::deliver(base::Severity severity, std::string_view line) {
  if (!connected_ && !connect()) {
    ++lost_;
    return;
  }
  flush();
  auto text = datagram(severity, line);
  if (waiting() > 0) return queue(std::move(text));
  switch (send(text)) {
    case Sent::yes: return;
    case Sent::full: return queue(std::move(text));
    case Sent::refused: ++lost_; return;
  }
}

void SyslogSink::queue(std::string datagram) {
  queue_.push_back(std::move(datagram));
  if (queue_.size() > max_queued) {
    queue_.pop_front();
    ++lost_;
  }
  if (queue_.size() == 1 && on_waiting_) on_waiting_();
}

void SyslogSink::flush() {
  const auto rest = send_rest();
  if (rest == Sent::full) return;
  if (rest == Sent::refused) {
    rest_.clear();
    ++lost_;
  }
  while (!queue_.empty()) {
    const auto sent = send(queue_.front());
    if (sent == Sent::full) return;
    if (sent == Sent::refused) ++lost_;
    queue_.pop_front();
  }
  if (connected_) report_lost();
}

bool SyslogSink::drain(std::chrono::milliseconds limit) {
  const auto deadline = base::Clock::now() + limit;
  for (flush(); waiting() > 0; flush()) {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - base::Clock::now());
    if (left.count() <= 0) return false;
    pollfd writable{socket_.number(), POLLOUT, 0};
    poll(&writable, 1, static_cast<int>(left.count()));
  }
  return true;
}

void SyslogSink::report_lost() {
  if (lost_ == 0) return;
  const auto text = datagram(base::Severity::warning, base::format("{} lines were not logged", lost_));
  if (send(text) == Sent::yes) lost_ = 0;
}

std::string SyslogSink::datagram(base::Severity severity, std::string_view line) const {
  return base::format("<{}>{} {}[{}]: {}", facility_ | std::to_underlying(severity), syslog_stamp(std::time(nullptr)),
                      ident_, getpid(), line);
}

SyslogSink::Sent SyslogSink::send(std::string_view datagram) {
  const auto sent = send_now(datagram);
  if (sent != Sent::refused) return sent;
  return connect() ? send_now(datagram) : Sent::refused;
}

SyslogSink::Sent SyslogSink::send_now(std::string_view datagram) {
  if (type_ == SOCK_STREAM) return send_by_stream(datagram);
  return send_bytes(datagram) >= 0 ? Sent::yes : reason_of_failure();
}

SyslogSink::Sent SyslogSink::send_by_stream(std::string_view line) {
  rest_ = line;
  rest_ += '\0';
  const auto whole = rest_.size();
  const auto sent = send_rest();
  if (rest_.size() < whole) {
    if (!rest_.empty() && on_waiting_) on_waiting_();
    return Sent::yes;
  }
  rest_.clear();
  return sent;
}

/// Sends the remainder of a partly sent line. Returns `yes` if none is left.
SyslogSink::Sent SyslogSink::send_rest() {
  while (!rest_.empty()) {
    const auto size = send_bytes(rest_);
    if (size < 0) return reason_of_failure();
    rest_.erase(0, static_cast<std::size_t>(size));
  }
  return Sent::yes;
}

ssize_t SyslogSink::send_bytes(std::string_view bytes) const {
  return ::send(socket_.number(), bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
}

SyslogSink::Sent SyslogSink::reason_of_failure() {
  return errno == EAGAIN || errno == ENOBUFS ? Sent::full : Sent::refused;
}

// Without a syslog daemon, as in many containers, a line costs only this attempt.
bool SyslogSink::connect() {
  rest_.clear();
  connected_ = connect_by(SOCK_DGRAM) || (errno == EPROTOTYPE && connect_by(SOCK_STREAM));
  return connected_;
}

bool SyslogSink::connect_by(int type) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path_.size() >= sizeof address.sun_path) return false;
  std::copy(path_.begin(), path_.end(), address.sun_path);
  // A disconnected stream socket cannot be connected again.
  if (!socket_ || type_ != type || type == SOCK_STREAM)
    socket_ = base::UniqueFd{::socket(AF_UNIX, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  type_ = type;
  return ::connect(socket_.number(), reinterpret_cast<const sockaddr *>(&address), sizeof address) == 0;
}

SyslogPump::SyslogPump(boost::asio::io_context &io, SyslogSink &sink) : sink_{sink}, socket_{io} {
  sink_.when_waiting([this] { wait(); });
}

SyslogPump::~SyslogPump() { sink_.when_waiting({}); }

// Waits on a duplicate, because a stream sink replaces its socket when it reconnects. If there is no descriptor for the
// duplicate, the next line flushes the queue.
void SyslogPump::wait() {
  socket_.assign(base::UniqueFd{fcntl(sink_.socket().number(), F_DUPFD_CLOEXEC, 0)});
  socket_.when_writable([this] {
    sink_.flush();
    if (sink_.waiting() > 0) wait();
  });
}

}  // namespace sempervivum::daemon
