/// The exit statuses with which a shell or `env` reports a command that it could not run (POSIX).
#pragma once

namespace sempervivum::base {

inline constexpr int command_not_executable = 126;
inline constexpr int command_not_found = 127;

constexpr bool is_command_not_run(int exit_status) {
  return exit_status == command_not_executable || exit_status == command_not_found;
}

}  // namespace sempervivum::base
