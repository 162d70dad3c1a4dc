/// The names of keepalivedctl's commands. The daemon knows them too, so that `keepalived show` does not start it.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace sempervivum::ctl {

inline constexpr std::array<std::string_view, 17> command_names{
    "show",        "status", "health", "master", "servers", "metrics",  "events", "reload", "failover",
    "maintenance", "server", "check",  "try",    "doctor",  "simulate", "report", "help"};

constexpr bool is_command(std::string_view word) { return std::ranges::contains(command_names, word); }

/// The argv[0] with which `keepalivedctl try` executes the daemon's program. The arguments are `text` or `json`, the
/// file, the service and the server.
inline constexpr const char *trial_name = "keepalivedctl-try";

}  // namespace sempervivum::ctl
