#include "vrrp/track/source_watch.hpp"

#include "base/format.hpp"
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

// The address is looked up anew, because local routes change without a notification.
void SourceWatch::add_problems(const InstancePlan &plan, base::Problems &problems) const {
  if (!plan.needs_source() || plan.track_source || !presence_.has_been_present()) return;
  if (locate(plan) != SourceLocation::nowhere) return;
  problems.warn(base::ProblemKind::source_missing,
                base::format("this host has lost {}, the source address of its adverts, so it may miss its peers' "
                             "adverts and become a second master; track_src_ip would make that a fault",
                             plan.source->to_string()));
}

SourceLocation SourceWatch::locate(const InstancePlan &plan) const {
  if (has_configured_source(plan, link_cache_)) return SourceLocation::interface;
  const auto is_local = routes_.is_local(*plan.source, vrf_of(plan, link_cache_));
  if (!is_local) return SourceLocation::unknown;
  return *is_local ? SourceLocation::local_route : SourceLocation::nowhere;
}

}  // namespace sempervivum::vrrp
