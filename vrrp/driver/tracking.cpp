#include "vrrp/driver/tracking.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace sempervivum::vrrp {
namespace {

int contribution(const Track &track) {
  const bool counts = track.weight > 0 ? track.verdict == Verdict::good : track.verdict == Verdict::bad;
  if (!counts || track.is_void) return 0;
  return track.reverse ? -track.weight : track.weight;
}

bool is_sound(const Track &track) { return track.verdict == (track.reverse ? Verdict::bad : Verdict::good); }

int sum(const Facts &facts) {
  int total = facts.base_priority.value();
  if (facts.base_priority == base::owner_priority) return total;
  for (const auto &track : facts.tracks) total += contribution(track);
  return total;
}

WeightRange pending_weights(const Facts &facts) {
  WeightRange range;
  if (facts.base_priority == base::owner_priority) return range;
  for (const auto &track : facts.tracks) {
    if (has_result(track.verdict)) continue;
    const int weight = track.reverse ? -track.weight : track.weight;
    range.least += std::min(weight, 0);
    range.most += std::max(weight, 0);
  }
  return range;
}

/// The higher rank restricts the router more (input::DeferPreemption).
int rank(DoubtReason reason) {
  if (!is_lasting(reason)) return 2;
  return reason == DoubtReason::excused ? 1 : 0;
}

std::optional<Doubt> gravest_doubt(const Facts &facts) {
  std::optional<Doubt> gravest;
  if (facts.base_priority == base::owner_priority) return gravest;
  for (const auto &track : facts.tracks) {
    if (!track.doubt && has_result(track.verdict)) continue;
    const auto reason = track.doubt.value_or(DoubtReason::no_result);
    if (!gravest || rank(reason) > rank(gravest->reason)) gravest = Doubt{reason, std::string{track.subject}};
  }
  return gravest;
}

base::Priority clamp(int total) { return base::Priority{static_cast<std::uint8_t>(std::clamp(total, 1, 254))}; }

void add_interface_faults(const InterfaceFacts &facts, FaultSet &faults) {
  const std::string name{facts.name};
  if (!facts.exists) {
    faults.push_back({FaultReason::interface_missing, name});
    return;
  }
  if (facts.tracked && !facts.up) faults.push_back({FaultReason::interface_down, name});
  if (!facts.has_source_address) faults.push_back({FaultReason::no_source_address, name});
}

/// Returns the fault that a tracker with weight 0 causes.
FaultReason fault_reason(TrackKind kind) {
  switch (kind) {
    case TrackKind::interface: return FaultReason::tracked_interface_down;
    case TrackKind::file: return FaultReason::tracked_file;
    case TrackKind::process: return FaultReason::tracked_process;
    case TrackKind::bfd: return FaultReason::tracked_bfd_down;
    case TrackKind::script: break;
  }
  return FaultReason::tracked_script_failed;
}

FaultSet collect(const Facts &facts) {
  FaultSet faults{facts.others.begin(), facts.others.end()};
  add_interface_faults(facts.interface, faults);
  for (const auto &track : facts.tracks)
    if (is_fault(track)) faults.push_back({fault_reason(track.kind), std::string{track.subject}});
  std::ranges::sort(faults);
  const auto repeated = std::ranges::unique(faults);
  faults.erase(repeated.begin(), repeated.end());
  return faults;
}

}  // namespace

ScriptTracker::ScriptTracker(unsigned rise, unsigned fall, bool init_fail)
    : rise_{rise}, fall_{fall}, result_{rise - 1}, verdict_{init_fail ? Verdict::assumed_bad : Verdict::unknown} {}

bool ScriptTracker::report(bool success) {
  if (success)
    result_ = result_ + 1 >= rise_ ? maximum() : result_ + 1;
  else
    result_ = result_ > rise_ ? result_ - 1 : 0;
  const auto verdict = result_ >= rise_ ? Verdict::good : Verdict::bad;
  return std::exchange(verdict_, verdict) != verdict;
}

Verdict ScriptTracker::settled_verdict() const {
  return result_ == (verdict_ == Verdict::good ? maximum() : 0) ? verdict_ : Verdict::unknown;
}

void ScriptTracker::set_limits(unsigned rise, unsigned fall) {
  if (rise == rise_ && fall == fall_) return;
  rise_ = rise;
  fall_ = fall;
  restore(verdict_);
}

void ScriptTracker::restore(Verdict verdict) {
  verdict_ = verdict;
  switch (verdict_) {
    case Verdict::good: result_ = maximum(); break;
    case Verdict::bad: result_ = 0; break;
    default: result_ = rise_ - 1;
  }
}

bool is_fault(const Track &track) {
  if (track.weight != 0) return false;
  if (track.reverse) return track.verdict == Verdict::good;
  return track.verdict == Verdict::bad || track.verdict == Verdict::assumed_bad;
}

bool is_pending(const Track &track) { return track.weight == 0 && track.verdict == Verdict::unknown; }

Health evaluate(const Facts &facts) {
  const int total = sum(facts);
  return {.priority = facts.base_priority == base::owner_priority ? base::owner_priority : clamp(total),
          .unclamped = total,
          .faults = collect(facts),
          .ready = std::ranges::none_of(facts.tracks, is_pending),
          .sound = (facts.interface.up || !facts.interface.tracked) && std::ranges::all_of(facts.tracks, is_sound),
          .has_link = facts.interface.up,
          .pending = pending_weights(facts),
          .doubt = gravest_doubt(facts)};
}

void PendingWeights::keep_priority(int unclamped) {
  kept_priority_ = unclamped;
  range_ = {};
}

Health PendingWeights::apply(Health health) {
  const auto range = health.pending;
  if (range == WeightRange{}) kept_priority_.reset();
  if (!kept_priority_) return health;
  if (std::exchange(range_, range) != range)
    weight_ = std::clamp(*kept_priority_ - health.unclamped, range_.least, range_.most);
  health.unclamped += weight_;
  health.priority = clamp(health.unclamped);
  kept_priority_ = health.unclamped;
  return health;
}

}  // namespace sempervivum::vrrp
