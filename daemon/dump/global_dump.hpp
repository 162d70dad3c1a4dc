/// The "Global definitions" section of every data dump, with keepalived's names and order.
#pragma once

#include <string>
#include <string_view>

#include "base/log.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// keepalived_parent.data
std::string parent_dump(const Configuration &configuration, const Options &options);
/// Returns the section for a child process. With `in_vrrp` it has the additional lines of the VRRP process.
std::string global_dump(const Configuration &configuration, const Options &options, bool in_vrrp);

/// --dump-conf: writes each line of a dump to the log.
void log_dump(const base::Log &log, std::string_view text);

}  // namespace sempervivum::daemon
