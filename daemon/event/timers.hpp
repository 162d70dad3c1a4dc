/// Multiplexes all deadlines of the process onto one Asio timer.
///
/// An `Alarm` is a member of the object that waits. Destroying it cancels it, so a callback never reaches a destroyed
/// object. One wake-up runs everything that is due, in order of deadline. Arming and cancelling cost O(log n) and
/// allocate nothing once the number of alarms is stable.
///
/// Runs on the thread of the io_context.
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

/// A timer as a base class, for objects of which there are thousands. It must not outlive its Timers.
class Deadline {
 public:
  explicit Deadline(Timers &timers);
  Deadline(const Deadline &) = delete;
  Deadline &operator=(const Deadline &) = delete;

  /// Replaces any previous deadline.
  void arm(base::Instant deadline);
  void cancel();
  bool is_armed() const;
  /// Returns the last deadline, even if it has passed. Valid only after the first arm().
  base::Instant when() const;

 protected:
  virtual ~Deadline();

 private:
  friend class Timers;

  /// Called with the time of the wake-up, which is at or after the deadline. The timer is already disarmed.
  virtual void pass(base::Instant now) = 0;

  Timers &timers_;
  DeadlineQueue::Key slot_;
};

/// A timer with a callback, for use as a member.
class Alarm final : public Deadline {
 public:
  using Callback = std::function<void(base::Instant now)>;

  Alarm(Timers &timers, Callback callback) : Deadline{timers}, callback_{std::move(callback)} {}

 private:
  /// Calls a copy, because the callback may destroy its own alarm.
  void pass(base::Instant now) override { Callback{callback_}(now); }

  Callback callback_;
};

class Timers {
 public:
  /// One wake-up runs at most `max_per_turn` timers. The rest wait until the loop's other work has had a turn.
  explicit Timers(boost::asio::io_context &io, std::size_t max_per_turn = SIZE_MAX);
  Timers(const Timers &) = delete;
  Timers &operator=(const Timers &) = delete;

  /// Sets a callback that runs at the end of each wake-up, after the due timers.
  void after_wakeup(std::function<void()> callback) { after_wakeup_ = std::move(callback); }

 private:
  friend class Deadline;

  DeadlineQueue::Key add(Deadline &deadline);
  void arm(DeadlineQueue::Key slot, base::Instant deadline);
  void schedule();
  void fire();

  /// Uses the io_context's own executor type, because a type-erased executor costs as much as the rest of a wake-up.
  using LoopTimer = boost::asio::basic_waitable_timer<base::Clock, boost::asio::wait_traits<base::Clock>,
                                                      boost::asio::io_context::executor_type>;

  LoopTimer wakeup_timer_;
  std::size_t max_per_turn_;
  DeadlineQueue queue_;
  /// Indexed by slot.
  std::vector<Deadline *> deadlines_;
  std::vector<DeadlineQueue::Key> free_slots_;
  /// The time for which `wakeup_timer_` is armed. Later deadlines need no system call.
  std::optional<base::Instant> armed_for_;
  std::function<void()> after_wakeup_;
};

}  // namespace sempervivum::event
