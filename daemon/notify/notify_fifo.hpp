/// A FIFO that is told what happens, line by line (keywords notify_fifo,
/// vrrp_notify_fifo, lvs_notify_fifo).
///
/// It is made if it does not exist, and then removed at the end. What is there
/// already must be a FIFO that belongs to us or to the owner configured: anything
/// else is not written to. We keep it open for reading as well, so that writing
/// does not depend on a reader.
///
/// Writing never blocks. While the FIFO is full, lines wait; of those that wait the
/// oldest are lost beyond `most_waiting`, and the log says how many.
///
/// Thread: one.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/expected.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/process.hpp"
#include "base/script.hpp"
#include "daemon/host/system_view.hpp"
#include "daemon/scripts/script_starter.hpp"

namespace sempervivum::daemon {

/// The script that reads a notify FIFO: runs as long as we do, and gets the FIFO's
/// path as its last argument.
///
/// Each reload ends it and starts it anew, as keepalived does: some scripts read their own settings
/// only at their start. It is not restarted when it ends by itself. At our end it gets SIGTERM, and
/// may go on reading what is still in the FIFO.
///
/// Thread: one. Never blocks.
class FifoReader {
 public:
  FifoReader(boost::asio::io_context &io, base::Log log, ScriptStarter &starter, base::Command command);
  ~FifoReader();

  /// Sends SIGTERM, and SIGKILL a second later. Calls `ended` when the old script reads no more.
  void restart(std::function<void()> ended);
  bool is_restarting() const { return ended_ != nullptr; }

 private:
  void start();
  void end_script();
  void await_end(base::Instant kill_at);
  void begin(base::SystemResult<base::Spawned> spawned);
  void wait();
  void ended();

  base::Log log_;
  ScriptStarter &starter_;
  base::Command command_;
  boost::asio::posix::stream_descriptor pidfd_;
  boost::asio::steady_timer timer_;
  std::function<void()> ended_;
  bool starting_ = false;
  pid_t pid_ = 0;
  base::Lifeline lifeline_;
};

struct FifoSettings {
  std::string path;
  UserFacts owner;
  /// Without the path as its last argument.
  std::optional<base::Command> reader;

  bool operator==(const FifoSettings &) const = default;
};

class NotifyFifo {
 public:
  static constexpr std::size_t most_waiting = 4096;

  /// What does not work is logged, and lines go nowhere then.
  NotifyFifo(boost::asio::io_context &io, base::Log log, ScriptStarter &starter, FifoSettings settings);
  ~NotifyFifo();

  const FifoSettings &settings() const { return settings_; }
  /// One line, without its newline.
  void write(std::string_view line);
  /// For a reload. The FIFO stays open, so other readers see no end of file. Lines wait until the
  /// old script has ended, because it would read them and not act on them.
  void restart_reader();
  /// The FIFO is not removed at the end, because a successor and its readers go on with it.
  void keep() { made_ = false; }

 private:
  base::SystemResult<base::UniqueFd> open();
  bool is_paused() const { return reader_ && reader_->is_restarting(); }
  bool put(std::string_view bytes);
  void queue(std::string line);
  void wait();
  void flush();
  void report_lost();

  base::Log log_;
  FifoSettings settings_;
  bool made_ = false;
  boost::asio::posix::stream_descriptor fifo_;
  std::deque<std::string> waiting_;
  std::uint64_t lost_ = 0;
  std::optional<FifoReader> reader_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
