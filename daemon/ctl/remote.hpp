/// Runs commands on other nodes with ssh(1). The nodes need no listening port, and ssh does the access control.
#pragma once

#include <string>
#include <vector>

#include "base/clock.hpp"

namespace sempervivum::ctl {

struct RemoteRun {
  std::string host;
  /// The command's exit status; 255 if ssh could not reach the host, -1 after a timeout.
  int status = -1;
  std::string output = {};
  /// The text of standard error.
  std::string error = {};
};

/// Runs `command` in a shell on all hosts in parallel. An ssh that has not finished after `limit` is killed. It never
/// prompts for a password.
std::vector<RemoteRun> run_on(const std::vector<std::string> &hosts, const std::string &command, base::Duration limit);

/// Quotes a word for a POSIX shell.
std::string shell_quoted(const std::string &word);

}  // namespace sempervivum::ctl
