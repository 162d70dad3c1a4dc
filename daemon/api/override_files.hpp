/// The state files that keep holds and maintenance across a restart of the daemon. A hold lasts until the next reboot;
/// maintenance survives it.
///
/// Both files are JSON: {"version":1,"maintenance":[{"instance":"VI_1","by":"root","since":...}]}.
/// A missing, unreadable or damaged file reads as empty. `keepalivedctl` writes the same files for a stopped daemon.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/system_error.hpp"
#include "vrrp/driver/instance_overrides.hpp"

namespace sempervivum::daemon {

struct OverrideFiles {
  std::string held;
  std::string maintenance;
};
/// Returns /run/keepalived/held and /var/lib/keepalived/maintenance. A daemon with its own sockets has NAME.held next
/// to them, and NAME.maintenance at the same path below /var/lib/keepalived.
OverrideFiles override_files(const std::string &control_socket);
/// Returns /var/lib/keepalived/previous, or NAME.previous beside NAME.maintenance; see config/previous_config.hpp.
std::string previous_config_file(const std::string &control_socket);
/// Moves the files that an earlier release has named after `former_socket`, and returns where they are afterwards.
OverrideFiles move_override_files(const std::string &former_socket, const std::string &control_socket);
/// Like override_files(), for a caller that is about to use the files. Earlier releases had other sockets and files for
/// a daemon with `-p /run/keepalived.pid`; this function moves those files to the default paths.
OverrideFiles migrated_override_files(const std::string &control_socket);

/// Returns holds and maintenance in one text, as the processes exchange them.
std::string to_json(const vrrp::InstanceOverrides &overrides);
/// Adds the entries of the text to `overrides`. Returns false if it is not a JSON object.
bool read_overrides(std::string_view text, vrrp::InstanceOverrides &overrides);

struct StoredOverrides {
  vrrp::InstanceOverrides overrides;
  /// The path of a file that exists but cannot be parsed; otherwise empty.
  std::string damaged;
  std::vector<base::SystemError> read_errors;
  /// The path of a file that is known to exist and cannot be read; otherwise empty.
  std::string unreadable;
};
StoredOverrides load_overrides(const OverrideFiles &files);

/// A daemon without root owns the directory, and must be able to read what root has written for it.
enum class FileOwner : std::uint8_t { writer, of_directory };
/// Replaces each file atomically, or removes it if it would have no entries.
base::SystemResult<void> save_overrides(const OverrideFiles &files, const vrrp::InstanceOverrides &overrides,
                                        FileOwner owner = FileOwner::writer);

}  // namespace sempervivum::daemon
