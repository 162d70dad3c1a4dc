/// Reads the key file of auth_hmac.
#pragma once

#include <string>

#include "base/expected.hpp"

namespace sempervivum::daemon {

/// Returns the file's content. Fails with a message if the file is unreadable, is not a regular file, is too long for a
/// key, or is accessible to group or others.
base::Expected<std::string, std::string> read_key_file(const std::string &path);

}  // namespace sempervivum::daemon
