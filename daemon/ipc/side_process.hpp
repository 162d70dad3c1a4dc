/// A helper process for work of the parent that may block, such as on a hung disk or an unresponsive name service.
///
/// It is forked without exec, so it has a copy of the parent's memory, and it returns its result as bytes. It is killed
/// when the parent exits or this object is destroyed. The result comes through a pipe, which needs no file system, and
/// which every security policy allows.
///
/// Thread: that of the io_context.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/clock.hpp"
#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "base/system_error.hpp"

namespace sempervivum::daemon {

class SideProcess {
 public:
  using Work = std::function<std::string()>;
  /// `result` is empty if the process died or timed out. The callback may destroy the SideProcess.
  using Done = std::function<void(std::optional<std::string> result)>;

  static base::SystemResult<std::unique_ptr<SideProcess>> begin(boost::asio::io_context &io, const Work &work,
                                                                base::Duration limit, Done done);
  ~SideProcess();

 private:
  SideProcess(boost::asio::io_context &io, base::UniqueFd pipe, pid_t process, Done done);
  void wait();
  void receive();
  void limit_time(base::Duration limit);
  void finish(std::optional<std::string> result);

  /// The process that created this object. A forked copy of it must not kill the side process.
  pid_t owner_;
  base::Descriptor pipe_;
  boost::asio::steady_timer limit_;
  /// The part of the result that has arrived, which begins with the size of the whole.
  std::string received_;
  pid_t process_;
  Done done_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
