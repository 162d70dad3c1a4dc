#include "vrrp/adverts/heard_routers.hpp"

#include <algorithm>
#include <iterator>

namespace sempervivum::vrrp {

void HeardRouters::record(const base::IpAddress &sender, base::Priority priority, base::Instant at, bool other_vips,
                          std::optional<ChecksumScope> checksum) {
  auto &router = find_or_add(sender, at);
  router.priority = priority;
  router.rejected.reset();
  router.other_vips = other_vips;
  router.checksum = priority == base::resign_priority ? std::nullopt : checksum;
}

bool HeardRouters::record_rejected(const base::IpAddress &sender, const Rejection &rejection, base::Instant at) {
  // A sender that is silent for longer has stopped advertising.
  constexpr int max_silent_intervals = 4;
  const auto known = std::ranges::find(heard_, sender, &HeardRouter::address);
  const auto silence = known == heard_.end() ? base::Duration::max() : at - known->at;
  const bool is_replay =
      rejection.reason == RejectReason::auth_ext_replay || rejection.reason == RejectReason::auth_sequence;
  if (is_replay && silence < rejection.interval && !known->rejected) return false;
  auto &router = find_or_add(sender, at);
  const auto before = std::exchange(router.rejected, rejection);
  router.other_vips = rejection.reason == RejectReason::address_list;
  return rejection.sender == Rejection::Sender::master && before && before->sender == rejection.sender &&
         silence < max_silent_intervals * rejection.interval;
}

HeardRouter &HeardRouters::find_or_add(const base::IpAddress &sender, base::Instant at) {
  auto found = std::ranges::find(heard_, sender, &HeardRouter::address);
  if (found == heard_.end() && heard_.size() < max_routers) {
    heard_.push_back({.address = sender});
    found = std::prev(heard_.end());
  } else if (found == heard_.end()) {
    found = std::ranges::min_element(heard_, {}, &HeardRouter::at);
    *found = {.address = sender};
  }
  found->at = at;
  return *found;
}

}  // namespace sempervivum::vrrp
