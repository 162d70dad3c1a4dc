/// The state of a BFD session as it is reported to its trackers.
#pragma once

#include <cstdint>

namespace sempervivum::base {

enum class BfdEvent : std::uint8_t {
  up,
  /// Down: the detection time expired without a packet from the neighbour.
  expired,
  /// Down: the neighbour signalled it, or the session has not come up yet.
  signaled,
  /// The neighbour has sent AdminDown while the session counted as up. It still counts as up.
  switched_off,
  /// The state is unknown because BFD does not run on this node. The session counts as up.
  unwatched,
};
constexpr bool is_good(BfdEvent event) { return event != BfdEvent::expired && event != BfdEvent::signaled; }

}  // namespace sempervivum::base
