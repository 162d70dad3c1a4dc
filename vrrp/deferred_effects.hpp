/// What follows a decision and takes time: addresses, announcements, log lines,
/// notifications.
///
/// A virtual router's word to its peers, its adverts and timers, is given at once.
/// Everything else its decisions ask for waits here until all that is due in the
/// loop's turn has been decided and the adverts have left; it is then done, a few
/// milliseconds a turn: first what clients wait for, addresses and announcements, then
/// log lines and notifications, each in the order in which it was asked for,
/// whoever asked. So of a thousand routers that become master together the last has said
/// so before the first one's address is set, nobody's advert waits for anybody's
/// addresses, and nobody's addresses for log lines.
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
#include "vrrp/protocol/effect.hpp"

namespace sempervivum::vrrp {

class DeferredEffects {
 public:
  /// Who asks, and does it when its turn comes. forget() comes before its end.
  class Executor {
   public:
    Executor() = default;
    Executor(const Executor &) = delete;
    Executor &operator=(const Executor &) = delete;
    virtual ~Executor() = default;

    /// `priority` is what it was when the deferred effect was given.
    virtual void execute(const Effect &effect, base::Priority priority) = 0;
  };

  /// `before` is called before the first deferred effect of each turn: adverts leave first.
  DeferredEffects(boost::asio::io_context &io, std::function<void()> before);
  DeferredEffects(const DeferredEffects &) = delete;
  DeferredEffects &operator=(const DeferredEffects &) = delete;

  void give(Executor &executor, const Effect &effect, base::Priority priority);

  /// Does what waits for as long as a turn may take; the rest in further turns.
  void run();
  /// Does all that waits now.
  void finish();
  /// What this one has given is not done any more.
  void forget(const Executor &executor);
  /// Calls `done` when nothing waits any more, at once if nothing does.
  void then(std::function<void()> done);

 private:
  struct Deferred {
    Executor *executor;
    Effect effect;
    base::Priority priority;
  };
  /// First come, first served.
  struct Queue {
    std::vector<Deferred> waiting;
    /// The first that is not yet done.
    std::size_t next = 0;

    bool idle() const { return next == waiting.size(); }
    void clear();
  };
  static constexpr base::Duration budget = std::chrono::milliseconds{2};

  bool idle() const { return for_clients_.idle() && afterwards_.idle(); }
  void run_until(base::Instant end);

  std::function<void()> before_;
  Queue for_clients_;
  Queue afterwards_;
  bool running_ = false;
  std::function<void()> done_;
  event::OncePerTurn run_later_;
};

}  // namespace sempervivum::vrrp
