/// Finds an included file that a reload would drop although it may still have its statements.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "parser/load.hpp"

namespace sempervivum::daemon {

/// Returns the file with the cause: "/etc/a.conf, which is executable". A file that is deleted or emptied does not
/// count. Nor does one whose include line is gone, or whose statements have moved. `running` is a snapshot of the
/// source that runs.
std::optional<std::string> find_lost_file(std::string_view running, const parser::Loaded &fresh,
                                          parser::FileReader &files);

}  // namespace sempervivum::daemon
