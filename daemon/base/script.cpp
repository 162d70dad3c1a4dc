#include "base/script.hpp"

#include <cerrno>

#include "base/format.hpp"
#include "base/system_error.hpp"

namespace sempervivum::base {

std::string why_not_run(const RunResult &result) {
  if (result.kind == RunResult::Kind::shell_failed)
    return base::format("it has no #! line, and {} has not found or cannot execute a command in it (exit status {})",
                        fallback_shell, result.code);
  if (result.kind == RunResult::Kind::excused) return "it fails, and has never worked";
  if (result.code == ENOENT) return "the file does not exist, or the interpreter that its first line names does not";
  if (result.code == ENOEXEC) return "it is neither a script nor a program for this system";
  if (result.code == EPERM) return "the daemon is not permitted to change to its user or group, or to execute it";
  return errno_text(result.code);
}

}  // namespace sempervivum::base
