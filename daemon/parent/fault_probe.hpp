/// Gathers the facts of this host that vrrp/engine/fault_preview needs: links, addresses, tracked files and processes.
///
/// It blocks, so it runs in the side process of a dry run. It changes nothing, and runs no script.
#pragma once

#include <vector>

#include "base/system_error.hpp"
#include "vrrp/engine/fault_preview.hpp"

namespace sempervivum::daemon {

/// Fails if the links cannot be read.
base::SystemResult<std::vector<vrrp::FaultChange>> probe_faults(const vrrp::Plan &before, const vrrp::Plan &after,
                                                                const vrrp::RunningResults &running);

}  // namespace sempervivum::daemon
