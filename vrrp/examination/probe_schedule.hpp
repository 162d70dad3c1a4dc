/// Decides when an examination sends which probe. Pure.
///
/// Switches limit the ARP packets of a port, often to 15 a second, and the master answers the probes of every node. So
/// the probes are at least 250 ms apart, also on different interfaces, which may be VLANs of one port.
///
/// There are up to three rounds, at least a second apart. A probe is sent only if its answer can arrive before the end.
/// The probes that the end was planned for are the exception, unless they wait for turns: a late one postpones the end.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "vrrp/examination/observation.hpp"

namespace sempervivum::vrrp {

struct ProbeRate {
  /// The longest garp_interval or gna_interval that applies to the probes, or 0.
  base::Duration interval{};
  /// Each probe waits for a turn of the daemon's pacer.
  bool waits_for_turns = false;
};

class ProbeSchedule {
 public:
  ProbeSchedule(std::vector<AddressProbe> probes, const ProbeRate &rate, base::Instant begin,
                base::Duration min_duration);

  /// Returns the end of the examination. It leaves time for the first round, but no more than eight seconds. Probes
  /// that wait for turns get at least the time for one instance.
  base::Instant end() const { return end_; }
  /// Returns when the next probe is due, or nothing if there is none or no time for it.
  std::optional<base::Instant> due(base::Instant now) const;
  /// Both require that due() has returned a time.
  const AddressProbe &next() const { return probes_[position_ % probes_.size()]; }
  void advance(base::Instant now);

 private:
  std::vector<AddressProbe> probes_;
  base::Duration spacing_;
  /// The number of probes that may postpone the end.
  std::size_t assured_ = 0;
  base::Instant end_;
  base::Instant round_began_;
  base::Instant due_;
  std::size_t position_ = 0;
};

/// The maximum number of probes that an examination sends for one VIP.
inline constexpr std::size_t probe_rounds = 3;

}  // namespace sempervivum::vrrp
