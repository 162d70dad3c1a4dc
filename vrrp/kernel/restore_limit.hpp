/// Limits how often a master restores a VIP that another program removes.
///
/// The VIP is restored at once, without an election. The third removal within ten seconds is considered deliberate, and
/// the master steps down, as keepalived does at the first removal.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/clock.hpp"

namespace sempervivum::vrrp {

enum class Restore : std::uint8_t { put_back, step_down };

/// There is one per VIP. It is reset when the VIP is released.
class RestoreLimit {
 public:
  static constexpr std::size_t limit = 3;
  static constexpr base::Duration window = std::chrono::seconds{10};

  /// `ip address flush` repeats until nothing is left, so removals within this time are the work of one command.
  static constexpr base::Duration moment = std::chrono::milliseconds{500};

  /// Returns whether a removal at `now` is part of the last recorded one.
  bool continues_last(base::Instant now) const { return removals_.back() && now - *removals_.back() < moment; }
  /// Records a removal at `now`. After `step_down` the count restarts.
  Restore removed(base::Instant now) {
    const auto oldest = removals_.front();
    if (oldest && now - *oldest <= window) {
      forget();
      return Restore::step_down;
    }
    std::ranges::rotate(removals_, removals_.begin() + 1);
    removals_.back() = now;
    return Restore::put_back;
  }
  void forget() { removals_ = {}; }

 private:
  /// The previous removals, oldest first.
  std::array<std::optional<base::Instant>, limit - 1> removals_{};
};

}  // namespace sempervivum::vrrp
