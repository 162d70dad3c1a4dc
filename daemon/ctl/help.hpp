/// The help of keepalivedctl, from the tables of commands.hpp. No line is wider than 80 columns. Pure.
#pragma once

#include <string>

#include "daemon/ctl/commands.hpp"

namespace sempervivum::ctl {

/// Lists all commands by group, and all options.
std::string usage_text();

/// Describes one command and the options that it takes.
std::string usage_text(const Command &command);

}  // namespace sempervivum::ctl
