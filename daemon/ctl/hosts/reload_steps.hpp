/// The second phase of `keepalivedctl -H ... reload`: reloads the nodes step by step, and watches each step's effect.
#pragma once

#include "daemon/ctl/hosts/reload_order.hpp"
#include "daemon/ctl/hosts/reload_session.hpp"

namespace sempervivum::ctl {

/// Returns after the last step, or when the session has stopped.
void run_steps(ReloadSession &session, const ReloadOrder &order);

}  // namespace sempervivum::ctl
