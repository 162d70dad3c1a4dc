/// The configuration of a Router, and the arguments of its inputs.
#pragma once

#include <cstdint>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/strong.hpp"
#include "vrrp/packet/advert.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::vrrp {

/// When and how often addresses are announced (garp_* keywords).
struct AnnouncePolicy {
  unsigned repeat = 5;                             // rounds in a burst, at least 1
  base::Duration delay = std::chrono::seconds{5};  // to the second burst; 0: none
  base::Duration refresh{0};                       // between refreshes; 0: none
  unsigned refresh_repeat = 1;
  base::Duration lower_priority_delay = std::chrono::seconds{5};
  unsigned lower_priority_repeat = 5;

  bool operator==(const AnnouncePolicy &) const = default;
};

/// Longer than any skew time of version 2, and of version 3 with an interval of up to a second.
inline constexpr std::chrono::milliseconds default_successor_timeout{1050};

struct RouterConfig {
  Version version = Version::v2;
  base::Vrid vrid;
  base::Priority priority{100};
  base::Duration advert_interval = std::chrono::seconds{1};
  unsigned down_timer_adverts = 3;
  bool nopreempt = false;
  base::Duration preempt_delay{0};
  bool lower_priority_no_advert = false;     // lower_prio_no_advert
  bool higher_priority_send_advert = false;  // higher_prio_send_advert
  bool owner_ignore_adverts = false;         // only with priority 255
  /// Priority 255 with `state BACKUP`: the router waits at its start like any other.
  bool owner_starts_as_backup = false;
  /// After a stall a master listens before it advertises again (router_stall.cpp).
  bool timer_expired_backup = false;
  /// The argument of timer_expired_backup: the priority of the peer that would have taken over first.
  base::Priority rival_priority{254};
  AnnouncePolicy announce;
  /// The longest time for which a stopped master keeps its VIPs while it waits for a successor.
  base::Duration successor_timeout = default_successor_timeout;
  /// The number of unicast peers, up to 255; 0 with multicast.
  std::uint8_t unicast_peers = 0;
  /// The option --fast-failover (router_fast.cpp).
  bool fast_failover = false;
  /// With `fast_failover`: the instance has track scripts, which run before an early takeover. The driver sets it.
  bool tracks_scripts = false;

  bool operator==(const RouterConfig &) const = default;
};

/// The fields that the state machine needs of an accepted advert.
struct HeardAdvert {
  base::IpAddress sender;
  base::Priority priority;
  base::Duration interval;

  bool operator==(const HeardAdvert &) const = default;
};

/// The parameters of a manual failover, in which the master hands its VIPs to a peer (router_switchover.cpp).
struct Switchover {
  /// How long to wait for a successor. The router waits at least its succession_time().
  /// The name is a key of stored reports.
  base::Duration patience{0};
  /// The master releases the VIPs even if no router takes over.
  bool forced = false;
  /// The router goes to fault instead of backup. The caller must then give it a fault, such as maintenance.
  bool for_fault = false;
};

}  // namespace sempervivum::vrrp
