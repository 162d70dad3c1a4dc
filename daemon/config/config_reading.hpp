/// Reads a configuration in a thread of its own: disks and name services may hang.
///
/// The thread stands by between readings, for to start and end one takes as long as to read a small
/// file; event::fork_alone() ends it. One that hangs is left to itself after its limit, and the
/// process must then end without the libraries' clean-up (event/side_thread.hpp).
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "base/expected.hpp"
#include "base/lifeline.hpp"
#include "daemon/config/configuration.hpp"
#include "event/message_queue.hpp"

namespace sempervivum::daemon {

class ConfigReading {
 public:
  using Load = std::function<LoadedConfiguration()>;
  /// What was read, or why that has ended without a result.
  using Result = base::Expected<LoadedConfiguration, std::string>;
  using Done = std::function<void(Result result)>;

  /// One for an io_context. What `load` works on must outlive that.
  ConfigReading(boost::asio::io_context &io, Load load, Done done);

  /// Starts the thread ahead of its need.
  void stand_by();
  /// Not while it is busy.
  base::SystemResult<void> begin(base::Duration limit);
  bool busy() const { return busy_; }
  /// Nobody is told what comes of a reading that has begun.
  void abandon();

 private:
  class Reader;
  /// What both threads share.
  struct Shared {
    Load load;
    /// With the number of their reading.
    event::MessageQueue<std::pair<unsigned, Result>> results;
  };
  void await_result();
  void finish(Result result);

  std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
  Reader &reader_;
  boost::asio::posix::stream_descriptor found_;
  boost::asio::steady_timer limit_;
  Done done_;
  unsigned number_ = 0;
  bool busy_ = false;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
