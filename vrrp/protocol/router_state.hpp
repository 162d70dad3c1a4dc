/// The state variables of a Router. A report records a copy, and a handover passes a part of them to the next process.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "base/rare.hpp"
#include "vrrp/protocol/router_config.hpp"

namespace sempervivum::vrrp {

/// The deadline of a timer that is not running.
inline constexpr auto never = base::Instant::max();

/// The sub-states of master. In the other states the phase is always `normal`.
enum class MasterPhase : std::uint8_t {
  normal,
  /// After a stall: keeps the VIPs, and sends nothing until its advert timer expires.
  listening,
  /// Has resigned for a switchover, and keeps the VIPs until it hears the new master.
  making_room,
  /// The same, but it stops afterwards.
  retiring,
};

/// Another owner of our address.
struct OwnerConflict {
  base::IpAddress rival;
  base::Instant patience_ends;
  base::Instant last_heard;
};

/// A member that affects decisions also needs a key in daemon/api/life_json.cpp.
struct RouterState {
  RouterConfig config{};
  base::IpAddress own_address{};
  State state = State::init;
  MasterPhase phase = MasterPhase::normal;
  base::Priority priority{};
  std::uint16_t place = 0;
  /// v3: as heard from the master, else our own.
  base::Duration master_interval{};
  std::optional<HeardAdvert> master{};
  /// While making room or retiring: when it resigned, and how it is to go on.
  base::Instant resigned_at{};
  Room room{};
  Event ending = Event::stop;
  /// Of timers; `never` where one does not run.
  std::array<base::Instant, timer_count> deadlines{never, never, never, never, never, never};
  bool started = false;
  /// No weight-0 script is without a result.
  bool ready = false;
  bool faulted = false;
  /// The master resigned: only the skew time is left to wait.
  bool resigned = false;
  /// With `resigned`: it was BFD that reported the master gone.
  bool master_lost = false;
  /// preempt_delay has passed since a lower priority master was first heard.
  bool may_preempt = false;
  bool gate_open = true;
  bool wants_master = false;
  /// A late wake-up has been granted its second wait.
  bool listened = false;
  /// The last word of any other router was no resignation.
  bool knows_peer = false;
  /// Until when no peer can have taken over from us as master.
  base::Instant patience_ends{};
  base::Instant held_back_until{};
  base::Instant link_blocked_at = never;
  /// While announcements are due in a moment: when the next ones are, if ever.
  std::optional<base::Instant> next_burst{};
  base::Rare<OwnerConflict> conflict{};
  /// The lower priority master that the running master down timer ends.
  std::optional<HeardAdvert> preempting{};
  bool reserve = false;
  bool awaits_other = false;
};
static_assert(timer_count == 6, "every deadline starts as `never`");

}  // namespace sempervivum::vrrp
