/// Decides when the TCP connections to an instance's VIPs are reset (--reset-connections).
///
/// They are reset once for each move, when the VIPs are gone from this host and another router has been heard as
/// master. If nobody takes over, or the VIPs come back first, the connections may still be of use and are left alone.
///
/// Pure: the time is an argument.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "vrrp/plan/reset_connections.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::vrrp {

/// Counts the connections that were ended on this host.
struct EndedConnections {
  /// Their peers were sent a reset.
  std::uint64_t reset = 0;
  /// No reset could be sent, so their peers keep waiting.
  std::uint64_t not_reset = 0;

  bool operator==(const EndedConnections &) const = default;
};

class ResetTracker {
 public:
  /// The time that the successor gets to set and announce the VIPs, so that a client that reconnects reaches it.
  static constexpr std::chrono::milliseconds delay{20};

  /// This master gives up its VIPs at an operator's request, or to the router that has resigned them.
  void on_switchover() { phase_ = Phase::switching_over; }
  /// These two return whether anything has changed.
  bool on_decision(const Explain &decision, ResetConnections mode);
  /// `master` has sent an advert other than a resignation.
  bool on_master_advert(const base::IpAddress &master, base::Instant now);

  /// When the reset may begin; empty if none is waiting.
  std::optional<base::Instant> due() const { return phase_ == Phase::due ? std::optional{due_} : std::nullopt; }
  /// The router that has the VIPs. Valid once the TCP connections are due to be reset.
  const base::IpAddress &successor() const { return successor_; }
  void begin() { phase_ = Phase::running; }
  /// False after begin() if the VIPs have come back: the work has to stop.
  bool is_running() const { return phase_ == Phase::running; }
  void finish(const EndedConnections &connections);
  /// Whether a reset is due or running.
  bool is_pending() const { return phase_ == Phase::due || is_running(); }
  /// The connections that were ended after the last move.
  const EndedConnections &connections() const { return connections_; }

 private:
  /// `released`: the VIPs are gone, and no successor has been heard yet.
  enum class Phase : std::uint8_t { idle, switching_over, released, due, running };

  Phase phase_after(const Explain &decision, ResetConnections mode) const;

  Phase phase_ = Phase::idle;
  base::IpAddress successor_;
  base::Instant due_{};
  EndedConnections connections_;
};

}  // namespace sempervivum::vrrp
