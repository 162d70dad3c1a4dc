/// Finds a script again after a deploy has swapped a symbolic link on its path and deleted the old file, as the update
/// of a Kubernetes ConfigMap does. The lookup and the security test are those of a reload (script_security.hpp).
#pragma once

#include <optional>
#include <string>

#include "base/script.hpp"
#include "daemon/host/system_view.hpp"

namespace sempervivum::daemon {

struct MovedScript {
  /// The new path. It is empty if the file there may not run.
  std::string path;
  /// The line to log.
  std::string line;

  bool operator==(const MovedScript &) const = default;
};

/// Returns nothing if the file of `command` still exists, or if its configured path leads to no file either.
/// `must_be_secure` is enable_script_security. It reads the file system, and so may block.
std::optional<MovedScript> find_moved_script(const SystemView &system, const base::Command &command,
                                             bool must_be_secure);

}  // namespace sempervivum::daemon
