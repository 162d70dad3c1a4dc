/// The state variables of a Router. A report records a copy, and a handover passes a part of them to the next process.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/rare.hpp"
#include "vrrp/router/router_config.hpp"

namespace sempervivum::vrrp {

/// The deadline of a timer that is not running.
inline constexpr auto never = base::Instant::max();

/// The sub-states of master. In the other states the phase is always `normal`.
enum class MasterPhase : std::uint8_t {
  normal,
  /// After a stall, with timer_expired_backup: keeps the VIPs, and sends nothing until its advert timer expires.
  listening,
  /// Has resigned for a switchover, and keeps the VIPs until it hears the new master.
  switching_over,
  /// Has resigned for a graceful stop, and keeps the VIPs until it hears the new master.
  stopping,
};
inline constexpr std::size_t master_phase_count = std::to_underlying(MasterPhase::stopping) + 1;

/// A conflict with another router of priority 255.
struct OwnerConflict {
  base::IpAddress rival;
  /// When this router stops waiting for the rival to give way. The name is a key of stored reports.
  base::Instant patience_ends;
  base::Instant last_heard;
};

/// A new member needs a key in daemon/api/recording_json.cpp, which a unit test checks.
struct RouterState {
  RouterConfig config{};
  base::IpAddress own_address{};
  State state = State::init;
  MasterPhase phase = MasterPhase::normal;
  base::Priority priority{};
  std::uint16_t stagger_index = 0;
  /// The master's advertised interval with v3, otherwise our own.
  base::Duration master_interval{};
  std::optional<HeardAdvert> master{};
  /// In a switchover or a graceful stop: the time of the resignation, and what follows it.
  base::Instant resigned_at{};
  Switchover switchover{};
  /// If the successor of this switchover is refused: the time before which the switchover does not end.
  std::optional<base::Instant> refused_until{};
  Event ending = Event::stop;
  /// The deadline of each timer; `never` if it is not running.
  std::array<base::Instant, timer_count> deadlines{never, never, never, never, never, never};
  bool started = false;
  /// Every weight-0 script has a result.
  bool ready = false;
  bool faulted = false;
  /// The master resigned: only the skew time is left to wait.
  bool resigned = false;
  /// With `resigned`: it was BFD that reported the master gone.
  bool master_lost = false;
  /// preempt_delay has passed since a lower priority master was first heard.
  bool may_preempt = false;
  /// It is unknown whether the node can serve, or the node is about to stop.
  bool defers_preemption = false;
  /// See input::DeferPreemption.
  bool preempts_fallen_master = false;
  bool waits_longer = false;
  /// The master down timer is the first one since the start or a fault, and has not been extended for `waits_longer`.
  bool is_first_wait = false;
  /// The highest priority that `master` has advertised.
  base::Priority master_peak{};
  bool may_become_master = true;
  bool wants_master = false;
  /// The master down timer fired late, and has been extended once.
  bool listened = false;
  /// The last advert of another router was not a resignation.
  bool knows_peer = false;
  /// The earliest time at which a peer can take over from us. A master that reaches it has stalled.
  base::Instant stall_deadline{};
  /// The peer that has taken over during a stall, by the queued adverts that have been read so far.
  std::optional<HeardAdvert> successor{};
  base::Instant startup_delay_ends{};
  base::Instant link_blocked_at = never;
  base::Rare<OwnerConflict> conflict{};
  /// The lower priority master that is preempted when the master down timer expires.
  std::optional<HeardAdvert> preempting{};
  /// The router is a held backup after a manual failover.
  bool held = false;
  /// After a forced failover: it must not take over until another router has been master.
  bool awaits_other = false;
  /// With fast_failover: the first other router that was heard, and whether another one has been heard since.
  std::optional<base::IpAddress> first_peer{};
  bool heard_several = false;
  /// When the master resigned or fell below us, while the backup waits for its own scripts; otherwise `never`.
  base::Instant scripts_wanted_at = never;
  /// While the master down timer is shortened: the deadline that it had before; otherwise `never`.
  base::Instant full_deadline = never;
};
static_assert(timer_count == 6, "every deadline starts as `never`");

}  // namespace sempervivum::vrrp
