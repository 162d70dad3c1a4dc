/// UDP_CHECK sends a datagram, and fails on an ICMP error or if a required reply is missing or wrong. This header has
/// the pure evaluation; probe.hpp declares the probe.
#pragma once

#include <cstddef>
#include <span>

#include "checkers/probes/probe.hpp"

namespace sempervivum::checkers {

/// If there is a pattern, the reply must have a length within the limits and begin with the pattern under its mask.
Outcome evaluate_udp_reply(const UdpProbe &plan, std::span<const std::byte> reply);

}  // namespace sempervivum::checkers
