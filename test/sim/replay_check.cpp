#include "sim/replay_check.hpp"

#include "base/format.hpp"
#include "sim/trace.hpp"

namespace sempervivum::sim {
namespace {

std::string to_text(const vrrp::ReplayedDecision &one) {
  return base::format("{:.6f} {} -> {}: {}", seconds(one.at), to_string(one.decision.from), to_string(one.decision.to),
                      to_string(one.decision));
}

}  // namespace

void ReplayCheck::on_input(const vrrp::Router &router, const vrrp::RouterInput &input, base::Instant at) {
  record_.add("node", cursor_, router, input, at, 0);
}

void ReplayCheck::on_decision(const vrrp::Explain &decision, base::Instant at) { decisions_.push_back({at, decision}); }

/// The recording has only the end of a long run.
std::string ReplayCheck::difference() const {
  const auto runs = record_.runs();
  if (runs.empty()) return {};
  const auto again = replay(runs.front());
  if (again.size() > decisions_.size()) return "makes more decisions in the replay";
  const auto skipped = decisions_.size() - again.size();
  const bool whole = !runs.front().before.started;
  if (whole && skipped > 0) return base::format("makes {} decisions fewer in the replay", skipped);
  for (std::size_t at = 0; at < again.size(); ++at) {
    const auto &first = decisions_[skipped + at];
    if (again[at].at != first.at || again[at].decision != first.decision)
      return base::format("decides otherwise in the replay: '{}', not '{}'", to_text(again[at]), to_text(first));
  }
  return {};
}

}  // namespace sempervivum::sim
