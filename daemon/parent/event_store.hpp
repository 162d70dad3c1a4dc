/// Keeps the event history in a file, so that it outlasts a restart of the daemon. api/event_file.hpp has the format.
///
/// A side process writes the file, so that the parent never waits for a disk. It does so a second after a change, and
/// at the stop. After a failure, the next change or the stop tries again.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "daemon/ipc/events.hpp"
#include "daemon/ipc/side_process.hpp"

namespace sempervivum::daemon {

/// Returns the text of the file. Pure.
std::string event_file_text(const EventHistory &history, const std::string &boot);
/// Adds the events of a file's text to `history`, if they are of this boot. Lines that are damaged are skipped.
void read_event_file(std::string_view text, const std::string &boot, EventHistory &history);

class EventStore {
 public:
  /// Adds the stored events to `history`.
  EventStore(boost::asio::io_context &io, base::Log log, std::string path, EventHistory &history);
  EventStore(const EventStore &) = delete;
  EventStore &operator=(const EventStore &) = delete;

  void on_change();
  /// From now on, a write removes the file instead.
  void discard();
  /// Writes what has changed without a delay, and calls `done` when that has succeeded or failed.
  void flush(std::function<void()> done);

 private:
  void write();
  void finish(const std::optional<std::string> &error);

  boost::asio::io_context &io_;
  base::Log log_;
  std::string path_;
  const EventHistory &history_;
  /// It is empty if the kernel's id cannot be read. Then only a tmpfs drops the events at a reboot.
  std::string boot_;
  /// The history has changed since the last write began.
  bool has_changed_ = false;
  bool has_failed_ = false;
  bool is_discarded_ = false;
  std::unique_ptr<SideProcess> writing_;
  std::function<void()> on_flushed_;
  boost::asio::steady_timer timer_{io_};
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
