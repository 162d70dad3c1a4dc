#include "event/deadline_queue.hpp"

namespace sempervivum::event {
namespace {

std::size_t parent(std::size_t index) { return (index - 1) / 2; }

}  // namespace

void DeadlineQueue::arm(Key key, base::Instant deadline) {
  if (key >= slots_.size()) slots_.resize(key + std::size_t{1});
  auto &slot = slots_[key];
  slot.deadline = deadline;
  if (slot.index == not_queued) {
    heap_.push_back({});
    put(heap_.size() - 1, {deadline, key});
  } else if (heap_[slot.index].deadline <= deadline) {
    return;
  }
  heap_[slot.index].deadline = deadline;
  sift_up(slot.index);
}

void DeadlineQueue::cancel(Key key) {
  if (!is_armed(key)) return;
  const auto index = slots_[key].index;
  const auto last = heap_.back();
  heap_.pop_back();
  slots_[key].index = not_queued;
  if (index == heap_.size()) return;
  put(index, last);
  restore_heap(index);
}

void DeadlineQueue::update_top() {
  while (!heap_.empty() && heap_.front().deadline != slots_[heap_.front().key].deadline) {
    heap_.front().deadline = slots_[heap_.front().key].deadline;
    sift_down(0);
  }
}

std::optional<base::Instant> DeadlineQueue::next() {
  update_top();
  if (heap_.empty()) return std::nullopt;
  return heap_.front().deadline;
}

std::optional<DeadlineQueue::Key> DeadlineQueue::pop_due(base::Instant now) {
  if (heap_.empty() || heap_.front().deadline > now) return std::nullopt;
  update_top();
  if (heap_.front().deadline > now) return std::nullopt;
  const auto key = heap_.front().key;
  cancel(key);
  return key;
}

void DeadlineQueue::put(std::size_t index, const Entry &entry) {
  heap_[index] = entry;
  slots_[entry.key].index = static_cast<std::uint32_t>(index);
}

void DeadlineQueue::sift_up(std::size_t index) {
  const auto entry = heap_[index];
  for (; index > 0 && entry < heap_[parent(index)]; index = parent(index)) put(index, heap_[parent(index)]);
  put(index, entry);
}

void DeadlineQueue::sift_down(std::size_t index) {
  const auto entry = heap_[index];
  for (auto child = lesser_child(index); child < heap_.size() && heap_[child] < entry; child = lesser_child(index)) {
    put(index, heap_[child]);
    index = child;
  }
  put(index, entry);
}

void DeadlineQueue::restore_heap(std::size_t index) {
  if (index > 0 && heap_[index] < heap_[parent(index)])
    sift_up(index);
  else
    sift_down(index);
}

std::size_t DeadlineQueue::lesser_child(std::size_t index) const {
  const auto left = 2 * index + 1;
  const auto right = left + 1;
  return right < heap_.size() && heap_[right] < heap_[left] ? right : left;
}

}  // namespace sempervivum::event
