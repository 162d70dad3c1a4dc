#include "vrrp/track/source_presence.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace sempervivum::vrrp {
namespace {

/// Returns the interval of the adverts that keep the backups from taking over.
base::Duration interval_in_force(const RouterState &router) {
  return router.state == State::backup ? router.master_interval : router.config.advert_interval;
}

/// The last advert may be one interval older than the loss. A tenth of an interval is left to remove the VIPs.
base::Instant end_of_grace(const RouterState &router, base::Instant lost_at) {
  const auto interval = interval_in_force(router);
  const auto earliest_takeover = lost_at + interval * router.config.down_timer_adverts - interval;
  const auto own_takeover = router.deadlines[static_cast<std::size_t>(Timer::master_down)];
  return std::min(earliest_takeover, own_takeover) - interval / 10;
}

}  // namespace

bool SourcePresence::observe(SourceLocation location, const InstancePlan &plan, const RouterState &router,
                             base::Instant now) {
  if (source_ != plan.source) *this = {};
  source_ = plan.source;
  if (location == SourceLocation::unknown)
    location = location_ == SourceLocation::local_route ? location_ : SourceLocation::nowhere;
  // The kernel reports the removal of an address before it removes the address's own local route.
  if (plan.track_source && location_ == SourceLocation::interface && location == SourceLocation::local_route)
    location = SourceLocation::nowhere;
  const auto before = std::exchange(location_, location);
  next_check_.reset();
  if (location == SourceLocation::interface) return true;

  const auto next_poll = now + interval_in_force(router) / 2;
  if (location == SourceLocation::local_route) {
    routed_at_ = now;
    next_check_ = next_poll;
    return true;
  }
  if (before != SourceLocation::nowhere)
    grace_ends_ = end_of_grace(router, before == SourceLocation::local_route ? routed_at_ : now);
  const bool takes_part = router.state == State::master || router.state == State::backup;
  if (plan.track_source || !takes_part || now >= grace_ends_) return false;
  next_check_ = std::min(next_poll, grace_ends_);
  return true;
}

}  // namespace sempervivum::vrrp
