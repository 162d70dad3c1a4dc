/// Runs the same work in a SideProcess whenever it is requested, one run at a time.
///
/// A request during a run causes one more run. While no process can be started for the work, the job keeps trying.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <memory>

#include "base/clock.hpp"
#include "base/retry.hpp"
#include "daemon/ipc/side_process.hpp"

namespace sempervivum::daemon {

class SideJob {
 public:
  /// `done` is called after each run, and must not destroy the job.
  SideJob(boost::asio::io_context &io, base::Duration timeout, SideProcess::Work work, SideProcess::Done done);

  void request();
  /// Requests another run after a delay. `done` calls it if the work itself has met a shortage.
  void retry() { retry_.schedule(); }

 private:
  void finish(std::optional<std::string> result);

  boost::asio::io_context &io_;
  base::Duration timeout_;
  SideProcess::Work work_;
  SideProcess::Done done_;
  std::unique_ptr<SideProcess> running_;
  bool requested_ = false;
  base::Retry retry_;
};

}  // namespace sempervivum::daemon
