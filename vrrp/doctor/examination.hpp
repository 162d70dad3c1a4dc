/// Captures adverts before and after the packet filter, and probes for other hosts that have the VIPs.
///
/// It joins the multicast groups and sends probes; it never sends an advert and changes nothing on the host.
///
/// Thread: any but the protocol thread, because it blocks for the whole examination.
#pragma once

#include <span>
#include <vector>

#include "base/expected.hpp"
#include "base/fd.hpp"
#include "vrrp/doctor/observation.hpp"

namespace sempervivum::vrrp {

/// The examination lasts three times the longest advert interval plus 0.3 s, and at least 1.2 s. Frames from
/// `own_hardware` count as this host's. It ends early with ECANCELED when `cancel` becomes readable, and fails without
/// CAP_NET_RAW.
base::SystemResult<Observation> examine(std::span<const ExaminedInstance> instances,
                                        const std::vector<base::HardwareAddress> &own_hardware, base::Fd cancel = {});

}  // namespace sempervivum::vrrp
