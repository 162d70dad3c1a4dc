/// What the systemd unit does when its daemon has gone (ExecStopPost). It executes the daemon's program for that, which
/// has the daemon's SELinux domain. The two words below belong to the unit, and are not options for users.
///
/// `--after-service` removes what the records of a killed daemon name (service_record.hpp): VIPs, their routes and
/// rules, virtual links, filter tables, sysctls and IPVS services. Static addresses, routes and rules stay, because no
/// other node takes them over, and the host may need them to be reached. So does all that a living process still has.
///
/// `--end-programs JOBS PROPERTIES` ends the programs that scripts have left (host/left_programs.hpp). Only the unit of
/// the Debian package has it.
#pragma once

#include <span>

namespace sempervivum::daemon {

bool is_service_end(std::span<char *const> argv);

/// Logs to standard error, and returns the exit status.
int run_service_end(std::span<char *const> argv);

}  // namespace sempervivum::daemon
