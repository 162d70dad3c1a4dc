/// Stores the holds and the maintenance that the VRRP process reports, in the parent's memory for the next VRRP process
/// and on disk (api/override_files.hpp).
///
/// A side process writes the files, so that the parent never waits for a disk. A failure, such as a full disk, is
/// logged and reported to the client that sent the command, and the write is repeated until it succeeds or times out.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
#include "daemon/api/override_files.hpp"
#include "daemon/ipc/side_process.hpp"

namespace sempervivum::daemon {

class OverrideStore {
 public:
  /// Loads the stored state. If `control_socket` is empty, no files are used.
  OverrideStore(boost::asio::io_context &io, base::Log log, const std::string &control_socket);
  OverrideStore(const OverrideStore &) = delete;
  OverrideStore &operator=(const OverrideStore &) = delete;

  /// Returns the state as JSON, for the next VRRP process.
  const std::string &text() const { return text_; }
  void keep(std::string text);
  /// Calls `done` when the current state has been written, or writing has failed.
  void when_written(std::function<void(bool written)> done);
  /// Adds a file that could not be read at the start, until a later write has replaced it.
  void add_problems(std::vector<base::Problem> &problems) const;

 private:
  void write();
  void finish(const std::optional<std::string> &trouble);

  boost::asio::io_context &io_;
  base::Log log_;
  OverrideFiles files_;
  std::string unreadable_;
  std::string text_;
  /// The text of the last write, which is on disk unless `failed_` is set.
  std::string written_;
  std::string being_written_;
  base::Instant write_began_{};
  bool failed_ = false;
  std::unique_ptr<SideProcess> writing_;
  base::Retry retry_;
  std::vector<std::function<void(bool written)>> waiting_;
};

}  // namespace sempervivum::daemon
