#include "vrrp/track/source_presence.hpp"

namespace sempervivum::vrrp {
namespace {

/// Returns the interval of the adverts that keep the backups from taking over.
base::Duration interval_in_force(const RouterState &router) {
  return router.state == State::backup ? router.master_interval : router.config.advert_interval;
}

}  // namespace

bool SourcePresence::observe(SourceLocation location, const InstancePlan &plan, const RouterState &router,
                             base::Instant now) {
  if (source_ != plan.source) *this = {};
  source_ = plan.source;
  if (location == SourceLocation::unknown)
    location = location_ == SourceLocation::local_route ? location_ : SourceLocation::nowhere;
  // The kernel reports the removal of an address before it removes the address's own local route.
  if (location_ == SourceLocation::interface && location == SourceLocation::local_route)
    location = SourceLocation::nowhere;
  location_ = location;
  has_been_present_ |= location != SourceLocation::nowhere;
  next_check_.reset();
  if (!plan.track_source) return has_been_present_;
  if (location == SourceLocation::local_route) next_check_ = now + interval_in_force(router) / 2;
  return location != SourceLocation::nowhere;
}

}  // namespace sempervivum::vrrp
