/// Prevents a mistake on the command line, such as `simulate --svg lb1.conf lb2.conf`, from destroying a file.
#pragma once

#include <string>
#include <string_view>

namespace sempervivum::ctl {

/// Returns whether `path` is safe to write: it is not a regular file, is empty, or begins with `signature`.
bool may_overwrite(const std::string &path, std::string_view signature);

}  // namespace sempervivum::ctl
