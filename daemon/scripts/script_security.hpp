/// Decides by keepalived's rules whether a command may run, as which user, and from which path. All information about
/// the system comes from a SystemView.
///
/// The program is located first (through PATH if its name has no slash) and its symbolic links are resolved. The
/// resolved path is checked and executed, so a path through /bin is accepted on a merged-/usr system. With
/// use_symlink_paths the path as written is checked and executed, and the targets of its links are checked too.
///
/// Only root may be able to replace a program that runs as root: every component of its path must belong to root and
/// be writable neither by others nor by a group other than root's. Sticky directories may be writable.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "base/probation.hpp"
#include "base/script.hpp"
#include "daemon/host/system_view.hpp"
#include "parser/check/script_facts.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

enum class ScriptProblem : std::uint8_t {
  none,
  /// The user or group does not exist.
  no_identity,
  not_found,
  /// A user other than root could modify the program. It is disabled only with enable_script_security.
  insecure,
  not_executable,
};

struct CheckedScript {
  /// Set if the script may run.
  std::optional<base::Command> command;
  /// Set if it may not. A check is tried in this form (base::Clearance).
  std::optional<base::Command> uncleared;
  ScriptProblem problem = ScriptProblem::none;
  /// A short description of the problem: "/opt/x is writable by everybody (o+w)".
  std::string reason;
  /// The lines to log, in order.
  std::vector<std::string> lines;
  /// An obstacle does not remove `command`, because it may be gone at the next run.
  parser::InterpreterFacts interpreter;
  /// Set if keepalived disables the script for a reason that does not hold here.
  std::optional<base::Probation> disabled_by_keepalived;
};

class ScriptSecurity {
 public:
  /// Both arguments must outlive this object.
  ScriptSecurity(const SystemView &system, const parser::GlobalDefs &global) : system_{system}, global_{global} {}

  /// `user` comes from the script's `user` keyword. A user named after the command takes precedence.
  CheckedScript check(const parser::Command &command, const std::optional<parser::Identity> &user);
  /// Locates and checks the program of a command anew, for the user that it has. It looks up no name of a user.
  CheckedScript check_again(const base::Command &command) const;
  /// Looks up `identity`, or the default script user if none is given. Returns nothing if the user does not exist.
  std::optional<UserFacts> user(const std::optional<parser::Identity> &identity);
  /// Returns the default script user, or the daemon's own user if it does not exist. While script_user is not set and
  /// no script needs the default, the result is only displayed, so `known` is returned to avoid a name service lookup.
  UserFacts script_user(const std::optional<UserFacts> &known);

 private:
  std::optional<base::Command> program(const parser::Command &command, const UserFacts &user,
                                       CheckedScript &result) const;
  std::optional<base::Probation> why_keepalived_disables(const parser::Command &command,
                                                         const std::optional<parser::Identity> &user,
                                                         const base::Command &found) const;
  std::optional<UserFacts> identity(const parser::Command &command, const std::optional<parser::Identity> &user,
                                    CheckedScript &result);
  std::optional<UserFacts> default_identity(CheckedScript &result);
  std::optional<UserFacts> find_default(CheckedScript &result) const;
  std::optional<UserFacts> look_up(const parser::Identity &identity) const;
  std::optional<std::string> find(const std::string &name, const UserFacts &user, CheckedScript &result) const;
  std::optional<std::string> find_in_path(const std::string &name, const UserFacts &user, CheckedScript &result) const;
  std::expected<std::string, int> reachable(const std::string &path, const UserFacts &user) const;
  bool may_run(const base::Command &command, const FileFacts &file, const UserFacts &user, CheckedScript &result) const;
  /// Returns the owner and mode of the file after all symbolic links are resolved.
  std::optional<FileFacts> resolved_facts(const std::string &path) const;
  bool is_program(const std::string &path, const UserFacts &user) const;

  const SystemView &system_;
  const parser::GlobalDefs &global_;
  /// The default script user, looked up at most once.
  std::optional<std::optional<UserFacts>> default_;
};

/// Returns the command's first word for a message. Only the name of a file that was found is surely no secret.
std::string shown_name(const parser::Command &command, ScriptProblem problem);

/// Names the component of the absolute `path`, or of a link target on it, that lets a user other than root modify the
/// program, and the reason. Returns an empty string if the path is secure.
std::string unsafe_component(const SystemView &system, const std::string &path);

}  // namespace sempervivum::daemon
