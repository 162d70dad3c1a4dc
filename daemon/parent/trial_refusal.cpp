#include "daemon/parent/trial_refusal.hpp"

#include <algorithm>
#include <vector>

#include "base/format.hpp"

namespace sempervivum::daemon {

std::optional<CommandReply> trial_refusal(const Configuration &running, const std::string &name) {
  std::vector<std::string> names;
  names.reserve(running.config.scripts.size());
  for (const auto &script : running.config.scripts) names.push_back(script.name);
  if (std::ranges::find(names, name) == names.end())
    return CommandReply{404, base::format("no vrrp_script is named '{}'; the running configuration has {}\n", name,
                                          names.empty() ? "none" : base::join(names, ", "))};
  const auto unused = std::ranges::find(running.unused_scripts, name, &UnusedScript::tracker);
  if (unused == running.unused_scripts.end()) return std::nullopt;
  return CommandReply{409, base::format("the daemon does not run {}: {}: {}; reload after you have fixed that\n", name,
                                        unused->path, unused->why)};
}

}  // namespace sempervivum::daemon
