/// Finds out whether TCP ports of other hosts answer, without a connection that their services could count.
///
/// The kernel delays the last ACK of the handshake by 200 ms, and the socket is closed with a reset before that.
#pragma once

#include <span>
#include <vector>

#include "daemon/ctl/node/request.hpp"

namespace sempervivum::ctl {

/// Sends one SYN to each endpoint, and returns a result for each. See NodeRequest for `stays_on_link`.
std::vector<ProbeResult> probe_ports(std::span<const Endpoint> endpoints, bool stays_on_link);

}  // namespace sempervivum::ctl
