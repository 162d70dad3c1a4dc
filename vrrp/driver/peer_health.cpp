#include "vrrp/driver/peer_health.hpp"

#include <algorithm>
#include <cstdlib>
#include <numeric>

namespace sempervivum::vrrp {
namespace {

int total_of(std::span<const int> weights) {
  return std::accumulate(weights.begin(), weights.end(), 0, [](int sum, int weight) { return sum + std::abs(weight); });
}

bool is_drop_by_weight(base::Priority from, base::Priority to, std::span<const int> weights) {
  const auto explains = [&](int weight) { return std::max(from.value() - std::abs(weight), 1) == to.value(); };
  return to < from && (explains(total_of(weights)) || std::ranges::any_of(weights, explains));
}

}  // namespace

bool is_failure_drop(base::Priority from, base::Priority to, base::Priority own, std::span<const int> weights) {
  if (to >= from) return false;
  if (from.value() - to.value() > std::abs(own.value() - from.value())) return true;
  return std::ranges::any_of(
      weights, [&](int weight) { return weight < 0 && to.value() <= std::max(from.value() + weight, 1); });
}

void PeerHealth::record(const HeardAdvert &advert, std::span<const int> weights) {
  if (weights.empty()) return;
  const auto known = std::ranges::find(peaks_, advert.sender, &Peak::sender);
  if (known == peaks_.end()) {
    if (peaks_.size() == max_peers) peaks_.erase(peaks_.begin());
    return peaks_.push_back({advert.sender, advert.priority});
  }
  const bool spans_all_weights = std::abs(advert.priority.value() - known->priority.value()) == total_of(weights);
  if (advert.priority == known->priority || is_drop_by_weight(known->priority, advert.priority, weights)) {
    known->is_healthy = known->is_healthy || spans_all_weights;
    return;
  }
  // A drop that no weight explains is taken for a new configuration.
  *known = {advert.sender, advert.priority, spans_all_weights};
}

bool PeerHealth::is_known_healthy(const HeardAdvert &advert) const {
  const auto known = std::ranges::find(peaks_, advert.sender, &Peak::sender);
  return known != peaks_.end() && known->is_healthy && known->priority == advert.priority;
}

bool PeerHealth::seems_to_fail(const HeardAdvert &advert, base::Priority own, std::span<const int> weights) const {
  if (weights.empty()) return false;
  const auto known = std::ranges::find(peaks_, advert.sender, &Peak::sender);
  if (known != peaks_.end() && is_failure_drop(known->priority, advert.priority, own, weights)) return true;
  if (is_known_healthy(advert)) return false;
  const int total = total_of(weights);
  const int theirs = advert.priority.value();
  const int lowest = own.value() - total;
  // Priorities do not fall below 1.
  if (lowest <= 1) return theirs == 1;
  return theirs < lowest && theirs + total > lowest;
}

}  // namespace sempervivum::vrrp
