#include "daemon/scripts/unrunnable_scripts.hpp"

#include <fmt/format.h>

#include "base/expected.hpp"
#include "daemon/log/messages.hpp"

namespace sempervivum::daemon {

void UnrunnableScripts::on_result(const Script &script, const base::RunResult &result) {
  if (result.lacked_resources()) return;
  const auto &path = script.first;
  if (!result.is_unrunnable()) {
    if (results_.erase(script) > 0) log_.info("Script {} runs again", path);
    return;
  }
  if (std::exchange(results_[script], result) == result) return;
  if (result.kind == base::RunResult::Kind::not_started)
    log_.warning(messages::script_exec_failed, path, result.code, base::errno_text(result.code));
  log_.warning("Script {} cannot be run: {}", path, base::why_not_run(result));
}

void UnrunnableScripts::add_problems(base::Problems &problems) const {
  for (const auto &[script, result] : results_)
    problems.warn(base::ProblemKind::script_unusable,
                  fmt::format("script {} cannot be run: {}", script.first, base::why_not_run(result)));
}

}  // namespace sempervivum::daemon
