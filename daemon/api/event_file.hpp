/// The file in which the daemon keeps its events, and which keepalivedctl reads while the daemon is down.
///
/// The first line is {"version":1,"boot":ID}, with the kernel's boot id. The events follow as GET /v1/events lists
/// them. The file of another boot is ignored, because it may lie on a disk.
#pragma once

#include <string>
#include <string_view>

namespace sempervivum::daemon {

/// Returns an empty string if the kernel's id cannot be read.
std::string boot_id();

/// Returns the first line of the file. Pure.
std::string event_file_header(const std::string &boot);

/// Returns the lines after the header, or nothing if the text is of another boot or version. Pure.
std::string_view stored_event_lines(std::string_view text, const std::string &boot);

}  // namespace sempervivum::daemon
