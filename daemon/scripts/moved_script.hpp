/// Looks the program of a command up again, with the lookup and the security test of a reload (script_security.hpp).
///
/// A check without clearance needs this at each start. Any script needs it after a deploy has swapped a symbolic link
/// on its path and deleted the old file, as the update of a Kubernetes ConfigMap does.
#pragma once

#include <optional>
#include <string>

#include "base/script.hpp"
#include "daemon/host/system_view.hpp"

namespace sempervivum::daemon {

struct MovedScript {
  /// The new path. It is empty if there is no file that may run.
  std::string path;
  /// The line to log, if there is a path.
  std::string line{};
  /// Why there is no path.
  std::string obstacle{};

  bool operator==(const MovedScript &) const = default;
};

/// For a command with clearance it returns nothing if the file still exists, or if the configured path leads to no file
/// either. `must_be_secure` is enable_script_security. It reads the file system, and so may block.
std::optional<MovedScript> find_moved_script(const SystemView &system, const base::Command &command,
                                             bool must_be_secure);

}  // namespace sempervivum::daemon
