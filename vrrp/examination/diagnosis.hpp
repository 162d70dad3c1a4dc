/// Turns the observations of an examination into findings. Pure.
///
/// A finding that blames a packet filter or the network without having seen it act is made only if no mistake in the
/// configuration explains what was seen.
#pragma once

#include <cstdint>

#include "vrrp/examination/finding.hpp"
#include "vrrp/examination/observation.hpp"

namespace sempervivum::vrrp {

/// sshd is not the service of a VIP, and many hosts bind it to their own address on purpose.
inline constexpr std::uint16_t ssh_port = 22;

Diagnosis diagnose(const ExaminedInstance &instance, const Observation &seen);

}  // namespace sempervivum::vrrp
