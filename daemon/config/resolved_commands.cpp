#include "daemon/config/resolved_commands.hpp"

#include <algorithm>
#include <utility>

#include "base/format.hpp"
#include "daemon/ipc/byte_stream.hpp"
#include "daemon/log/messages.hpp"
#include "parser/schema/command_secrets.hpp"

namespace sempervivum::daemon {
namespace {

/// The key of a command begins with the name of a user, which has no line feed.
constexpr std::string_view probation_record = "\nprobation";
constexpr std::string_view groups_record = "\ngroups";
constexpr std::string_view uncleared_record = "\nuncleared";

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

std::optional<base::Probation> probation_of(const CheckedScript &checked) {
  const auto &interpreter = checked.interpreter;
  if (!checked.command || checked.disabled_by_keepalived || interpreter.obstacle.empty())
    return checked.disabled_by_keepalived;
  return base::Probation{base::Probation::Until::started, interpreter.obstacle,
                         parser::interpreter_advice(interpreter, checked.command->argv.front())};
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
    const auto problem = resolve_check(*script.script, script.user);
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
      for (const auto &check : server.misc_check) resolve_misc_check(check);
    }
  }

  void resolve_misc_check(const parser::MiscCheck &check) {
    if (!check.misc_path) return;
    const auto problem = resolve_check(*check.misc_path, check.user);
    const auto name = shown_name(*check.misc_path, problem);
    if (problem == ScriptProblem::not_found) add_message(messages::misc_script_not_found, name);
    if (problem == ScriptProblem::no_identity) add_message(messages::misc_script_no_user, name);
    if (problem == ScriptProblem::insecure && config_.global.enable_script_security)
      add_message(messages::misc_script_insecure, name);
  }

  /// A wrong text format does not pass by itself, so `health` reports such a script before it is needed.
  void resolve(const parser::OptionalCommand &command) {
    if (!command) return;
    auto checked = security_.check(*command, std::nullopt);
    if (checked.interpreter.kind == parser::InterpreterFacts::Kind::wrong_text_format) checked.command.reset();
    if (!checked.command) record_unused(*command, checked);
    report(*command, checked);
    result_.resolved.add(*command, std::nullopt, std::move(checked.command));
  }

  /// A check that may not run now is kept, because leaving it out would count as passing.
  ScriptProblem resolve_check(const parser::Command &command, const std::optional<parser::Identity> &user) {
    const auto checked = security_.check(command, user);
    report(command, checked);
    result_.resolved.add(command, user, checked.command ? checked.command : checked.uncleared);
    if (auto probation = probation_of(checked)) result_.resolved.add_probation(command, user, std::move(*probation));
    return checked.problem;
  }

  void report(const parser::Command &command, const CheckedScript &checked) {
    result_.lines.append_range(checked.lines);
    if (const auto &obstacle = checked.interpreter.obstacle; !obstacle.empty())
      result_.lines.push_back(base::format("Script {} {}: {}", command.argv.front(),
                                           checked.command ? "cannot be run" : "is not used", obstacle));
    runs_ = runs_ || checked.command;
    insecure_ = insecure_ || checked.problem == ScriptProblem::insecure;
  }

  void record_unused(const parser::Command &command, const CheckedScript &checked) {
    const auto &obstacle = checked.interpreter.obstacle;
    UnusedScript script{shown_name(command, checked.problem), obstacle.empty() ? checked.reason : obstacle};
    if (std::ranges::find(result_.unused, script) == result_.unused.end()) result_.unused.push_back(std::move(script));
  }

  void report_violation() {
    if (!runs_ || config_.global.enable_script_security) return;
    std::string line{messages::security_violation};
    if (insecure_) line += messages::security_violation_insecure;
    result_.lines.push_back(std::move(line));
  }

  void add_message(base::FormatString<const std::string &> text, const std::string &name) {
    result_.lines.push_back(base::format(text, name));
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

void ResolvedCommands::add_probation(const parser::Command &command, const std::optional<parser::Identity> &user,
                                     base::Probation probation) {
  probations_[key_of(command, user)] = std::move(probation);
}

base::Probations ResolvedCommands::probations() const {
  base::Probations all;
  for (const auto &[key, probation] : probations_)
    if (const auto &command = entries_.at(key)) all.emplace(base::probation_key(*command), probation);
  return all;
}

std::optional<base::Command> ResolvedCommands::find(const parser::Command &command,
                                                    const std::optional<parser::Identity> &user) const {
  const auto found = entries_.find(key_of(command, user));
  return found != entries_.end() ? found->second : std::nullopt;
}

std::vector<event::NotifyEvent> ResolvedCommands::with_groups(std::vector<event::NotifyEvent> events) const {
  std::map<std::string, std::vector<gid_t>> groups;
  for (const auto &[key, command] : entries_)
    if (command && !command->groups.empty()) groups.emplace(base::probation_key(*command), command->groups);
  for (auto &event : events)
    for (auto &script : event.scripts) script.command.groups = groups[base::probation_key(script.command)];
  return events;
}

// Each entry is two strings: the key and the command. An empty command must not run.
// A probation, or the supplementary groups, follow as an entry whose key is that record, and whose command is empty.
// So does a command without clearance, which a process that does not know that record must not run.
std::string ResolvedCommands::serialise() const {
  ByteWriter out;
  for (const auto &[key, command] : entries_) {
    const auto found = command ? probations_.find(key) : probations_.end();
    const auto *probation = found == probations_.end() ? nullptr : &found->second;
    const bool lacks_interpreter = probation != nullptr && probation->until == base::Probation::Until::started;
    const bool is_cleared = command && command->clearance == base::Clearance::granted;
    const auto cleared = is_cleared ? bytes_of(*command) : "";
    out.put(key, cleared);
    if (probation != nullptr)
      out.put(
          ByteWriter{}
              .put(probation_record, key, cleared, std::uint32_t{lacks_interpreter}, probation->why, probation->advice)
              .take(),
          "");
    if (command && !is_cleared) {
      const std::uint32_t has_identity = command->clearance != base::Clearance::no_identity;
      out.put(ByteWriter{}.put(uncleared_record, key, bytes_of(*command), has_identity).take(), "");
    }
    if (command && !command->groups.empty()) out.put(ByteWriter{}.put(groups_record, key, command->groups).take(), "");
  }
  return out.take();
}

/// Returns false if the bytes are no record of supplementary groups.
bool ResolvedCommands::read_groups(std::string_view record) {
  ByteReader in{record};
  std::string_view mark;
  std::string key;
  return in.read(mark) && mark == groups_record && in.read(key) && entries_[key] && in.read(entries_[key]->groups);
}

/// Returns false if the bytes are no record of a command without clearance.
bool ResolvedCommands::read_uncleared(std::string_view record) {
  ByteReader in{record};
  std::string_view mark;
  std::string key;
  std::string_view bytes;
  std::uint32_t has_identity = 0;
  if (!in.read(mark) || mark != uncleared_record || !in.read(key, bytes, has_identity)) return false;
  auto command = read_command(bytes);
  if (!command || command->argv.empty()) return false;
  command->clearance = has_identity != 0 ? base::Clearance::at_each_start : base::Clearance::no_identity;
  entries_[key] = std::move(command);
  return true;
}

/// Returns false if the bytes are no record of a probation.
bool ResolvedCommands::read_probation(std::string_view record) {
  ByteReader in{record};
  std::string_view mark;
  std::string key;
  std::string_view command;
  std::uint32_t lacks_interpreter = 0;
  base::Probation probation;
  if (!in.read(mark) || mark != probation_record) return false;
  if (!in.read(key, command, lacks_interpreter, probation.why, probation.advice)) return false;
  if (lacks_interpreter != 0) probation.until = base::Probation::Until::started;
  entries_[key] = read_command(command);
  probations_[key] = std::move(probation);
  return true;
}

std::expected<ResolvedCommands, std::string> ResolvedCommands::deserialise(std::string_view bytes) {
  ResolvedCommands resolved;
  ByteReader in{bytes};
  while (!in.at_end()) {
    std::string key;
    std::string_view value;
    const bool complete = in.read(key, value);
    auto command = read_command(value);
    if (!complete || (!value.empty() && !command)) return std::unexpected(std::string{"a damaged list of commands"});
    if (!resolved.read_probation(key) && !resolved.read_uncleared(key) && !resolved.read_groups(key))
      resolved.entries_[std::move(key)] = std::move(command);
  }
  return resolved;
}

CommandResolution resolve_commands(const parser::Config &config, ScriptSecurity &security) {
  return CommandResolver{config, security}.run();
}

}  // namespace sempervivum::daemon
