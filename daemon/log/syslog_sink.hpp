/// Sends log lines to the syslog daemon over the socket that syslog(3) uses: one datagram for each line or, on a stream
/// socket, each line followed by a zero byte.
///
/// Unlike syslog(3), it never blocks when the daemon does not read. Lines that cannot be sent wait in a queue, which is
/// flushed with the next line or when a SyslogPump finds the socket writable. Beyond `max_queued` lines the oldest
/// are dropped, and their number is logged. After a restart of the syslog daemon, the next line reconnects.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "base/log.hpp"

namespace sempervivum::daemon {

class SyslogSink final : public base::LogSink {
 public:
  static constexpr std::size_t max_queued = 100000;

  /// `ident` precedes the pid ("Keepalived_vrrp"), and `facility` is a value such as LOG_DAEMON.
  SyslogSink(std::string ident, int facility, std::string path = "/dev/log");

  void write(base::Severity severity, std::string_view line) noexcept override;

  void rename(std::string ident) { ident_ = std::move(ident); }

  /// Sends queued lines until the socket is full.
  void flush();
  /// Flushes for at most `limit`. Returns false if lines are still queued.
  [[nodiscard]] bool drain(std::chrono::milliseconds limit);
  /// Sets the callback for when the queue stops being empty.
  void when_waiting(std::function<void()> callback) { on_waiting_ = std::move(callback); }
  std::size_t waiting() const { return queue_.size() + (rest_.empty() ? 0 : 1); }
  base::Fd socket() const { return socket_.borrow(); }

  /// The number of dropped lines that has not been reported yet.
  std::uint64_t lost() const { return lost_; }

 private:
  /// `full` is a temporary failure, and `refused` a permanent one.
  enum class Sent : unsigned char { yes, full, refused };

  void deliver(base::Severity severity, std::string_view line);
  void queue(std::string datagram);
  void report_lost();
  std::string datagram(base::Severity severity, std::string_view line) const;
  Sent send(std::string_view datagram);
  Sent send_now(std::string_view datagram);
  Sent send_by_stream(std::string_view line);
  Sent send_rest();
  ssize_t send_bytes(std::string_view bytes) const;
  static Sent reason_of_failure();
  bool connect();
  bool connect_by(int type);

  std::string ident_;
  int facility_;
  std::string path_;
  base::UniqueFd socket_;
  bool connected_ = false;
  /// The type of the socket: SOCK_DGRAM or SOCK_STREAM.
  int type_ = 0;
  /// The unsent remainder of a line on a stream socket.
  std::string rest_;
  std::deque<std::string> queue_;
  std::uint64_t lost_ = 0;
  std::function<void()> on_waiting_;
};

/// Flushes a SyslogSink as soon as the syslog daemon reads again.
///
/// Thread: the one that runs the loop and writes to the sink.
class SyslogPump {
 public:
  SyslogPump(boost::asio::io_context &io, SyslogSink &sink);
  ~SyslogPump();

 private:
  void wait();

  SyslogSink &sink_;
  base::Descriptor socket_;
};

}  // namespace sempervivum::daemon
