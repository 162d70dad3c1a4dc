/// All deadlines of the process behind one Asio timer.
///
/// An `Alarm` is a member of whoever waits: arm it, cancel it; destroying it
/// unlinks it, so a callback never reaches a dead object. One wake-up serves
/// everything that is due, in order of deadline. Arming and cancelling cost
/// O(log n) and allocate nothing once the number of alarms has settled.
///
/// A processor that sleeps deeply needs some 0.1 ms to wake up and as long again to
/// find its caches. Nobody sees that of an advert, but at a take-over clients wait
/// for it: the loop awakes a moment before an urgent deadline, naps once more, which
/// costs little now, and for the last instant goes round, still reading what comes
/// in, until it is due. It does not go round for longer: the scheduler would let
/// others run first just when there is something to send.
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

enum class Urgency : std::uint8_t { usual, urgent };

/// The first moment from `deadline` on, less than half a millisecond later, at which the
/// kernel does not tick: that is at whole milliseconds of the clock (every one, fourth or
/// tenth), and its work then delays others by up to 0.3 ms. For what is to be regular.
base::Instant between_ticks(base::Instant deadline);

/// What has to happen at a time, as a base of what there are thousands of. Must not outlive its Timers.
class Deadline {
 public:
  explicit Deadline(Timers &timers, Urgency urgency = Urgency::usual);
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
  Urgency urgency_;
  DeadlineQueue::Key slot_;
};

/// A deadline as a member, with what to do then.
class Alarm final : public Deadline {
 public:
  using Callback = std::function<void(base::Instant now)>;

  Alarm(Timers &timers, Callback callback, Urgency urgency = Urgency::usual)
      : Deadline{timers, urgency}, callback_{std::move(callback)} {}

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
  DeadlineQueue &queue(Urgency urgency) { return urgency == Urgency::urgent ? urgent_ : usual_; }
  void arm(DeadlineQueue::Key slot, base::Instant deadline, Urgency urgency);
  void schedule();
  void sleep_until(base::Instant wake_up);
  void fire();
  std::optional<base::Instant> next_wake_up();
  std::optional<DeadlineQueue::Key> pop_due(base::Instant now);

  /// Of the loop itself: an executor of any kind costs as much as the rest of a wake-up.
  using LoopTimer = boost::asio::basic_waitable_timer<base::Clock, boost::asio::wait_traits<base::Clock>,
                                                      boost::asio::io_context::executor_type>;

  LoopTimer timer_;
  std::size_t most_in_a_turn_;
  DeadlineQueue usual_;
  DeadlineQueue urgent_;
  /// By slot.
  std::vector<Deadline *> deadlines_;
  std::vector<DeadlineQueue::Key> free_slots_;
  /// What timer_ is armed for; later deadlines need no system call.
  std::optional<base::Instant> armed_for_;
  std::function<void()> served_;
};

}  // namespace sempervivum::event
