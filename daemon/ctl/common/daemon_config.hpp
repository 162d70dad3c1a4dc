/// Finds the configuration file for a command that was given none.
#pragma once

#include <sys/types.h>

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "daemon/api/page.hpp"
#include "daemon/options/options.hpp"
#include "parser/check/old_releases.hpp"

namespace sempervivum::ctl {

struct DaemonConfig {
  std::string file;
  /// The id for `@` conditions; the default is this host's name.
  std::optional<std::string> config_id{};
  /// Says why `file` may not be the one that the user means, which SSL files the daemon cannot load, or why its release
  /// is unknown. It may be empty.
  std::string warning{};
  /// Set if the daemon is a keepalived of a known release.
  std::optional<parser::ReplacedDaemon> replaced{};
};

/// Reads the command line of a daemon, which begins with its program. An empty one gives the defaults.
daemon::Options options_of_daemon(std::vector<std::string> words);

/// Returns the options with which the daemon `process` reads the file. Only root can read its environment.
daemon::Options reading_options(const DaemonConfig &config, pid_t process);

/// Returns the file that a daemon reports, or else the one that the command line of `process` names. Without either it
/// is the default file. The error is a message for the user.
std::expected<DaemonConfig, std::string> config_of_daemon(const daemon::DaemonReport &report, pid_t process);

/// Returns the file of the daemon that `socket` (-s) selects or, if no daemon runs, the default file. A daemon that
/// does not report its file, such as Debian's, is judged by its command line. The error is a message for the user.
std::expected<DaemonConfig, std::string> daemon_config(const std::string &socket);

}  // namespace sempervivum::ctl
