#include "vrrp/driver/port_watch.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace sempervivum::vrrp {

std::vector<ListeningPort> PortWatch::update(std::vector<ListeningPort> open, base::Instant now) {
  std::ranges::sort(open);
  open.erase(std::unique(open.begin(), open.end()), open.end());
  record_changes(open, now);
  open_ = std::move(open);
  std::erase_if(restarting_, [&](const auto &entry) { return entry.second <= now || is_open(entry.first); });
  std::vector<ListeningPort> due;
  for (const auto &[port, end] : closed_)
    if (end <= now) due.push_back(port);
  for (const auto &port : due) closed_.erase(port);
  return due;
}

// A port that is back within its grace time still counts.
void PortWatch::record_changes(const std::vector<ListeningPort> &open, base::Instant now) {
  std::vector<ListeningPort> opened;
  std::ranges::set_difference(open, open_, std::back_inserter(opened));
  for (const auto &port : opened)
    if (closed_.erase(port) == 0) young_.emplace(port, now + time_to_count);
  std::vector<ListeningPort> gone;
  std::ranges::set_difference(open_, open, std::back_inserter(gone));
  for (const auto &port : gone) {
    const auto young = young_.extract(port);
    if (!young.empty() && young.mapped() > now) continue;
    closed_.emplace(port, now + grace_);
    restarting_[port] = now + restart_time;
  }
}

void PortWatch::count_all() { young_.clear(); }

bool PortWatch::is_open(const ListeningPort &port) const { return std::ranges::binary_search(open_, port); }

std::optional<base::Instant> PortWatch::restart_end(base::Instant now) const {
  auto last = now;
  for (const auto &[port, end] : restarting_) last = std::max(last, end);
  return last > now ? std::optional{last} : std::nullopt;
}

std::optional<base::Instant> PortWatch::deadline() const {
  std::optional<base::Instant> first;
  for (const auto &[port, end] : closed_) first = std::min(first.value_or(end), end);
  return first;
}

}  // namespace sempervivum::vrrp
