/// Creates the directories of the daemon's runtime files.
#pragma once

#include <string>

#include "base/system_error.hpp"

namespace sempervivum::base {

/// Adds the owner's search permission to those directories on the way to `file` that belong to this user and lack it.
/// mkdir(2) under the daemon's default umask makes such directories, and only CAP_DAC_OVERRIDE can enter them.
void repair_directory_of(const std::string &file);

/// Creates the missing directories on the way to `file`, with mode 0755 whatever the umask is, and repairs the others.
SystemResult<void> create_directory_of(const std::string &file);

}  // namespace sempervivum::base
