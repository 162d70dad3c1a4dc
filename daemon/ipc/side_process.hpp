/// A process beside the parent's, for work that may wait for others: a disk that
/// hangs, a name service that is silent.
///
/// It is forked without exec, so it knows all that the parent knows, and what it finds
/// out comes back as bytes. It ends with the parent, and with this object, whatever it
/// is waiting for.
///
/// Thread: that of the io_context.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/clock.hpp"
#include "base/expected.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"

namespace sempervivum::daemon {

class SideProcess {
 public:
  using Work = std::function<std::string()>;
  /// Nothing: it ended before its work, or took longer than its limit. May destroy the SideProcess.
  using Done = std::function<void(std::optional<std::string> result)>;

  static base::SystemResult<std::unique_ptr<SideProcess>> begin(boost::asio::io_context &io, const Work &work,
                                                                base::Duration limit, Done done);
  ~SideProcess();

 private:
  SideProcess(boost::asio::io_context &io, base::UniqueFd word, base::UniqueFd result, pid_t process, Done done);
  void wait(base::Duration limit);
  void finish(bool in_time);

  /// Who may end it: a fork of ours may not.
  pid_t owner_;
  boost::asio::posix::stream_descriptor word_;
  boost::asio::steady_timer limit_;
  base::UniqueFd result_;
  pid_t process_;
  Done done_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
