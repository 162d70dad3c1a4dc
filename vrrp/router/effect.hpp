/// The effects that a Router asks its driver to carry out, in order. They are plain values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/strong.hpp"

namespace sempervivum::vrrp {

/// `init`: before the start, or while a tracker has not reported yet.
enum class State : std::uint8_t { init, backup, master, fault };
inline constexpr std::size_t state_count = 4;
/// Returns whether a router in this state takes part in elections.
constexpr bool takes_part(State state) { return state == State::backup || state == State::master; }
/// Returns the name that notify scripts and the log use, such as "MASTER".
std::string_view to_string(State state);

enum class Timer : std::uint8_t {
  advert,
  master_down,
  preempt_delay,
  announce_again,
  announce_refresh,
  announce_lower
};
inline constexpr std::size_t timer_count = 6;

/// Send one advert now: with the effective priority, or 0 to resign.
struct SendAdvert {
  base::Priority priority;
};

/// (Re)arm a timer; a timer has at most one deadline.
struct SetTimer {
  Timer timer;
  base::Instant deadline;
};

struct CancelTimer {
  Timer timer;
};

struct AddAddresses {};
struct RemoveAddresses {};

/// Send GARP or unsolicited neighbour advertisements for all VIPs, `rounds` times.
struct Announce {
  unsigned rounds;
  /// It is the periodic one of garp_master_refresh, and not the reaction to an event.
  bool is_refresh = false;
};

/// Run the instance's track scripts once, and apply input::ConfirmScripts if all pass.
struct RunScripts {};

/// The events for notify scripts, FIFOs and mail. `stop` and `deleted` end an instance. second_master
/// (heard_routers.hpp) runs no script and sends no mail.
enum class Event : std::uint8_t { master, backup, fault, stop, deleted, master_rx_lower_priority, second_master };
inline constexpr std::size_t event_count = 7;

/// Returns the event for entering a state; init has none.
std::optional<Event> event_of(State state);

struct Notify {
  Event event;
};

/// The reason of a decision. Each decision gets exactly one log line.
enum class Why : std::uint8_t {
  started,              // -> backup
  owner,                // -> master at once: priority 255
  master_silent,        // -> master: the master down timer expired
  preempted,            // -> master: it expired while a lower priority master was advertising
  master_resigned,      // backup received priority 0 and waits only its skew time
  higher_priority,      // master -> backup
  higher_address,       // master -> backup: equal priority
  kept_lower_priority,  // stays master against this sender
  kept_lower_address,   // stays master: equal priority
  rival_resigned,       // master received priority 0
  preempting,           // backup ignores a lower priority master
  following,            // backup accepted a (new) master
  priority_changed,
  faulted,    // -> fault
  recovered,  // fault -> backup
  yielded,    // master -> backup: asked to step down
  stopped,
  stalled,                    // master -> backup: silent for so long that a peer may be master
  woke_late,                  // backup: waits once more, adverts may be unread
  awaiting_group,             // backup is ready to take over, but its sync group is not
  group_faulted,              // -> fault: another member is in fault
  group_left,                 // master -> backup: another member stepped down
  group_lost,                 // master -> backup: another member lost to a better master
  inherited,                  // -> the state in the previous process (handover)
  near_failover,              // backup: it was one missed advert away from a takeover
  stalled_alone,              // master: stalled, but knows no peer and keeps its VIPs
  no_other_master,            // master: no other master was heard, so it resumes its adverts
  stalled_owner,              // master: stalled, but is the address owner
  awaiting_successor,         // master: has resigned, and keeps its VIPs until a successor advertises
  stopped_for_successor,      // master -> init: a successor has taken over
  stopped_without_successor,  // master -> init: no successor appeared
  master_lost,                // backup: BFD has lost the master, so it waits only its skew time
  switched_over,              // master -> backup or fault: switchover to this sender
  released_by_force,          // master -> backup or fault: forced switchover without a successor
  master_left,                // -> master: the skew time after a resignation has passed
  // The decisions of a backup with fast_failover.
  checks_first,         // its master has resigned or is lost: it runs its own scripts
  resigned_short_skew,  // its master has resigned: it waits the short skew time
  lost_short_skew,      // BFD has lost its master: it waits the short skew time
  fell_short_skew,      // its master's priority has fallen below ours: it waits the short skew time
  fell_whole_skew,      // the same among more than two routers: it waits the skew time
  // The end of a switchover.
  successor_fails,  // backup -> master: it has refused this sender as its successor
  // Stalls that change no state.
  stalled_master,  // master: no peer is known to have taken over
  stalled_backup,  // backup: the adverts of its master were queued
};
inline constexpr std::size_t why_count = std::to_underlying(Why::stalled_backup) + 1;
/// Returns the name under which events and reports store the reason, such as "master_silent".
std::string_view reason_name(Why why);

/// Returns whether the decision only reports that adverts were late. It does not explain the router's state.
inline bool is_near_miss(Why why) {
  return why == Why::near_failover || why == Why::stalled_master || why == Why::stalled_backup;
}

/// One decision. `sender` and `their_priority` are set where an advert caused it.
struct Explain {
  Why why;
  State from;
  State to;
  base::Priority own_priority;
  base::Priority their_priority;
  std::optional<base::IpAddress> sender;
  /// For a shortened wait: the master's priority before it fell, and the time from its advert to the takeover.
  base::Priority former_priority{};
  base::Duration wait{0};
  /// For a stall: the shortest time that it can have lasted; 0 if that is unknown.
  base::Duration stall{0};

  bool operator==(const Explain &) const = default;
};

using Effect = std::variant<SendAdvert, SetTimer, CancelTimer, AddAddresses, RemoveAddresses, Announce, RunScripts,
                            Notify, Explain>;

/// Returns whether the effect must not be deferred: adverts and timers. See deferred_effects.hpp.
inline bool is_urgent(const Effect &effect) {
  return std::holds_alternative<SendAdvert>(effect) || std::holds_alternative<SetTimer>(effect) ||
         std::holds_alternative<CancelTimer>(effect);
}

/// The owner clears and reuses the vector for each input.
using Effects = std::vector<Effect>;

/// Returns a text such as "lost to 10.0.0.8: priority 102 > 101". A Router does not know what has failed, or why a
/// successor is refused. `cause` says that (InstanceDriver::cause_of), and replaces the general words for it.
std::string to_string(const Explain &decision, std::string_view cause = {});

}  // namespace sempervivum::vrrp
