#include "base/probation.hpp"

#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/shell_status.hpp"

namespace sempervivum::base {

bool Probation::excuses(const RunResult &run) const {
  if (until == Until::passed) return !run.ok();
  constexpr RunResult not_found_by_env{RunResult::Kind::exited, command_not_found};
  return run.is_unrunnable() || run == not_found_by_env;
}

std::string Probation::text(std::string_view subject) const {
  return base::format("{} {}, and has no result until it {}: {}; {}", subject,
                      until == Until::passed ? "has never passed" : "does not start",
                      until == Until::passed ? "has" : "does", why, advice);
}

std::string probation_key(const Command &command) {
  return for_terminal(
      base::format("{}:{}\n{}\n{}", command.user, command.group, command.path, base::join(command.argv, "\n")));
}

}  // namespace sempervivum::base
