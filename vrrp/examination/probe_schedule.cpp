#include "vrrp/examination/probe_schedule.hpp"

#include <algorithm>
#include <utility>

namespace sempervivum::vrrp {
namespace {

constexpr base::Duration probe_spacing = std::chrono::milliseconds{5};
constexpr base::Duration answer_timeout = std::chrono::milliseconds{500};
constexpr base::Duration min_probe_round = std::chrono::seconds{1};

}  // namespace

ProbeSchedule::ProbeSchedule(std::vector<AddressProbe> probes, base::Duration interval, base::Instant begin,
                             base::Duration min_duration)
    : probes_{std::move(probes)}, is_paced_{interval.count() > 0}, begin_{begin} {
  const auto unpaced = probe_spacing * static_cast<int>(probes_.size());
  // The first probe may have to wait for two intervals (announce/pacer.hpp).
  const auto paced = interval * static_cast<int>(std::min(probes_.size(), max_probed_addresses) + 2);
  end_ = begin + std::max(min_duration, unpaced + paced + answer_timeout);
  round_ = std::max(unpaced, min_probe_round);
}

std::optional<base::Instant> ProbeSchedule::due(base::Instant now) const {
  if (position_ == probe_rounds * probes_.size()) return std::nullopt;
  const auto time = begin_ + round_ * static_cast<int>(position_ / probes_.size()) +
                    probe_spacing * static_cast<int>(position_ % probes_.size());
  if (std::max(time, now) + answer_timeout > end_ && !may_postpone_end()) return std::nullopt;
  return time;
}

void ProbeSchedule::advance(base::Instant now) {
  if (may_postpone_end()) end_ = std::max(end_, now + answer_timeout);
  ++position_;
}

}  // namespace sempervivum::vrrp
