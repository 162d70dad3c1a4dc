/// Every command of a configuration as it may be run, found out once by the parent.
///
/// Resolving asks the file system and the user database, which may take their
/// time; the protocol thread only looks up what is written here.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/expected.hpp"
#include "base/script.hpp"
#include "daemon/scripts/script_security.hpp"
#include "parser/model/common.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

class ResolvedCommands {
 public:
  /// `user` is the script's own keyword. Nothing: it must not run.
  void add(const parser::Command &command, const std::optional<parser::Identity> &user,
           std::optional<base::Command> resolved);

  /// Nothing also for a command that was never added.
  std::optional<base::Command> find(const parser::Command &command, const std::optional<parser::Identity> &user) const;

  std::string serialise() const;
  static base::Expected<ResolvedCommands, std::string> deserialise(std::string_view bytes);

  bool operator==(const ResolvedCommands &) const = default;

 private:
  std::map<std::string, std::optional<base::Command>> entries_;
};

/// Goes over every command of a configuration: finds out which may be run.
struct CommandSurvey {
  ResolvedCommands resolved;
  /// What there is to log, in keepalived's words.
  std::vector<std::string> lines;
};

CommandSurvey survey_commands(const parser::Config &config, ScriptSecurity &security);

}  // namespace sempervivum::daemon
