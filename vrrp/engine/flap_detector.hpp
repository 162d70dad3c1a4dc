/// Tells from an instance's decisions whether its VIPs keep moving.
///
/// A failover counts if this node can see that something failed: it gave up the VIPs for a fault, a stall or a fallen
/// priority, or it took them from a master that fell silent or whose priority fell. A failback, a start, a stop and an
/// operator's command do not count. A peer's resignation may be planned or not, so it takes many more of those; they
/// are the only sign of a peer that restarts in a loop.
///
/// Pure: the time is an argument.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "base/strong.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::vrrp {

class FlapDetector {
 public:
  /// The VIPs flap if there are this many failures, or this many failovers with the resignations, within the window.
  static constexpr std::chrono::minutes window{15};
  static constexpr std::uint32_t failure_limit = 3;
  static constexpr std::uint32_t failover_limit = 10;
  /// Only this many failovers are remembered.
  static constexpr std::size_t max_failovers = 100;

  /// `is_planned` means that an operator has put the instance on hold or into maintenance.
  void on_decision(const Explain &decision, bool is_planned, base::Instant now);
  /// Returns the number of failovers within the window, or nothing if the VIPs do not flap.
  std::optional<std::uint32_t> flapping(base::Instant now) const;

 private:
  enum class Cause : std::uint8_t { failure, resignation };
  struct Failover {
    base::Instant at;
    Cause cause;
  };

  std::optional<Cause> cause_of(const Explain &decision) const;

  /// The oldest comes first.
  std::vector<Failover> failovers_;
  /// The highest priority that the present master is known to have had, whether that is this node or another. It is 0
  /// while no master is known.
  base::Priority masters_best_{0};
};

}  // namespace sempervivum::vrrp
