/// The second phase of `keepalivedctl -H ... reload`: reloads the nodes step by step, and watches each step's effect.
#pragma once

#include "daemon/ctl/hosts/baseline.hpp"
#include "daemon/ctl/hosts/reload_order.hpp"
#include "daemon/ctl/hosts/reload_session.hpp"

namespace sempervivum::ctl {

/// Confirms the edit on all nodes if each step keeps the promises (promises.hpp), and otherwise undoes it on all.
void try_steps(ReloadSession &session, const ReloadOrder &order, const Baseline &baseline);

/// Reloads the nodes with ordinary reloads, which nothing undoes. It stops only for a node that refuses or is lost.
void force_steps(ReloadSession &session, const ReloadOrder &order, const Baseline &baseline);

}  // namespace sempervivum::ctl
