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

constexpr std::chrono::seconds starting_patience{1};

struct StartOrder {
  base::Command command;
  std::chrono::seconds life;
  bool want_pidfd;
};

}  // namespace

/// What both threads work on.
struct ScriptStarter::Channel {
  /// None: there will be no more.
  event::MessageQueue<std::optional<StartOrder>> orders;
  event::MessageQueue<base::SystemResult<base::Spawned>> results;
  std::unique_ptr<base::Environment> environment = script_environment();
  base::UniqueFd null{open("/dev/null", O_RDWR | O_CLOEXEC)};
  base::Spawner spawner;

  /// False when there will be no more.
  bool carry_out(const std::optional<StartOrder> &order) {
    if (!order) return false;
    results.put(spawner.spawn({&order->command, environment.get(), null.borrow(), order->life, order->want_pidfd}));
    return true;
  }

  void work() {
    for (bool open = true; open;) {
      orders.wait();
      for (const auto &order : orders.take()) open = carry_out(order);
    }
  }
};

ScriptStarter::ScriptStarter(boost::asio::io_context &io)
    : channel_{std::make_shared<Channel>()},
      results_{io, fcntl(channel_->results.descriptor().number(), F_DUPFD_CLOEXEC, 0)} {}

ScriptStarter::~ScriptStarter() {
  channel_->orders.put(std::nullopt);
  thread_.ended_within(starting_patience);
  tell();
}

void ScriptStarter::start(const base::Command &command, std::chrono::seconds life, bool want_pidfd, Started started) {
  if (asked_.empty()) listen();
  asked_.push_back(std::move(started));
  const StartOrder order{command, life, want_pidfd};
  // Without a thread the loop waits for the exec, which is better than a check that always fails.
  if (begin_work())
    channel_->orders.put(order);
  else
    channel_->carry_out(order);
}

base::SystemResult<void> ScriptStarter::begin_work() {
  if (thread_.begun()) return {};
  return thread_.begin([channel = channel_] { channel->work(); }, "scripts");
}

void ScriptStarter::listen() {
  lifeline_.when_readable(results_, [this] { tell(); });
}

// The loop has work as long as a program is being started. Who is called may ask for more.
void ScriptStarter::tell() {
  auto results = channel_->results.take();
  const auto end = asked_.begin() + static_cast<std::ptrdiff_t>(results.size());
  const std::vector<Started> told{std::make_move_iterator(asked_.begin()), std::make_move_iterator(end)};
  asked_.erase(asked_.begin(), end);
  if (!asked_.empty()) listen();
  for (std::size_t at = 0; at < told.size(); ++at) told[at](std::move(results[at]));
}

}  // namespace sempervivum::daemon
