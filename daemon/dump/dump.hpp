/// Names the files that the dump signals request, and writes them safely.
///
/// A dump is written to an unpredictable temporary name in the same directory and then renamed, so a reader never sees
/// a partial file and no symbolic link is followed. Its mode is 0666 less the umask, by default 0600.
///
/// Each dump causes an IN_CLOSE_WRITE event, for a watch on the directory and for a watch on the previous dump file. To
/// achieve this, the previous file is rewritten while no other process has it open, and then moved back.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/system_error.hpp"
#include "daemon/options/options.hpp"
#include "event/worker.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

/// The signals are, in this order, SIGUSR1, SIGUSR2, SIGRTMIN+2 and SIGRTMAX-1.
enum class DumpKind : std::uint8_t { data, statistics, json, statistics_and_clear };
std::optional<DumpKind> dump_of_signal(int number);

/// Returns keepalived{who}.data, .stats or .json in TMPDIR (default /tmp), with the instance name if data_use_instance
/// is set. state_dump_file, stats_dump_file and json_dump_file set the directory if they are absolute, and the name
/// unless they end in a slash. `who` is a suffix such as "", "_parent" or "_check".
std::string dump_path(DumpKind kind, const std::string &who, const Options &options, const parser::Config &config);

base::SystemResult<void> write_dump(const std::string &path, const std::string &text);

/// Writes dumps from a separate thread, so that a hung disk blocks neither the event loop nor the exit. If several
/// dumps are queued for one file, only the last is written.
class DumpWriter {
 public:
  DumpWriter(boost::asio::io_context &io, base::Log log);

  /// `sources` are the files of the configuration, which the dump must not replace.
  void write(const std::string &path, std::string text, std::vector<std::string> sources);

 private:
  boost::asio::io_context &io_;
  base::Log log_;
  event::Worker worker_;
};

}  // namespace sempervivum::daemon
