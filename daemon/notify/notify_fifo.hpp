/// A FIFO that receives one line for each event (keywords notify_fifo, vrrp_notify_fifo, lvs_notify_fifo).
///
/// If the FIFO does not exist, it is created, and removed at exit. An existing file is used only if it is a FIFO that
/// belongs to the daemon's user or to the configured owner. It is opened for reading too, so that writing does not
/// depend on a reader.
///
/// Writing never blocks. While the FIFO is full, up to `max_queued` lines are queued. Beyond that the oldest are
/// dropped, and their number is logged. Lines are also queued while a shortage keeps the FIFO from being opened.
///
/// Thread: one.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/process.hpp"
#include "base/retry.hpp"
#include "base/script.hpp"
#include "base/system_error.hpp"
#include "daemon/host/system_view.hpp"
#include "daemon/scripts/script_starter.hpp"

namespace sempervivum::daemon {

/// The long-running script that reads a notify FIFO. Its last argument is the FIFO's path.
///
/// Each reload restarts the script, as in keepalived, because some scripts read their settings only at startup. It is
/// not restarted if it exits by itself. When the daemon exits, the script gets SIGTERM and may still drain the FIFO.
/// A script that cannot be started during a shortage, or fails during one, is started again.
///
/// Thread: one. Never blocks.
class FifoReader {
 public:
  FifoReader(boost::asio::io_context &io, base::Log log, ScriptStarter &starter, base::Command command);
  ~FifoReader();

  /// Waits up to `grace` for `has_read_all`. Then sends SIGTERM, and SIGKILL a second later. Calls `ended` when the old
  /// script has exited.
  void restart(base::Duration grace, std::function<bool()> has_read_all, std::function<void()> ended);
  bool is_restarting() const { return ended_ != nullptr; }

 private:
  void start();
  void await_last_line();
  void end_script();
  void await_end(base::Instant kill_at);
  void begin(StartResult spawned);
  void start_later(int error);
  void wait();
  void ended();

  base::Log log_;
  ScriptStarter &starter_;
  base::Command command_;
  base::Descriptor pidfd_;
  boost::asio::steady_timer timer_;
  base::Instant grace_ends_;
  std::function<bool()> has_read_all_;
  std::function<void()> ended_;
  bool starting_ = false;
  ScriptStarter::Id start_ = 0;
  pid_t pid_ = 0;
  base::Retry retry_;
  base::Lifeline lifeline_;
};

struct FifoSettings {
  std::string path;
  UserFacts owner;
  /// The script that reads the FIFO, without the path that is appended as its last argument.
  std::optional<base::Command> reader;

  bool operator==(const FifoSettings &) const = default;
};

class NotifyFifo {
 public:
  static constexpr std::size_t max_queued = 4096;

  /// If the FIFO cannot be opened, and not for a shortage, logs the error and discards all lines.
  NotifyFifo(boost::asio::io_context &io, base::Log log, ScriptStarter &starter, FifoSettings settings);
  ~NotifyFifo();

  const FifoSettings &settings() const { return settings_; }
  /// Why the FIFO is not used: "cannot create it: Read-only file system". It is empty otherwise.
  const std::string &refusal() const { return refusal_; }
  /// Writes `line` and a newline.
  void write(std::string_view line);
  /// Restarts the script at a reload. The FIFO stays open, so other readers see no end of file. Lines are queued until
  /// the old script has exited, because it would consume them without acting on them.
  /// A FIFO that is gone from its path is opened anew.
  /// The old script gets up to `grace` to empty the FIFO, because a script that is ended in the middle of a line leaves
  /// the rest of it to the next one.
  void reload(base::Duration grace);
  /// Leaves the FIFO in the file system at exit, because the successor and the readers continue to use it.
  void keep() { created_ = false; }

 private:
  void connect();
  bool is_unlinked() const;
  bool is_empty() const;
  void restart_reader(base::Duration grace);
  base::SystemResult<base::UniqueFd> open();
  bool is_paused() const { return reader_ && reader_->is_restarting(); }
  [[nodiscard]] bool put(std::string_view bytes);
  void queue(std::string line);
  void wait();
  void flush();
  void report_lost();

  boost::asio::io_context &io_;
  base::Log log_;
  ScriptStarter &starter_;
  FifoSettings settings_;
  std::string refusal_;
  bool created_ = false;
  base::Descriptor fifo_;
  std::deque<std::string> queued_;
  std::uint64_t lost_ = 0;
  std::optional<FifoReader> reader_;
  /// Repeats the opening or a write.
  base::Retry retry_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
