/// The Global definitions of every data dump, with keepalived's names and order.
#pragma once

#include <string>
#include <string_view>

#include "base/log.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// keepalived_parent.data
std::string parent_dump(const Configuration &configuration, const Options &options);
/// For a child. `in_vrrp`: the VRRP process shows a little more than the others.
std::string global_dump(const Configuration &configuration, const Options &options, bool in_vrrp);

/// --dump-conf: writes each line of a dump to the log.
void log_dump(const base::Log &log, std::string_view text);

}  // namespace sempervivum::daemon
