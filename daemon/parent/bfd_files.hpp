/// Writes and removes the files of the BFD process, which may not do so itself because it does not run as root.
///
/// The process writes its pid file before it changes its user, so that it holds the lock for as long as it lives.
///
/// Thread: that of the io_context.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <string>

#include "base/log.hpp"
#include "base/retry.hpp"
#include "daemon/host/pid_file.hpp"
#include "daemon/ipc/side_job.hpp"
#include "daemon/options/options.hpp"
#include "daemon/parent/children.hpp"

namespace sempervivum::daemon {

class BfdFiles {
 public:
  BfdFiles(boost::asio::io_context &io, const Options &options, base::Log log, const Configurations &configurations);

  /// Writes the pid file if a shortage has kept the process from doing so.
  void on_started(pid_t process);
  /// Removes the pid file of a process that has exited or waits for a handover.
  void on_gone(pid_t process);
  void write_dump(std::string text);

 private:
  std::string pid_path() const;
  void write_pid_file();

  const Options &options_;
  const Configurations &configurations_;
  pid_t process_ = 0;
  PidFile pid_file_;
  base::Retry pid_file_retry_;
  std::string dump_;
  SideJob dump_job_;
};

}  // namespace sempervivum::daemon
