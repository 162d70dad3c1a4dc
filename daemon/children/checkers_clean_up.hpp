/// Removes what a checker process has left in the kernel, if it died or was killed before it could stop.
#pragma once

#include "base/log.hpp"
#include "daemon/children/child_role.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// Removes the IPVS services of `running` and `crashed_with`, the tables of nftables_ipvs, the sync daemons and the pid
/// file. It runs no script, and does nothing with the option -I or while another checker process runs. It blocks until
/// the kernel has finished, and tries again during a shortage.
void clean_up_after_checkers(base::Log log, const Options &options, const Configuration &running,
                             const ConfigurationSet &crashed_with);

}  // namespace sempervivum::daemon
