#include "daemon/ctl/hosts/merged_events.hpp"

#include <algorithm>
#include <optional>

#include "base/format.hpp"
#include "daemon/ctl/common/tables.hpp"

namespace sempervivum::ctl {

std::vector<NodeEvent> merge_events(std::span<const NodeHistory> histories) {
  std::vector<NodeEvent> merged;
  std::vector<std::size_t> taken(histories.size());
  const auto next_of = [&](std::size_t node) -> const auto & { return histories[node].events[taken[node]]; };
  for (;;) {
    std::optional<std::size_t> first;
    for (std::size_t node = 0; node < histories.size(); ++node)
      if (taken[node] < histories[node].events.size() && (!first || next_of(node).at < next_of(*first).at))
        first = node;
    if (!first) return merged;
    merged.push_back({histories[*first].node, &next_of(*first)});
    ++taken[*first];
  }
}

std::string clock_warning(std::span<const NodeHistory> histories) {
  // A planned failover takes about this long.
  constexpr double max_difference = 0.5;
  if (histories.empty()) return {};
  const auto [behind, ahead] = std::ranges::minmax_element(histories, {}, &NodeHistory::clock_offset);
  const auto difference = ahead->clock_offset - behind->clock_offset;
  if (difference <= std::max(max_difference, behind->uncertainty)) return {};
  return base::format("the clock of {} is {} ahead of that of {}, so the order of their events may be wrong",
                      ahead->node, duration_text(difference), behind->node);
}

}  // namespace sempervivum::ctl
