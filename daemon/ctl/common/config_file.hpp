/// Reads a configuration for the commands that work without a daemon.
#pragma once

#include <string>

#include "parser/load.hpp"

namespace sempervivum::ctl {

/// Reads FILE or FILE@ID as the daemon would on this host.
parser::Loaded load_config_file(const std::string &argument);

}  // namespace sempervivum::ctl
