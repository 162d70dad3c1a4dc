#include "daemon/parent/bfd_files.hpp"

#include <cerrno>
#include <utility>

#include "base/shortage.hpp"
#include "daemon/dump/dump.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "daemon/parent/dump_job.hpp"

namespace sempervivum::daemon {

BfdFiles::BfdFiles(boost::asio::io_context &io, const Options &options, base::Log log,
                   const Configurations &configurations)
    : options_{options},
      configurations_{configurations},
      pid_file_retry_{io, [this] { write_pid_file(); }},
      dump_job_{make_dump_job(io, log, [this] {
        return daemon::write_dump(dump_path(DumpKind::data, "_bfd", options_, configurations_.running().config), dump_);
      })} {}

void BfdFiles::on_started(pid_t process) {
  process_ = process;
  write_pid_file();
}

void BfdFiles::on_gone(pid_t process) {
  process_ = 0;
  pid_file_retry_.reset();
  pid_file_ = PidFile{};
  remove_pid_file_of(process, pid_path());
}

void BfdFiles::write_dump(std::string text) {
  dump_ = std::move(text);
  dump_job_.request();
}

std::string BfdFiles::pid_path() const {
  return child_pid_path(ChildKind::bfd, options_, configurations_.running().config.process);
}

// EWOULDBLOCK, the usual result, means that the process holds the lock itself. It has logged any other error.
void BfdFiles::write_pid_file() {
  if (process_ == 0) return;
  auto written = PidFile::write(pid_path(), process_);
  if (written)
    pid_file_ = std::move(*written);
  else if (written.error().code != EWOULDBLOCK && base::is_shortage(written.error().code))
    pid_file_retry_.schedule();
}

}  // namespace sempervivum::daemon
