/// All deadlines of the process behind one Asio timer.
///
/// An `Alarm` is a member of whoever waits: arm it, cancel it; destroying it
/// unlinks it, so a callback never reaches a dead object. One wake-up serves
/// everything that is due, in order of deadline. Arming and cancelling cost
/// O(log n) and allocate nothing once the number of alarms has settled.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "event/deadline_queue.hpp"

namespace sempervivum::event {

class Timers;

/// What has to happen at a time, as a base of what there are thousands of. Must not outlive its Timers.
class Deadline {
 public:
  explicit Deadline(Timers &timers);
  Deadline(const Deadline &) = delete;
  Deadline &operator=(const Deadline &) = delete;

  /// Replaces an earlier deadline.
  void arm(base::Instant deadline);
  void cancel();
  bool is_armed() const;
  /// What it was armed for last, also when that has passed; only of one that ever was.
  base::Instant when() const;

 protected:
  virtual ~Deadline();

 private:
  friend class Timers;

  /// Called with the time of the wake-up, which is at or after the deadline; it is no longer armed then.
  virtual void pass(base::Instant now) = 0;

  Timers &timers_;
  DeadlineQueue::Key slot_;
};

/// A deadline as a member, with what to do then.
class Alarm final : public Deadline {
 public:
  using Callback = std::function<void(base::Instant now)>;

  Alarm(Timers &timers, Callback callback) : Deadline{timers}, callback_{std::move(callback)} {}

 private:
  /// A copy, because the callback may destroy its own alarm.
  void pass(base::Instant now) override { Callback{callback_}(now); }

  Callback callback_;
};

class Timers {
 public:
  /// Of more than `most_in_a_turn` that are due, the rest wait until the loop's other work has had a turn.
  explicit Timers(boost::asio::io_context &io, std::size_t most_in_a_turn = SIZE_MAX);
  Timers(const Timers &) = delete;
  Timers &operator=(const Timers &) = delete;

  /// Called after each wake-up, when all that was due has had its turn.
  void when_served(std::function<void()> callback) { served_ = std::move(callback); }

 private:
  friend class Deadline;

  DeadlineQueue::Key add(Deadline &deadline);
  void arm(DeadlineQueue::Key slot, base::Instant deadline);
  void schedule();
  void fire();

  /// Of the loop itself: an executor of any kind costs as much as the rest of a wake-up.
  using LoopTimer = boost::asio::basic_waitable_timer<base::Clock, boost::asio::wait_traits<base::Clock>,
                                                      boost::asio::io_context::executor_type>;

  LoopTimer timer_;
  std::size_t most_in_a_turn_;
  DeadlineQueue queue_;
  /// By slot.
  std::vector<Deadline *> deadlines_;
  std::vector<DeadlineQueue::Key> free_slots_;
  /// What timer_ is armed for; later deadlines need no system call.
  std::optional<base::Instant> armed_for_;
  std::function<void()> served_;
};

}  // namespace sempervivum::event
