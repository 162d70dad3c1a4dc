#include "daemon/fetch/reaper.hpp"

#include <signal.h>

#include <thread>
#include <utility>

#include "base/process.hpp"

namespace sempervivum::daemon {

Reaper::~Reaper() {
  const auto end = base::Clock::now() + std::chrono::milliseconds{200};
  for (const auto &one : killed_)
    while (!base::reap(one.process) && base::Clock::now() < end)
      std::this_thread::sleep_for(std::chrono::milliseconds{1});
}

void Reaper::kill(pid_t process, Ended ended) {
  ::kill(process, SIGKILL);
  killed_.push_back({process, std::move(ended)});
  retry_.schedule();
}

void Reaper::collect() {
  for (auto &one : std::exchange(killed_, {})) {
    const auto result = base::reap(one.process);
    if (!result)
      killed_.push_back(std::move(one));
    else if (one.ended)
      one.ended(*result);
  }
  if (killed_.empty())
    retry_.reset();
  else
    retry_.schedule();
}

}  // namespace sempervivum::daemon
