#include "vrrp/protocol/port_watch.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace sempervivum::vrrp {

std::vector<ListeningPort> PortWatch::update(std::vector<ListeningPort> open, base::Instant now) {
  std::ranges::sort(open);
  open.erase(std::unique(open.begin(), open.end()), open.end());
  note_changes(open, now);
  open_ = std::move(open);
  std::vector<ListeningPort> due;
  for (const auto &[port, end] : closed_)
    if (end <= now) due.push_back(port);
  for (const auto &port : due) closed_.erase(port);
  return due;
}

// A port that is back within its grace time still counts.
void PortWatch::note_changes(const std::vector<ListeningPort> &open, base::Instant now) {
  std::vector<ListeningPort> opened;
  std::ranges::set_difference(open, open_, std::back_inserter(opened));
  for (const auto &port : opened)
    if (closed_.erase(port) == 0) young_.emplace(port, now + time_to_count);
  std::vector<ListeningPort> gone;
  std::ranges::set_difference(open_, open, std::back_inserter(gone));
  for (const auto &port : gone) {
    const auto young = young_.extract(port);
    if (young.empty() || young.mapped() <= now) closed_.emplace(port, now + grace_);
  }
}

void PortWatch::count_all() { young_.clear(); }

bool PortWatch::is_open(const ListeningPort &port) const { return std::ranges::binary_search(open_, port); }

std::optional<base::Instant> PortWatch::deadline() const {
  std::optional<base::Instant> first;
  for (const auto &[port, end] : closed_) first = std::min(first.value_or(end), end);
  return first;
}

}  // namespace sempervivum::vrrp
