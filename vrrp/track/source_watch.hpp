/// Watches the configured source address of one instance. It finds where the address is, and lets SourcePresence
/// (source_presence.hpp) decide.
///
/// Thread: the protocol thread only.
#pragma once

#include <utility>

#include "base/problem.hpp"
#include "event/timers.hpp"
#include "netlink/link_cache.hpp"
#include "netlink/local_routes.hpp"
#include "vrrp/track/source_presence.hpp"

namespace sempervivum::vrrp {

class SourceWatch {
 public:
  /// `on_due` is called when check() has to be called again. The other arguments must outlive this object.
  SourceWatch(event::Timers &timers, const netlink::LinkCache &link_cache, netlink::LocalRoutes &routes,
              event::Alarm::Callback on_due)
      : link_cache_{link_cache}, routes_{routes}, alarm_{timers, std::move(on_due)} {}

  /// Returns whether `plan.source`, which must be set, counts as present.
  bool check(const InstancePlan &plan, const RouterState &router, base::Instant now);
  /// Warns if the address has been present and is nowhere now, unless track_src_ip makes that a fault.
  void add_problems(const InstancePlan &plan, base::Problems &problems) const;

 private:
  SourceLocation locate(const InstancePlan &plan) const;

  const netlink::LinkCache &link_cache_;
  netlink::LocalRoutes &routes_;
  SourcePresence presence_;
  event::Alarm alarm_;
};

}  // namespace sempervivum::vrrp
