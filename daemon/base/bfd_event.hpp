/// What those who track a BFD session are told of it.
#pragma once

#include <cstdint>

namespace sempervivum::base {

enum class BfdEvent : std::uint8_t {
  up,
  /// Down: nothing comes from the neighbour.
  expired,
  /// Down: the neighbour says so, or has not yet begun.
  signaled,
  /// The neighbour has sent AdminDown while the session counted as up. It still counts as up.
  switched_off,
  /// Nobody can say: BFD does not run here. Counts as up.
  unwatched,
};
constexpr bool is_good(BfdEvent event) { return event != BfdEvent::expired && event != BfdEvent::signaled; }

}  // namespace sempervivum::base
