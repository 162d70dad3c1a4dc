/// Finds the clients whose connections are too short to be in the kernel's list of sockets.
#pragma once

#include <set>
#include <span>

#include "daemon/ctl/node/request.hpp"

namespace sempervivum::ctl {

/// Listens for up to a second, and returns those of this host's endpoints to which another host has sent a packet.
std::set<Endpoint> watch_for_clients(std::span<const Endpoint> endpoints);

}  // namespace sempervivum::ctl
