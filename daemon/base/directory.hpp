/// Creates the directories of the daemon's runtime files.
#pragma once

#include <string>

#include "base/expected.hpp"

namespace sempervivum::base {

/// Creates the missing directories on the way to `file`, with mode 0755 whatever the umask is. It fails only for a
/// shortage: the use of the file reports any other cause, but would report a shortage here as a missing directory.
SystemResult<void> create_directory_of(const std::string &file);

}  // namespace sempervivum::base
