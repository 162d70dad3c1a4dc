/// Starts programs from a separate thread, so that the event loop never waits for an exec.
///
/// base::Spawner blocks its caller until the new process has called exec. On a busy host or a slow disk that takes
/// longer than an advert may be delayed. The event loop therefore queues a job for a side thread, which is created with
/// the first job, and receives the result through a descriptor. The threads share no lock, because the side thread
/// might be descheduled while it holds one.
///
/// Jobs are started one at a time, in the order of the calls.
#pragma once

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <deque>
#include <functional>
#include <memory>

#include "base/descriptor.hpp"
#include "base/process.hpp"
#include "event/side_thread.hpp"

namespace sempervivum::daemon {

class ScriptStarter {
 public:
  using Started = std::function<void(base::SystemResult<base::Spawned> spawned)>;

  explicit ScriptStarter(boost::asio::io_context &io);
  /// Waits up to one second for the queued jobs to start, and calls their callbacks.
  ~ScriptStarter();

  /// `started` is called once, from the event loop or the destructor. base::SpawnRequest describes the other arguments.
  void start(const base::Command &command, std::chrono::seconds time_limit, bool want_pidfd, Started started);

 private:
  struct Channel;

  base::SystemResult<void> start_thread();
  void listen();
  void dispatch_results();

  std::shared_ptr<Channel> channel_;
  base::Descriptor results_;
  /// The callbacks of the pending jobs, in order.
  std::deque<Started> pending_;
  event::SideThread thread_;
};

}  // namespace sempervivum::daemon
