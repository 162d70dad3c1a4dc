/// Keeps a slip on the command line from destroying a file, such as `simulate --svg lb1.conf lb2.conf`.
#pragma once

#include <string>
#include <string_view>

namespace sempervivum::ctl {

/// Whether writing to `path` loses nothing of another kind: it is not a regular file, is empty,
/// or begins with `signature`.
bool may_overwrite(const std::string &path, std::string_view signature);

}  // namespace sempervivum::ctl
