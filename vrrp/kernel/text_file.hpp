/// Reads and replaces small files in /proc and /run, and reports failures.
#pragma once

#include <string>
#include <string_view>

#include "base/expected.hpp"

namespace sempervivum::vrrp {

/// Fails only for a shortage. A file that cannot be read for another reason is empty.
base::SystemResult<std::string> read_text_file(const std::string &path);

/// Replaces the file atomically by one of mode 0600. Unlike base::replace_file() it does not wait for the disk.
base::SystemResult<void> replace_text_file(const std::string &path, std::string_view text);

}  // namespace sempervivum::vrrp
