#include "event/timers.hpp"

#include <utility>

namespace sempervivum::event {

Deadline::Deadline(Timers &timers) : timers_{timers}, slot_{timers.add(*this)} {}

Deadline::~Deadline() {
  cancel();
  timers_.free_slots_.push_back(slot_);
}

void Deadline::arm(base::Instant deadline) { timers_.arm(slot_, deadline); }

void Deadline::cancel() { timers_.queue_.cancel(slot_); }

bool Deadline::is_armed() const { return timers_.queue_.is_armed(slot_); }

base::Instant Deadline::when() const { return timers_.queue_.deadline(slot_); }

Timers::Timers(boost::asio::io_context &io, std::size_t max_per_turn)
    : wakeup_timer_{io}, max_per_turn_{max_per_turn} {}

DeadlineQueue::Key Timers::add(Deadline &deadline) {
  if (free_slots_.empty()) {
    deadlines_.push_back(&deadline);
    return static_cast<DeadlineQueue::Key>(deadlines_.size() - 1);
  }
  const auto slot = free_slots_.back();
  free_slots_.pop_back();
  deadlines_[slot] = &deadline;
  return slot;
}

void Timers::arm(DeadlineQueue::Key slot, base::Instant deadline) {
  queue_.arm(slot, deadline);
  if (!armed_for_ || deadline < *armed_for_) schedule();
}

// Only a deadline earlier than the armed one costs a system call. A postponed deadline is picked up at the next
// wake-up, which finds nothing due and sleeps again.
void Timers::schedule() {
  const auto next = queue_.next();
  if (!next || (armed_for_ && *next >= *armed_for_)) return;
  armed_for_ = next;
  wakeup_timer_.expires_at(*next);
  wakeup_timer_.async_wait([this](const boost::system::error_code &error) {
    if (!error) fire();
  });
}

// Deadlines that the callbacks arm are scheduled once, at the end.
void Timers::fire() {
  armed_for_ = base::Instant::min();
  const auto now = base::Clock::now();
  for (std::size_t served = 0; served < max_per_turn_; ++served) {
    const auto slot = queue_.pop_due(now);
    if (!slot) break;
    deadlines_[*slot]->pass(now);
  }
  armed_for_.reset();
  schedule();
  if (after_wakeup_) after_wakeup_();
}

}  // namespace sempervivum::event
