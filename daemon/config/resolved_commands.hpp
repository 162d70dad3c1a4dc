/// The scripts of a configuration with their paths and users, resolved once by the parent.
///
/// Resolving reads the file system and the user database, which may block. The protocol thread only looks up the
/// results.
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/probation.hpp"
#include "base/script.hpp"
#include "daemon/api/unused_script.hpp"
#include "daemon/scripts/script_security.hpp"
#include "event/notify_event.hpp"
#include "parser/model/common.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

class ResolvedCommands {
 public:
  /// `user` is the script's own `user` keyword. An empty `resolved` means that the script must not run.
  void add(const parser::Command &command, const std::optional<parser::Identity> &user,
           std::optional<base::Command> resolved);
  /// Puts a check that was added on probation.
  void add_probation(const parser::Command &command, const std::optional<parser::Identity> &user,
                     base::Probation probation);

  /// Returns nothing if the script must not run or was never added.
  std::optional<base::Command> find(const parser::Command &command, const std::optional<parser::Identity> &user) const;

  base::Probations probations() const;
  /// Gives the notify scripts of a handover their supplementary groups, which its format lacks.
  std::vector<event::NotifyEvent> with_groups(std::vector<event::NotifyEvent> events) const;

  bool empty() const { return entries_.empty(); }

  std::string serialise() const;
  static std::expected<ResolvedCommands, std::string> deserialise(std::string_view bytes);

  bool operator==(const ResolvedCommands &) const = default;

 private:
  bool read_probation(std::string_view record);
  bool read_uncleared(std::string_view record);
  bool read_groups(std::string_view record);

  std::map<std::string, std::optional<base::Command>> entries_;
  /// It has the keys of `entries_`.
  std::map<std::string, base::Probation> probations_;
};

/// The result of checking which scripts of a configuration may run.
struct CommandResolution {
  ResolvedCommands resolved;
  /// The messages to log, in keepalived's wording.
  std::vector<std::string> lines;
  std::vector<UnusedScript> unused;
};

CommandResolution resolve_commands(const parser::Config &config, ScriptSecurity &security);

}  // namespace sempervivum::daemon
