/// The names that `report_wanted` and `report` messages use for data other than a process's status.
#pragma once

#include <string_view>

namespace sempervivum::daemon {

/// The event history. If the id of the last known event is appended, the reply comes only when there are newer events.
inline constexpr std::string_view events_name = "events";

/// The parent sends this unrequested after a command has changed something, to invalidate cached reports.
inline constexpr std::string_view outdated_name = "outdated";

/// The problems that a child knows of. The name of the process follows.
inline constexpr std::string_view problems_name = "problems of ";
/// The dump that SIGJSON writes, without the arguments of commands.
inline constexpr const char *json_dump_name = "keepalived.json";

/// The recorded inputs of the routers, and the links as the VRRP process sees them.
inline constexpr const char *record_name = "record";
/// The path on the control socket at which doctor gets the running configuration, in an internal format.
inline constexpr const char *running_source_path = "/internal/source";

}  // namespace sempervivum::daemon
