#include "daemon/scripts/script_starter.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstddef>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include "base/fd.hpp"
#include "daemon/scripts/script_runner.hpp"
#include "event/message_queue.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds starter_close_timeout{1};

struct SpawnJob {
  base::Command command;
  std::chrono::seconds time_limit;
  bool want_pidfd;
};

}  // namespace

/// State shared by both threads.
struct ScriptStarter::Channel {
  /// An empty job stops the thread.
  event::MessageQueue<std::optional<SpawnJob>> jobs;
  event::MessageQueue<base::SystemResult<base::Spawned>> results;
  std::unique_ptr<base::Environment> environment = script_environment();
  base::UniqueFd null{open("/dev/null", O_RDWR | O_CLOEXEC)};
  base::Spawner spawner;

  /// Returns false for the empty job.
  bool execute(const std::optional<SpawnJob> &job) {
    if (!job) return false;
    results.put(spawner.spawn({&job->command, environment.get(), null.borrow(), job->time_limit, job->want_pidfd}));
    return true;
  }

  void work() {
    for (bool open = true; open;) {
      jobs.wait();
      for (const auto &job : jobs.take()) open = execute(job);
    }
  }
};

ScriptStarter::ScriptStarter(boost::asio::io_context &io)
    : channel_{std::make_shared<Channel>()}, results_{io, channel_->results.descriptor()} {}

ScriptStarter::~ScriptStarter() {
  channel_->jobs.put(std::nullopt);
  thread_.join_within(starter_close_timeout);
  dispatch_results();
}

void ScriptStarter::start(const base::Command &command, std::chrono::seconds time_limit, bool want_pidfd,
                          Started started) {
  if (pending_.empty()) listen();
  pending_.push_back(std::move(started));
  const SpawnJob job{command, time_limit, want_pidfd};
  // If no thread can be started, the event loop waits for the exec. That is better than a check that always fails.
  if (start_thread())
    channel_->jobs.put(job);
  else
    channel_->execute(job);
}

base::SystemResult<void> ScriptStarter::start_thread() {
  if (thread_.begun()) return {};
  return thread_.begin([channel = channel_] { channel->work(); }, "scripts");
}

void ScriptStarter::listen() {
  results_.when_readable([this] { dispatch_results(); });
}

// The wait is renewed only while a start is pending, so an idle event loop can return. A callback may call start().
void ScriptStarter::dispatch_results() {
  auto results = channel_->results.take();
  const auto end = pending_.begin() + static_cast<std::ptrdiff_t>(results.size());
  const std::vector<Started> callbacks{std::make_move_iterator(pending_.begin()), std::make_move_iterator(end)};
  pending_.erase(pending_.begin(), end);
  if (!pending_.empty()) listen();
  for (std::size_t at = 0; at < callbacks.size(); ++at) callbacks[at](std::move(results[at]));
}

}  // namespace sempervivum::daemon
