/// What else can be asked for like a report, by these names.
#pragma once

#include <string_view>

namespace sempervivum::daemon {

/// What has happened. Behind the name stands the number of the last event that is known already;
/// then the answer comes when there are others.
inline constexpr std::string_view events_name = "events";

/// Sent by the parent unasked: a command has changed something, so earlier reports are not to be used again.
inline constexpr std::string_view outdated_name = "outdated";

/// The dump that SIGJSON writes, but for the arguments of commands.
inline constexpr const char *json_dump_name = "keepalived.json";

/// What the routers were told, and the links as VRRP sees them.
inline constexpr const char *record_name = "record";

}  // namespace sempervivum::daemon
