/// The files the dump signals ask for: their names, and writing them safely.
///
/// A dump is written beside its place under a name nobody can guess and then moved
/// there: whoever reads finds a whole file or none, and no link is followed. Its mode
/// is 0666 less the umask, by default 0600.
///
/// Whoever waits for the file to be closed after writing (IN_CLOSE_WRITE), be it through the
/// folder or through the file of the last dump, hears of each dump: that file is written
/// again, while nobody has it open, and gets its place back.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "base/expected.hpp"
#include "base/log.hpp"
#include "daemon/options/options.hpp"
#include "event/worker.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

/// By signal: SIGUSR1, SIGUSR2, SIGRTMIN+2 and SIGRTMAX-1.
enum class DumpKind : std::uint8_t { data, statistics, json, statistics_and_clear };
std::optional<DumpKind> dump_of_signal(int number);

/// keepalived{who}.data and its like in TMPDIR (/tmp), with the instance's name under
/// data_use_instance; or where state_dump_file, stats_dump_file, json_dump_file say.
/// `who`: "", "_parent", "_check".
std::string dump_path(DumpKind kind, const std::string &who, const Options &options, const parser::Config &config);

base::SystemResult<void> write_dump(const std::string &path, const std::string &text);

/// Writes dumps from a thread of its own, so that a disk that hangs keeps nobody
/// waiting, at the end neither. Of dumps that wait for one file, the last is written.
class DumpWriter {
 public:
  DumpWriter(boost::asio::io_context &io, base::Log log);

  void write(const std::string &path, std::string text);

 private:
  boost::asio::io_context &io_;
  base::Log log_;
  event::Worker worker_;
};

}  // namespace sempervivum::daemon
