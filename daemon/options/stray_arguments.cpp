#include "daemon/options/stray_arguments.hpp"

#include "base/escape.hpp"
#include "base/format.hpp"

namespace sempervivum::daemon {

StrayVerdict evaluate_stray_argument(const StrayArgument &argument, const std::string &config_file) {
  const auto &word = argument.word;
  if (argument.names_ctl)
    return {"Nothing is started: keepalivedctl is a program of its own, and not an argument of keepalived", true};
  if (argument.is_command)
    return {base::format("Nothing is started: use 'keepalivedctl {}' for this command", word), true};
  if (argument.would_start && word == "stop")
    return {
        "Nothing is started or stopped: to stop the daemon, use 'systemctl stop keepalived' or "
        "'service keepalived stop', or send SIGTERM to the process in its pid file",
        true};
  if (!argument.meant_option.empty())
    return {base::format("The option has its default value, because its value must follow a '=': write {}",
                         argument.meant_option),
            false};
  if (argument.is_other_file && argument.is_alone)
    return {
        base::format("Nothing is started: 'keepalived -f {0}' runs this file, and 'keepalivedctl check {0}' checks it",
                     base::for_shell(word)),
        true};
  return {base::format("Reading {}; -f names another file, and keepalivedctl has the commands", config_file), false};
}

}  // namespace sempervivum::daemon
