#include "daemon/scripts/moved_script.hpp"

#include <utility>

#include "base/format.hpp"
#include "daemon/scripts/script_security.hpp"

namespace sempervivum::daemon {

std::optional<MovedScript> find_moved_script(const SystemView &system, const base::Command &command,
                                             bool must_be_secure) {
  if (command.clearance == base::Clearance::no_identity)
    return MovedScript{.path = {}, .obstacle = "its user or group does not exist; reload when it does"};
  const bool was_cleared = command.clearance == base::Clearance::granted;
  if (was_cleared && system.real_path(command.path)) return std::nullopt;
  parser::GlobalDefs global;
  global.enable_script_security = must_be_secure;
  auto checked = ScriptSecurity{system, global}.check_again(command);
  if (was_cleared && checked.problem == ScriptProblem::not_found) return std::nullopt;
  const auto &name = command.argv.front();
  if (!checked.command)
    return MovedScript{.path = {},
                       .obstacle = was_cleared ? base::format("{} leads to another file now, which is not run: {}",
                                                              name, checked.reason)
                                               : checked.reason};
  auto line = base::format("Script {} leads to {} now", name, checked.command->path);
  if (checked.problem == ScriptProblem::insecure) line += ", which is unsafe: " + checked.reason;
  return MovedScript{std::move(checked.command->path), std::move(line)};
}

}  // namespace sempervivum::daemon
