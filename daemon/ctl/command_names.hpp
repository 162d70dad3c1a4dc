/// What keepalivedctl can be told to do: the daemon knows these words as well, for
/// `keepalived show` would start it.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace sempervivum::ctl {

inline constexpr std::array<std::string_view, 14> command_names{
    "show",   "health", "master", "servers",  "metrics",     "reload",   "events",
    "report", "server", "try",    "failover", "maintenance", "simulate", "doctor"};

constexpr bool is_command(std::string_view word) {
  return std::ranges::find(command_names, word) != command_names.end();
}

/// Under which name keepalivedctl starts the daemon's program to have a check tried: argv[0]; behind it stand `text` or
/// `json`, the file, the service and the server.
inline constexpr const char *trial_name = "keepalivedctl-try";

}  // namespace sempervivum::ctl
