/// Captures adverts before and after the packet filter, and probes for other hosts that have the VIPs.
///
/// It joins the multicast groups that a link does not receive yet, and sends probes. It never sends an advert, and
/// changes nothing on the host.
///
/// Thread: any but the protocol thread, because it blocks for the whole examination.
#pragma once

#include <functional>
#include <span>

#include "base/fd.hpp"
#include "base/system_error.hpp"
#include "vrrp/examination/observation.hpp"

namespace sempervivum::vrrp {

struct ProbePacing {
  /// The longest garp_interval or gna_interval that applies to the probes, or 0.
  base::Duration interval{};
  /// If it is set, each probe waits for a turn of the daemon's pacer. It asks for one turn, in the examination's
  /// thread, and is not called again before the turn is granted.
  std::function<void(const AddressProbe &probe)> request_turn{};
  /// An eventfd that becomes readable when the turn is granted.
  base::Fd turn_granted{};
};

/// The examination lasts three times the longest advert interval plus 0.3 s, at least 1.2 s, and as long as its probes
/// need (probe_schedule.hpp). It ends early with ECANCELED when `cancel` becomes readable, and fails without
/// CAP_NET_RAW.
base::SystemResult<Observation> examine(std::span<const ExaminedInstance> instances, const HostAddresses &host,
                                        base::Fd cancel = {}, const ProbePacing &pacing = {});

}  // namespace sempervivum::vrrp
