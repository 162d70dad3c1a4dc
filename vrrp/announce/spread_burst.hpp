/// A burst of announcements whose last two rounds are sent 20 and 200 ms after the others.
///
/// The previous master may still have the VIPs at our first round. It then answers for them, with a VMAC even from our
/// hardware address. The late rounds correct that, and also replace first rounds that the network has lost. No round
/// is added, because switches limit the rate of ARP packets. A burst of fewer than three rounds is sent at once,
/// except that one from a virtual MAC sends its last round late. Clients know that MAC already.
///
/// Thread: the protocol thread only.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>

#include "event/timers.hpp"
#include "vrrp/announce/announce.hpp"

namespace sempervivum::vrrp {

/// Its destruction cancels the rounds that have not been sent.
class SpreadBurst {
 public:
  /// Begins the burst. The timers and the announcer must outlive it.
  SpreadBurst(event::Timers &timers, Announcer &announcer, Announcer::Addresses addresses, unsigned rounds);

 private:
  static constexpr std::array late_round_delays{std::chrono::milliseconds{20}, std::chrono::milliseconds{200}};

  void send_late_round(base::Instant now);

  Announcer &announcer_;
  /// It is null when no late round is left.
  Announcer::Addresses addresses_;
  base::Instant began_ = base::Clock::now();
  Announcer::Burst first_rounds_;
  std::array<Announcer::Burst, late_round_delays.size()> late_rounds_;
  std::size_t late_count_ = 0;
  std::size_t next_ = 0;
  bool has_announced_ = false;
  event::Alarm alarm_;
};

}  // namespace sempervivum::vrrp
