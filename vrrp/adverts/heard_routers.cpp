#include "vrrp/adverts/heard_routers.hpp"

#include <algorithm>
#include <iterator>

namespace sempervivum::vrrp {

void HeardRouters::record(const base::IpAddress &sender, base::Priority priority, base::Instant at, bool other_vips) {
  auto &router = find_or_add(sender, at);
  router.priority = priority;
  router.rejected.reset();
  router.other_vips = other_vips;
}

void HeardRouters::record_rejected(const base::IpAddress &sender, RejectReason reason, base::Instant at) {
  auto &router = find_or_add(sender, at);
  router.rejected = reason;
  router.other_vips = reason == RejectReason::address_list;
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
