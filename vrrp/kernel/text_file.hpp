/// Reads small files in /proc and /run, and reports failures.
#pragma once

#include <string>

#include "base/expected.hpp"

namespace sempervivum::vrrp {

/// Fails only for a shortage. A file that cannot be read for another reason is empty.
base::SystemResult<std::string> read_text_file(const std::string &path);

}  // namespace sempervivum::vrrp
