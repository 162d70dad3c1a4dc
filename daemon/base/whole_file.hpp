/// Files that are there whole or not at all.
#pragma once

#include <string>
#include <string_view>

#include "base/expected.hpp"
#include "base/fd.hpp"

namespace sempervivum::base {

/// All of it, whatever the descriptor takes at a time. False: errno says why.
bool write_whole(Fd file, std::string_view text);

/// For its owner alone, and on the disk when this returns. Whoever reads meanwhile, and everybody
/// after a failure, has the old file.
SystemResult<void> replace_file(const std::string &path, std::string_view text);

/// Returns the content of a file, or an empty string if it cannot be opened.
std::string read_file(const std::string &path);

}  // namespace sempervivum::base
