/// Reads a part of Source::serialise() without restoring the whole source.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace sempervivum::parser {

/// Returns the names of the main file and of the included files; none if `snapshot` is not one.
std::vector<std::string> files_in_snapshot(std::string_view snapshot);

}  // namespace sempervivum::parser
