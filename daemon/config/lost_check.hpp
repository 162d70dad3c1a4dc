/// Finds a check that runs now and that a new configuration would lose by mistake. Does no I/O.
///
/// An instance or a real server loses a check if one that runs stops running, and the new configuration gives it one
/// that cannot run and is not known as such. So a mistyped path is a loss, also if the check gets a new name. It is no
/// loss to delete a check, to add one that cannot run, or to keep one that does not run now.
///
/// The instances and servers that only one configuration has count as one, because they may have been renamed.
#pragma once

#include <optional>
#include <string>

#include "daemon/config/configuration.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// Returns "the check chk of VI_1" or "a MISC_CHECK of real_server 10.0.1.1 80". The text names no command, so any user
/// may see it. Checks of a process that `options` turn off do not run.
std::optional<std::string> find_lost_check(const Configuration &running, const Configuration &fresh,
                                           const Options &options);

}  // namespace sempervivum::daemon
