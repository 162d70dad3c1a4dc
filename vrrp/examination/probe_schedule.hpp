/// Decides when an examination sends which probe. Pure.
///
/// There are up to three rounds, at least a second apart, and within a round the probes are 5 ms apart. A probe is sent
/// only if its answer can arrive before the end. Unpaced probes of the first round are the exception: a late one
/// postpones the end instead.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "vrrp/examination/observation.hpp"

namespace sempervivum::vrrp {

class ProbeSchedule {
 public:
  /// `interval` is the longest garp_interval or gna_interval that applies to the probes; 0 if they are not paced.
  ProbeSchedule(std::vector<AddressProbe> probes, base::Duration interval, base::Instant begin,
                base::Duration min_duration);

  /// Returns the end of the examination. Paced probes have time for one instance at least.
  base::Instant end() const { return end_; }
  /// Returns when the next probe is due, or nothing if there is none or no time for it.
  std::optional<base::Instant> due(base::Instant now) const;
  /// Both require that due() has returned a time.
  const AddressProbe &next() const { return probes_[position_ % probes_.size()]; }
  void advance(base::Instant now);

 private:
  bool may_postpone_end() const { return !is_paced_ && position_ < probes_.size(); }

  std::vector<AddressProbe> probes_;
  bool is_paced_;
  base::Instant begin_;
  base::Instant end_;
  /// From one probe for an address to the next.
  base::Duration round_;
  std::size_t position_ = 0;
};

/// The maximum number of probes that an examination sends for one VIP.
inline constexpr std::size_t probe_rounds = 3;

}  // namespace sempervivum::vrrp
