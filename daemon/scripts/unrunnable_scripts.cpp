#include "daemon/scripts/unrunnable_scripts.hpp"

#include "base/format.hpp"
#include "base/system_error.hpp"
#include "daemon/log/messages.hpp"

namespace sempervivum::daemon {

void UnrunnableScripts::on_result(const Script &script, const base::RunResult &result, const MovedScript *moved) {
  if (result.lacked_resources()) return;
  const auto &path = script.first;
  if (!result.is_unrunnable()) {
    if (causes_.erase(script) > 0) log_.info("Script {} runs again", path);
    return;
  }
  const bool is_refused = moved != nullptr && moved->path.empty();
  const auto cause =
      is_refused ? moved->obstacle : base::why_not_run(result) + (moved == nullptr ? "" : ". " + moved->line);
  if (std::exchange(causes_[script], cause) == cause) return;
  if (result.kind == base::RunResult::Kind::not_started && !is_refused)
    log_.warning(messages::script_exec_failed, path, result.code, base::errno_text(result.code));
  log_.warning("Script {} cannot be run: {}", path, cause);
}

void UnrunnableScripts::add_problems(base::Problems &problems) const {
  for (const auto &[script, cause] : causes_)
    problems.warn(base::ProblemKind::script_unusable, base::format("script {} cannot be run: {}", script.first, cause));
}

}  // namespace sempervivum::daemon
