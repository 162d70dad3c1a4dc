#include "daemon/scripts/script_security.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <expected>
#include <utility>

#include "base/denial.hpp"
#include "base/format.hpp"
#include "base/system_error.hpp"
#include "base/text.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/scripts/interpreter.hpp"
#include "parser/schema/command_secrets.hpp"

namespace sempervivum::daemon {
namespace {

/// Tests the execute bit that applies to this user, as the kernel does.
bool may_execute(const FileFacts &file, const UserFacts &user) {
  if (user.user == 0) return S_ISDIR(file.mode) || (file.mode & (S_IXUSR | S_IXGRP | S_IXOTH)) != 0;
  if (user.user == file.owner) return (file.mode & S_IXUSR) != 0;
  if (user.group == file.group) return (file.mode & S_IXGRP) != 0;
  return (file.mode & S_IXOTH) != 0;
}

/// Returns every ancestor directory of `path`, starting with "/", and then the path itself.
std::vector<std::string> components(const std::string &path) {
  std::vector<std::string> list{"/"};
  for (auto slash = path.find('/', 1); slash != std::string::npos; slash = path.find('/', slash + 1))
    list.push_back(path.substr(0, slash));
  if (path != "/") list.push_back(path);
  return list;
}

/// Returns why a user other than root can modify the file, or an empty string if none can.
std::string insecure_reason(const FileFacts &file) {
  if (file.owner != 0) return base::format("belongs to uid {}, not to root", file.owner);
  if (S_ISDIR(file.mode) && (file.mode & S_ISVTX) != 0) return {};
  if ((file.mode & S_IWOTH) != 0) return "is writable by everybody (o+w)";
  if ((file.mode & S_IWGRP) != 0 && file.group != 0) return base::format("is writable by group {} (g+w)", file.group);
  return {};
}

/// Returns the target of a symbolic link without resolving it further, or nothing if `path` is not a link.
std::optional<std::string> follow_link_once(const SystemView &system, const std::string &path) {
  auto target = system.link_target(path);
  if (!target || target->starts_with('/')) return target;
  return path.substr(0, path.rfind('/') + 1) + *target;
}

/// `links` is the number of symbolic links that may still be followed.
std::string find_unsafe_component(const SystemView &system, const std::string &path, unsigned links) {
  for (const auto &component : components(path)) {
    const auto file = system.facts(component);
    if (!file) return component + " cannot be read";
    const auto target = S_ISLNK(file->mode) ? follow_link_once(system, component) : std::nullopt;
    // The mode of a symbolic link is always 0777. The mode of its directory decides who can replace it.
    const auto reason = insecure_reason(target ? FileFacts{file->owner, file->group, S_IFLNK} : *file);
    if (!reason.empty()) return base::format("{} {}", component, reason);
    if (target && links == 0) return component + " has too many levels of symbolic links";
    if (!target) continue;
    if (auto beyond = find_unsafe_component(system, *target, links - 1); !beyond.empty()) return beyond;
  }
  return {};
}

/// A script may have several names in one directory, and act on the one in $0. So a link beside the resolved file is
/// used if it has the configured name, unless enable_script_security (`must_be_safe`) would refuse only the link.
std::string with_configured_name(const SystemView &system, const std::string &configured, const std::string &resolved,
                                 bool must_be_safe) {
  const auto named = resolved.substr(0, resolved.rfind('/') + 1) + configured.substr(configured.rfind('/') + 1);
  if (named == resolved || system.real_path(named).value_or("") != resolved) return resolved;
  const bool only_link_is_unsafe =
      !unsafe_component(system, named).empty() && unsafe_component(system, resolved).empty();
  return must_be_safe && only_link_is_unsafe ? resolved : named;
}

bool runs_as_root(const FileFacts &file, const UserFacts &user) {
  if (user.user == 0 || user.group == 0) return true;
  return (file.owner == 0 && (file.mode & S_ISUID) != 0) || (file.group == 0 && (file.mode & S_ISGID) != 0);
}

/// keepalived runs a redirection only if its first word is `<` and an absolute path.
bool is_keepaliveds_redirection(const std::string &word) {
  const auto path = word.find_first_not_of(" \t", 1);
  return word.front() == '<' && path != word.npos && word[path] == '/';
}

bool is_numeric_identity(const parser::Identity &identity) {
  return base::parse_number<unsigned>(identity.user) ||
         base::parse_number<unsigned>(identity.group_name().value_or(""));
}

/// Returns the name in PATH that leads to the program. Many programs act by their name: pidof is a link to killall5.
std::string unresolved_path(const base::Command &command, const SystemView &system) {
  for (const auto &directory : system.search_path()) {
    auto path = base::format("{}/{}", directory, command.argv.front());
    if (system.real_path(path) == command.path) return path;
  }
  return command.path;
}

/// Returns a file of this name in PATH that this process may not examine, although it may search the directory.
std::optional<std::string> denied_in_path(const SystemView &system, const std::string &name) {
  for (const auto &directory : system.search_path()) {
    auto path = base::format("{}/{}", directory, name);
    const auto resolved = system.real_path(path);
    if (!resolved && base::is_denial(resolved.error()) && system.facts(directory + "/.")) return path;
  }
  return std::nullopt;
}

std::string full_path_advice(const base::Command &command, const SystemView &system) {
  if (command.clearance != base::Clearance::granted) return "write the program's full path";
  const auto &name = command.argv.front();
  auto advice = base::format("write {} in place of {}", unresolved_path(command, system), name);
  if (name == "killall" || name == "kill" || name == "pkill")
    return advice + ", and name root or the service's user with `user`, because no other may signal the service";
  return advice +
         base::format(", once the command works for uid {}; or name the user root for this script", command.user);
}

base::Command redirection(const parser::Command &command, const UserFacts &user) {
  std::string line = ":";
  for (const auto &word : command.argv) line.append(" ").append(word);
  return {base::fallback_shell, {"sh", "-c", std::move(line)}, user.user, user.group};
}

/// No user and no group can have this number.
constexpr UserFacts nobody_at_all{static_cast<uid_t>(-1), static_cast<gid_t>(-1)};

base::Command uncleared(const parser::Command &command, ScriptProblem problem, const UserFacts &user,
                        base::Clearance clearance) {
  return {shown_name(command, problem), command.argv, user.user, user.group, {}, clearance};
}

void fail(CheckedScript &result, ScriptProblem problem, std::string reason, std::string line) {
  result.problem = problem;
  result.reason = std::move(reason);
  result.lines.push_back(std::move(line));
}

std::string unsafe_script_message(bool disabled, const std::string &name) {
  return disabled ? base::format(messages::script_unsafe_disabled, name) : base::format(messages::script_unsafe, name);
}

}  // namespace

std::string unsafe_component(const SystemView &system, const std::string &path) {
  constexpr unsigned max_links = 8;
  return find_unsafe_component(system, path, max_links);
}

std::string shown_name(const parser::Command &command, ScriptProblem problem) {
  const bool was_found = problem != ScriptProblem::not_found && problem != ScriptProblem::no_identity;
  return was_found ? command.argv.front() : parser::masked_program(command.argv.front());
}

CheckedScript ScriptSecurity::check(const parser::Command &command, const std::optional<parser::Identity> &user) {
  CheckedScript result;
  const auto run_as = identity(command, user, result);
  if (!run_as) {
    result.uncleared = uncleared(command, result.problem, nobody_at_all, base::Clearance::no_identity);
    return result;
  }
  result.command =
      parser::is_redirection_command(command.argv) ? redirection(command, *run_as) : program(command, *run_as, result);
  if (!result.command) result.uncleared = uncleared(command, result.problem, *run_as, base::Clearance::at_each_start);
  auto &found = result.command ? *result.command : *result.uncleared;
  const auto &named = command.run_as ? command.run_as : user ? user : global_.script_user;
  if (global_.set_supplementary_groups || (named && named->has_colon()))
    found.groups = system_.groups_of(named ? named->user : parser::default_script_user);
  result.disabled_by_keepalived = why_keepalived_disables(command, named, found);
  return result;
}

CheckedScript ScriptSecurity::check_again(const base::Command &command) const {
  CheckedScript result;
  parser::Command configured;
  configured.argv = command.argv;
  result.command = program(configured, {command.user, command.group}, result);
  return result;
}

std::optional<base::Command> ScriptSecurity::program(const parser::Command &command, const UserFacts &user,
                                                     CheckedScript &result) const {
  const auto &name = command.argv.front();
  const auto path = find(name, user, result);
  if (!path) return std::nullopt;
  const auto file = resolved_facts(*path);
  if (!file) {
    result.problem = ScriptProblem::not_found;
    result.reason = base::errno_text(ENOENT);
    return std::nullopt;
  }
  base::Command found{*path, command.argv, user.user, user.group};
  if (!may_run(found, *file, user, result)) return std::nullopt;
  result.interpreter = find_interpreter(system_, found.path);
  if (result.interpreter.kind == parser::InterpreterFacts::Kind::unnamed)
    result.lines.push_back(base::format(messages::script_without_shebang, name));
  return found;
}

std::optional<base::Probation> ScriptSecurity::why_keepalived_disables(const parser::Command &command,
                                                                       const std::optional<parser::Identity> &user,
                                                                       const base::Command &found) const {
  const auto &name = command.argv.front();
  const bool is_redirection = parser::is_redirection_command(command.argv);
  if (is_redirection && !is_keepaliveds_redirection(name))
    return base::Probation{.why = "keepalived does not run a redirection unless it begins with `</`",
                           .advice = parser::redirection_advice(command.argv)};
  // keepalived's search of PATH fails once it has changed its user.
  if (!is_redirection && !name.contains('/') && found.user != system_.self().user)
    return base::Probation{
        .why = base::format("keepalived does not run `{}`, because it has no path and its user is not root",
                            found.clearance == base::Clearance::granted ? name : found.path),
        .advice = full_path_advice(found, system_)};
  if (user && is_numeric_identity(*user))
    return base::Probation{.why = "keepalived does not run a script whose user or group is a number",
                           .advice = "write the name of the user and of the group"};
  return std::nullopt;
}

/// Decides whether a program that was found may run.
bool ScriptSecurity::may_run(const base::Command &command, const FileFacts &file, const UserFacts &user,
                             CheckedScript &result) const {
  const auto &name = command.argv.front();
  const auto unsafe = runs_as_root(file, user) ? unsafe_component(system_, command.path) : std::string{};
  if (!unsafe.empty()) {
    fail(result, ScriptProblem::insecure, unsafe, unsafe_script_message(global_.enable_script_security, name));
    result.lines.push_back(base::format("Script '{}': {}", name, unsafe));
  }
  if (!S_ISREG(file.mode) || !may_execute(file, user)) {
    fail(result, ScriptProblem::not_executable, "it is not executable for its user",
         base::format(messages::script_not_executable, name, user.user, user.group));
    return false;
  }
  return unsafe.empty() || !global_.enable_script_security;
}

std::optional<UserFacts> ScriptSecurity::identity(const parser::Command &command,
                                                  const std::optional<parser::Identity> &user, CheckedScript &result) {
  const auto &own = command.run_as ? command.run_as : user;
  if (!own) return default_identity(result);
  const auto found = look_up(*own);
  if (!found)
    fail(result, ScriptProblem::no_identity, "its user or group does not exist",
         base::format(messages::script_identity_unknown, parser::masked_program(command.argv.front())));
  return found;
}

std::optional<UserFacts> ScriptSecurity::user(const std::optional<parser::Identity> &identity) {
  CheckedScript unused;
  return identity ? look_up(*identity) : default_identity(unused);
}

UserFacts ScriptSecurity::script_user(const std::optional<UserFacts> &known) {
  if (known && !default_ && !global_.script_user) return *known;
  return user(std::nullopt).value_or(system_.self());
}

std::optional<UserFacts> ScriptSecurity::default_identity(CheckedScript &result) {
  if (!default_) default_ = find_default(result);
  if (*default_) return *default_;
  fail(result, ScriptProblem::no_identity, "the default script user does not exist",
       std::string{global_.script_user ? messages::script_user_unknown : messages::default_user_refused});
  return std::nullopt;
}

std::optional<UserFacts> ScriptSecurity::find_default(CheckedScript &result) const {
  if (global_.script_user) return look_up(*global_.script_user);
  if (const auto user = system_.user(parser::default_script_user)) return user;
  if (global_.enable_script_security) return std::nullopt;
  result.lines.emplace_back(messages::default_user_missing);
  return system_.self();
}

std::optional<UserFacts> ScriptSecurity::look_up(const parser::Identity &identity) const {
  auto user = system_.user(identity.user);
  if (!user || !identity.group_name()) return user;
  const auto group = system_.group(*identity.group_name());
  if (!group) return std::nullopt;
  user->group = *group;
  return user;
}

std::optional<std::string> ScriptSecurity::find(const std::string &name, const UserFacts &user,
                                                CheckedScript &result) const {
  if (!name.contains('/')) return find_in_path(name, user, result);
  auto path = reachable(name, user);
  if (path) return std::move(*path);
  const auto why = base::errno_text(path.error());
  fail(result, ScriptProblem::not_found, why,
       base::format(messages::script_inaccessible, parser::masked_program(name), why));
  return std::nullopt;
}

std::optional<std::string> ScriptSecurity::find_in_path(const std::string &name, const UserFacts &user,
                                                        CheckedScript &result) const {
  for (const auto &directory : system_.search_path()) {
    const auto path = reachable(base::format("{}/{}", directory, name), user);
    if (!path || !is_program(*path, user)) continue;
    result.lines.push_back(base::format(messages::script_by_path, name, *path));
    return *path;
  }
  if (const auto denied = denied_in_path(system_, name)) return find(*denied, user, result);
  fail(result, ScriptProblem::not_found, "it is not in PATH",
       base::format(messages::script_not_in_path, parser::masked_program(name)));
  return std::nullopt;
}

/// Returns the resolved path, or the absolute path as written with use_symlink_paths. Fails unless the user may search
/// every directory of the resolved path.
std::expected<std::string, int> ScriptSecurity::reachable(const std::string &path, const UserFacts &user) const {
  auto resolved = system_.real_path(path);
  if (!resolved) return resolved;
  auto directories = components(*resolved);
  directories.pop_back();
  const bool open = std::ranges::all_of(directories, [&](const auto &directory) {
    const auto facts = system_.facts(directory);
    return facts && may_execute(*facts, user);
  });
  if (!open) return std::unexpected(int{EACCES});
  if (global_.use_symlink_paths && path.starts_with('/')) return path;
  return with_configured_name(system_, path, *resolved, global_.enable_script_security);
}

std::optional<FileFacts> ScriptSecurity::resolved_facts(const std::string &path) const {
  const auto resolved = system_.real_path(path);
  return resolved ? system_.facts(*resolved) : std::nullopt;
}

bool ScriptSecurity::is_program(const std::string &path, const UserFacts &user) const {
  const auto facts = resolved_facts(path);
  return facts && S_ISREG(facts->mode) && may_execute(*facts, user);
}

}  // namespace sempervivum::daemon
