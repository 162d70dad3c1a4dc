#include "daemon/host/sender_watch.hpp"

#include <signal.h>

#include <cerrno>
#include <chrono>
#include <utility>

namespace sempervivum::daemon {
namespace {

/// This is half of the time that Debian's init script sleeps in a restart.
constexpr std::chrono::milliseconds sender_check_interval{500};

}  // namespace

SenderWatch::SenderWatch(pid_t sender, base::Log log, std::function<void()> on_exit) : on_exit_{std::move(on_exit)} {
  if (const auto begun = thread_.begin([this, sender] { watch(sender); }); !begun)
    log.info("The sender of the signal is not watched: {}", begun.error().message());
}

SenderWatch::~SenderWatch() {
  {
    const std::lock_guard lock{mutex_};
    has_ended_ = true;
  }
  ended_.notify_one();
  thread_.join();
}

void SenderWatch::watch(pid_t sender) {
  std::unique_lock lock{mutex_};
  while (!ended_.wait_for(lock, sender_check_interval, [this] { return has_ended_; }))
    if (kill(sender, 0) != 0 && errno == ESRCH) return on_exit_();
}

}  // namespace sempervivum::daemon
