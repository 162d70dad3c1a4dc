/// Remembers the scripts whose last run could not be executed, for the log and for `keepalivedctl health`.
#pragma once

#include <sys/types.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/script.hpp"
#include "daemon/scripts/moved_script.hpp"

namespace sempervivum::daemon {

class UnrunnableScripts {
 public:
  /// The path and the user of a script.
  using Script = std::pair<std::string, uid_t>;

  explicit UnrunnableScripts(base::Log log) : log_{log} {}

  /// Logs each change: a script that cannot be run, a new cause, and a script that runs again.
  /// `moved` is null unless the script has moved.
  void on_result(const Script &script, const base::RunResult &result, const MovedScript *moved);
  /// Forgets all scripts, because a reload may have removed them.
  void clear() { causes_.clear(); }
  /// Adds each script: "script /opt/check cannot be run: Permission denied".
  void add_problems(base::Problems &problems) const;

 private:
  base::Log log_;
  /// Why each script cannot be run.
  std::map<Script, std::string> causes_;
};

}  // namespace sempervivum::daemon
