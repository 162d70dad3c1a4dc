#include "daemon/fetch/suspects.hpp"

#include <algorithm>

namespace sempervivum::daemon {

Suspicion after_crash(const std::optional<Suspicion> &before, std::size_t in_flight) {
  if (before && before->group_size == 1) return {1, before->crashes_alone + 1};
  return {std::max<std::size_t>(in_flight / 2, 1), 0};
}

std::optional<SuspectQueue::Id> SuspectQueue::admit() {
  if (waiting_.empty()) return std::nullopt;
  const auto next = waiting_.front();
  const auto has_room = [this](const auto &suspect) { return running_.size() < suspect.second; };
  if (!has_room(next) || !std::ranges::all_of(running_, has_room)) return std::nullopt;
  waiting_.pop_front();
  running_.insert(next);
  return next.first;
}

}  // namespace sempervivum::daemon
