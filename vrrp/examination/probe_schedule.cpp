#include "vrrp/examination/probe_schedule.hpp"

#include <algorithm>
#include <utility>

namespace sempervivum::vrrp {
namespace {

constexpr base::Duration min_probe_spacing = std::chrono::milliseconds{250};
/// The number of probes that one examination has time for, if no interval is configured.
constexpr int max_planned_probes = 32;
constexpr base::Duration answer_timeout = std::chrono::milliseconds{500};
constexpr base::Duration min_probe_round = std::chrono::seconds{1};

}  // namespace

ProbeSchedule::ProbeSchedule(std::vector<AddressProbe> probes, const ProbeRate &rate, base::Instant begin,
                             base::Duration min_duration)
    : probes_{std::move(probes)},
      spacing_{std::max(rate.interval, min_probe_spacing)},
      round_began_{begin},
      due_{begin} {
  const auto gaps_in_time = static_cast<std::size_t>(min_probe_spacing * (max_planned_probes - 1) / spacing_);
  const auto planned =
      std::min(probes_.size(), std::max(gaps_in_time + 1, rate.waits_for_turns ? max_probed_addresses : 0));
  auto sending = spacing_ * (static_cast<int>(planned) - 1);
  // The first probe may have to wait for two intervals (announce/pacer.hpp), and the others for a part of one.
  if (rate.waits_for_turns)
    sending += 2 * rate.interval + spacing_;
  else
    assured_ = planned;
  end_ = begin + std::max(min_duration, sending + answer_timeout);
}

std::optional<base::Instant> ProbeSchedule::due(base::Instant now) const {
  if (position_ == probe_rounds * probes_.size()) return std::nullopt;
  if (std::max(due_, now) + answer_timeout > end_ && position_ >= assured_) return std::nullopt;
  return due_;
}

void ProbeSchedule::advance(base::Instant now) {
  if (position_ < assured_) end_ = std::max(end_, now + answer_timeout);
  due_ = now + spacing_;
  if (++position_ % probes_.size() == 0) due_ = round_began_ = std::max(due_, round_began_ + min_probe_round);
}

}  // namespace sempervivum::vrrp
