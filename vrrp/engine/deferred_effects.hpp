/// Queues the slow effects of decisions: VIP changes, announcements, log lines and notifications.
///
/// Adverts and timers are handled at once. All other effects wait here until the current turn of the event loop has
/// made its decisions and sent its adverts. They then run for a few milliseconds per turn: first VIP changes and
/// announcements, which clients wait for, then log lines and notifications, each in FIFO order across all instances. So
/// when a thousand routers take over together, all advertise before the first VIP is set, and no VIP waits for a log
/// line.
///
/// Thread: the protocol thread only. The queues keep their capacity, so an effect normally allocates nothing.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/strong.hpp"
#include "event/once_per_turn.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::vrrp {

class DeferredEffects {
 public:
  /// Queues effects and executes them when they are due. It must call forget() before it is destroyed.
  class Executor {
   public:
    Executor() = default;
    Executor(const Executor &) = delete;
    Executor &operator=(const Executor &) = delete;
    virtual ~Executor() = default;

    /// `priority` is the instance's priority at the time when the effect was queued.
    virtual void execute(const Effect &effect, base::Priority priority) = 0;
  };

  /// `before` is called before the first deferred effect of each turn: adverts leave first.
  DeferredEffects(boost::asio::io_context &io, std::function<void()> before);
  DeferredEffects(const DeferredEffects &) = delete;
  DeferredEffects &operator=(const DeferredEffects &) = delete;

  void enqueue(Executor &executor, const Effect &effect, base::Priority priority);

  /// Runs queued effects until the time budget of a turn is used up; the rest runs in later turns.
  void run();
  /// Runs all queued effects now.
  void finish();
  /// Cancels the queued effects of `executor`.
  void forget(const Executor &executor);
  /// Calls `done` when the queues are empty, or at once if they already are.
  void then(std::function<void()> done);
  bool idle() const { return for_clients_.idle() && afterwards_.idle(); }

 private:
  struct Deferred {
    Executor *executor;
    Effect effect;
    base::Priority priority;
  };
  /// A FIFO queue.
  struct Queue {
    std::vector<Deferred> waiting;
    /// The index of the next effect to run.
    std::size_t next = 0;

    bool idle() const { return next == waiting.size(); }
    void clear();
  };
  static constexpr base::Duration budget = std::chrono::milliseconds{2};

  void run_until(base::Instant end);

  std::function<void()> before_;
  Queue for_clients_;
  Queue afterwards_;
  bool running_ = false;
  std::function<void()> done_;
  event::OncePerTurn run_later_;
};

}  // namespace sempervivum::vrrp
