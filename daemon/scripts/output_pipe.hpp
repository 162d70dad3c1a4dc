/// Reads the output of one script from a pipe, and keeps its start and its end.
///
/// A service that the script starts inherits the pipe, and would get SIGPIPE if the pipe lost its reader. So a `cat`
/// process discards what is written after release(). It outlives the daemon, and exits when the last writer has closed
/// the pipe. If `cat` cannot be started or is killed, this object discards the output for as long as it exists.
/// If the daemon crashes before release(), no reader is left, and the service does get SIGPIPE.
///
/// Thread: that of the io_context. Never blocks, and pauses between reads, so that endless output delays no advert.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/descriptor.hpp"
#include "base/lifeline.hpp"
#include "base/script.hpp"
#include "base/system_error.hpp"
#include "daemon/scripts/script_runner.hpp"

namespace sempervivum::daemon {

/// The start and the end of a text of any length.
struct BoundedOutput {
  static constexpr std::size_t part_size = std::size_t{32} * 1024;

  void append(std::string_view bytes);

  std::string start;
  /// The number of bytes between `start` and `end`.
  std::uint64_t omitted = 0;
  std::string end;
};

class OutputPipe {
 public:
  /// `cat` runs as the user and the group of `script`.
  OutputPipe(boost::asio::io_context &io, ScriptRunner &runner, const base::Command &script);
  OutputPipe(const OutputPipe &) = delete;
  OutputPipe &operator=(const OutputPipe &) = delete;
  ~OutputPipe();

  /// Begins to read, and returns the end that the script writes to.
  base::SystemResult<SharedFd> open();
  /// Returns what has been written so far, and discards all later output.
  BoundedOutput release();
  /// Returns whether a process may still write to the pipe.
  bool is_open() const { return read_end_ != nullptr; }

 private:
  void watch();
  void read_available();
  void start_discarder();

  ScriptRunner &runner_;
  base::Command discarder_;
  bool has_discarder_ = false;
  bool is_released_ = false;
  BoundedOutput output_;
  SharedFd read_end_;
  base::Descriptor watcher_;
  boost::asio::steady_timer pause_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
