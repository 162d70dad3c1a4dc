/// The directories of this build, from Meson's sysconfdir and the project options runstatedir and statedir.
#pragma once

namespace sempervivum::daemon {

inline constexpr const char *default_config_file = SEMPERVIVUM_SYSCONFDIR "/keepalived/keepalived.conf";
inline constexpr const char *run_directory = SEMPERVIVUM_RUNSTATEDIR;
/// The directory for state that survives a reboot.
inline constexpr const char *state_directory = SEMPERVIVUM_STATEDIR;

}  // namespace sempervivum::daemon
