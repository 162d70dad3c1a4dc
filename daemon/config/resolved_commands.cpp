#include "daemon/config/resolved_commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/ipc/byte_stream.hpp"
#include "daemon/log/messages.hpp"
#include "parser/schema/command_secrets.hpp"

namespace sempervivum::daemon {
namespace {

std::string key_of(const parser::Command &command, const std::optional<parser::Identity> &user) {
  ByteWriter key;
  const auto &identity = command.run_as ? command.run_as : user;
  key.put(identity ? identity->user : "", identity && identity->group ? *identity->group : "");
  for (const auto &word : command.argv) key.put(word);
  return key.take();
}

std::string bytes_of(const base::Command &command) {
  ByteWriter out;
  out.put(command.user, command.group, command.path);
  for (const auto &word : command.argv) out.put(word);
  return out.take();
}

std::optional<base::Command> read_command(std::string_view bytes) {
  ByteReader in{bytes};
  base::Command command;
  if (!in.read(command.user, command.group, command.path)) return std::nullopt;
  while (!in.at_end())
    if (!in.read(command.argv.emplace_back())) return std::nullopt;
  return command;
}

/// Only the name of a file that was found is surely no secret.
std::string shown_name(const parser::Command &command, ScriptProblem problem) {
  const bool was_found = problem != ScriptProblem::not_found && problem != ScriptProblem::no_identity;
  return was_found ? command.argv.front() : parser::masked_program(command.argv.front());
}

class CommandResolver {
 public:
  CommandResolver(const parser::Config &config, ScriptSecurity &security) : config_{config}, security_{security} {}

  CommandResolution run() {
    for (const auto &script : config_.scripts) resolve_script(script);
    for (const auto &instance : config_.instances) {
      resolve_notify(instance.notify);
      if (instance.notify_deleted) resolve(instance.notify_deleted->command);
      resolve(instance.notify_master_rx_lower_pri);
    }
    for (const auto &group : config_.sync_groups) resolve_notify(group.notify);
    const auto &global = config_.global;
    for (const auto *fifo : {&global.notify_fifo, &global.vrrp_notify_fifo, &global.lvs_notify_fifo})
      resolve(fifo->script);
    for (const auto &server : config_.virtual_servers) resolve_service(server);
    resolve(global.startup_script);
    resolve(global.shutdown_script);
    report_violation();
    return std::move(result_);
  }

 private:
  void resolve_script(const parser::Script &script) {
    if (!script.script) return;
    const auto problem = resolve(*script.script, script.user, script.name);
    if (problem == ScriptProblem::not_found) add_message(messages::track_script_not_found, script.name);
    if (problem == ScriptProblem::no_identity) add_message(messages::track_script_no_user, script.name);
    if (problem == ScriptProblem::insecure && config_.global.enable_script_security)
      add_message(messages::track_script_insecure, script.name);
  }

  void resolve_notify(const parser::NotifyScripts &notify) {
    for (const auto *command :
         {&notify.notify_master, &notify.notify_backup, &notify.notify_fault, &notify.notify_stop, &notify.notify})
      resolve(*command);
  }

  void resolve_service(const parser::VirtualServer &service) {
    resolve(service.quorum_up);
    resolve(service.quorum_down);
    for (const auto &server : service.real_server) {
      resolve(server.notify_up);
      resolve(server.notify_down);
      for (const auto &check : server.misc_check) resolve_check(check);
    }
  }

  void resolve_check(const parser::MiscCheck &check) {
    if (!check.misc_path) return;
    const auto problem = resolve(*check.misc_path, check.user);
    const auto name = shown_name(*check.misc_path, problem);
    if (problem == ScriptProblem::not_found) add_message(messages::misc_script_not_found, name);
    if (problem == ScriptProblem::no_identity) add_message(messages::misc_script_no_user, name);
    if (problem == ScriptProblem::insecure && config_.global.enable_script_security)
      add_message(messages::misc_script_insecure, name);
  }

  void resolve(const parser::OptionalCommand &command) {
    if (command) resolve(*command, std::nullopt);
  }

  ScriptProblem resolve(const parser::Command &command, const std::optional<parser::Identity> &user,
                        const std::string &tracker = {}) {
    auto checked = security_.check(command, user);
    if (!checked.command) record_unused(command, checked, tracker);
    for (auto &line : checked.lines) result_.lines.push_back(std::move(line));
    runs_ = runs_ || checked.command;
    insecure_ = insecure_ || checked.problem == ScriptProblem::insecure;
    result_.resolved.add(command, user, std::move(checked.command));
    return checked.interpreter.obstacle.empty() ? checked.problem : ScriptProblem::not_found;
  }

  void record_unused(const parser::Command &command, const CheckedScript &checked, const std::string &tracker) {
    const auto &obstacle = checked.interpreter.obstacle;
    UnusedScript script{shown_name(command, checked.problem), obstacle.empty() ? checked.reason : obstacle, tracker};
    if (std::ranges::find(result_.unused, script) == result_.unused.end()) result_.unused.push_back(std::move(script));
  }

  void report_violation() {
    if (!runs_ || config_.global.enable_script_security) return;
    std::string line{messages::security_violation};
    if (insecure_) line += messages::security_violation_insecure;
    result_.lines.push_back(std::move(line));
  }

  void add_message(fmt::format_string<const std::string &> text, const std::string &name) {
    result_.lines.push_back(fmt::format(text, name));
  }

  const parser::Config &config_;
  ScriptSecurity &security_;
  CommandResolution result_;
  bool runs_ = false;
  bool insecure_ = false;
};

}  // namespace

void ResolvedCommands::add(const parser::Command &command, const std::optional<parser::Identity> &user,
                           std::optional<base::Command> resolved) {
  entries_[key_of(command, user)] = std::move(resolved);
}

std::optional<base::Command> ResolvedCommands::find(const parser::Command &command,
                                                    const std::optional<parser::Identity> &user) const {
  const auto found = entries_.find(key_of(command, user));
  return found != entries_.end() ? found->second : std::nullopt;
}

// Each entry is two strings: the key and the command. An empty command must not run.
std::string ResolvedCommands::serialise() const {
  ByteWriter out;
  for (const auto &[key, command] : entries_) out.put(key, command ? bytes_of(*command) : "");
  return out.take();
}

base::Expected<ResolvedCommands, std::string> ResolvedCommands::deserialise(std::string_view bytes) {
  ResolvedCommands resolved;
  ByteReader in{bytes};
  while (!in.at_end()) {
    std::string key;
    std::string_view value;
    const bool complete = in.read(key, value);
    auto command = read_command(value);
    if (!complete || (!value.empty() && !command)) return base::unexpected(std::string{"a damaged list of commands"});
    resolved.entries_[std::move(key)] = std::move(command);
  }
  return resolved;
}

CommandResolution resolve_commands(const parser::Config &config, ScriptSecurity &security) {
  return CommandResolver{config, security}.run();
}

}  // namespace sempervivum::daemon
