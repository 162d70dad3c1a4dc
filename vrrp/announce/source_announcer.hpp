/// Announces the source addresses of unicast instances that start or leave FAULT.
///
/// The master's neighbour entry for this node may have failed, or may have the MAC address of a node that this one
/// replaces. Its adverts would then not arrive before our master down timer expires. One GARP or neighbour
/// advertisement renews the entry. Instances that share a source address share the announcement. It ignores
/// garp_interval, because it would otherwise take the turn of the first VIP.
///
/// Thread: the protocol thread only.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "base/log.hpp"
#include "event/timers.hpp"
#include "netlink/link_cache.hpp"
#include "vrrp/announce/announce.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

class SourceAnnouncer {
 public:
  /// The arguments must outlive this object.
  SourceAnnouncer(event::Timers &timers, Announcer &announcer, const netlink::LinkCache &link_cache, base::Log log);

  /// Holds announcements back until the end of vrrp_startup_delay, before which the network may not work.
  void set_startup_delay(base::Instant end) { startup_delay_ends_ = end; }
  /// Has no effect on a multicast instance.
  void announce(const InstancePlan &plan, const base::IpAddress &source);

 private:
  /// The interface is empty for an instance that has none.
  using Source = std::pair<std::string, base::IpAddress>;

  void send_due();

  Announcer &announcer_;
  const netlink::LinkCache &link_cache_;
  base::Log log_;
  base::Instant startup_delay_ends_{};
  /// The sources to announce, each with the name of the first instance that asked for it.
  std::map<Source, std::string> due_;
  std::map<Source, Announcer::Burst> bursts_;
  event::Alarm alarm_;
};

}  // namespace sempervivum::vrrp
