/// reload_time_file and reload_repeat: schedules a reload for the time that a file specifies.
///
/// The file is watched by its path (event/file_watch.hpp). The timer follows the wall clock, even if that is stepped.
/// The file is removed when the time is reached, unless reload_repeat is set and the file has no date. Side processes
/// read and remove it, so that the parent never waits for its disk.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <string>

#include "base/descriptor.hpp"
#include "base/log.hpp"
#include "base/retry.hpp"
#include "daemon/ipc/side_job.hpp"
#include "daemon/parent/reload_time.hpp"
#include "event/file_watch.hpp"
#include "parser/model/global.hpp"

namespace sempervivum::daemon {

class ReloadScheduler {
 public:
  ReloadScheduler(boost::asio::io_context &io, base::Log log, std::function<void()> due);
  ReloadScheduler(const ReloadScheduler &) = delete;
  ReloadScheduler &operator=(const ReloadScheduler &) = delete;

  /// Watches the reload_time_file of these settings, if any, in place of the previous one.
  void follow(const parser::FileSettings &files);

 private:
  void watch_wanted();
  void wait_for_time();
  void on_timer();
  void read_file();
  void on_text(const std::string &text);
  void schedule(const std::optional<ReloadTime> &time);
  void arm(std::optional<WallTime> when);
  void set_timer();

  base::Log log_;
  std::function<void()> due_;
  std::string wanted_path_;
  /// Empty if no file is watched.
  std::string path_;
  bool repeat_ = false;
  std::optional<ReloadTime> time_;
  std::optional<WallTime> scheduled_at_;
  base::Descriptor timer_;
  event::FileWatch file_;
  SideJob reading_;
  SideJob removal_;
  base::Retry watch_retry_;
};

}  // namespace sempervivum::daemon
