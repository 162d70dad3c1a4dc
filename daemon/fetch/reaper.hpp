/// Kills child processes and collects them, without waiting in the event loop.
///
/// Thread: that of the io_context.
#pragma once

#include <sys/types.h>

#include <functional>
#include <vector>

#include "base/retry.hpp"
#include "base/script.hpp"

namespace sempervivum::daemon {

class Reaper {
 public:
  using Ended = std::function<void(const base::RunResult &result)>;

  explicit Reaper(boost::asio::io_context &io) : retry_{io, [this] { collect(); }} {}
  /// Waits a moment for the processes, because not every init process collects orphans. It calls no callback.
  ~Reaper();

  /// A process that is exiting already keeps its own result. `ended` may be empty, and is called from the event loop.
  void kill(pid_t process, Ended ended);

 private:
  struct Killed {
    pid_t process;
    Ended ended;
  };

  void collect();

  std::vector<Killed> killed_;
  base::Retry retry_;
};

}  // namespace sempervivum::daemon
