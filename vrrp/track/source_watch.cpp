#include "vrrp/track/source_watch.hpp"

#include "vrrp/track/interface_facts.hpp"

namespace sempervivum::vrrp {

bool SourceWatch::check(const InstancePlan &plan, const RouterState &router, base::Instant now) {
  const bool is_present = presence_.observe(locate(plan), plan, router, now);
  if (const auto next = presence_.next_check())
    alarm_.arm(*next);
  else
    alarm_.cancel();
  return is_present;
}

SourceLocation SourceWatch::locate(const InstancePlan &plan) {
  if (has_configured_source(plan, link_cache_)) return SourceLocation::interface;
  const auto is_local = routes_.is_local(*plan.source, vrf_of(plan, link_cache_));
  if (!is_local) return SourceLocation::unknown;
  return *is_local ? SourceLocation::local_route : SourceLocation::nowhere;
}

}  // namespace sempervivum::vrrp
