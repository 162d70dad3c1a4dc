/// Iterates over all commands of a configuration.
#pragma once

#include <cstdint>

#include "parser/model/model.hpp"

namespace sempervivum::parser {

/// What a command is used for. keepalived treats a tracker that cannot run as an error, but not a notify script.
enum class CommandRole : std::uint8_t { tracker, check, notify };

/// Calls visit(command, user, role) for each command. `user` is null if the command names none. Trackers are skipped if
/// there are no instances, because they do not run then.
template <class Visit>
void for_each_command(const Config &config, Visit visit) {
  const auto optional = [&](const OptionalCommand &given) {
    if (given) visit(*given, given->run_as ? &*given->run_as : nullptr, CommandRole::notify);
  };
  const auto notify = [&](const NotifyScripts &scripts) {
    for (const auto *one :
         {&scripts.notify_master, &scripts.notify_backup, &scripts.notify_fault, &scripts.notify_stop, &scripts.notify})
      optional(*one);
  };
  const auto &global = config.global;
  for (const auto *one : {&global.startup_script, &global.shutdown_script, &global.notify_fifo.script,
                          &global.vrrp_notify_fifo.script, &global.lvs_notify_fifo.script})
    optional(*one);
  for (const auto &script : config.scripts)
    if (script.script && !config.instances.empty())
      visit(*script.script, script.user ? &*script.user : nullptr, CommandRole::tracker);
  for (const auto &instance : config.instances) {
    notify(instance.notify);
    optional(instance.notify_master_rx_lower_pri);
    if (instance.notify_deleted) optional(instance.notify_deleted->command);
  }
  for (const auto &group : config.sync_groups) notify(group.notify);
  for (const auto &server : config.virtual_servers) {
    optional(server.quorum_up);
    optional(server.quorum_down);
    for (const auto &real : server.real_server) {
      optional(real.notify_up);
      optional(real.notify_down);
      for (const auto &check : real.misc_check)
        if (check.misc_path) visit(*check.misc_path, check.user ? &*check.user : nullptr, CommandRole::check);
    }
  }
}

}  // namespace sempervivum::parser
