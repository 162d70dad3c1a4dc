/// The commit of the sources. Only the daemon's program links this, so that a new commit rebuilds nothing else.
#pragma once

#include <string_view>

namespace sempervivum::daemon {

/// Returns what contrib/tools/commit printed when the program was built.
std::string_view source_commit();

}  // namespace sempervivum::daemon
