/// Starts the process that runs a shell on a node: ssh(1), or the shell itself for this host.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <expected>
#include <string>

#include "base/fd.hpp"
#include "daemon/ctl/hosts/remote.hpp"

namespace sempervivum::ctl {

enum class RemoteUse : std::uint8_t {
  query,
  /// The shell is root's if sudo allows that, because sudo can be slow. The process leads a process group of its own,
  /// so that Ctrl-C does not end it.
  change,
};

struct RemoteProcess {
  pid_t pid = 0;
  /// Our ends of its standard streams. `input` is a socket, so that a write cannot raise SIGPIPE.
  base::UniqueFd input{}, output{}, error{};
};

/// Starts /bin/sh, whatever the login shell is. ssh never prompts for a password, and notices a dead node within ten
/// seconds. The caller has to wait for the process. The error is a sentence.
std::expected<RemoteProcess, std::string> start_remote_shell(const Host &host, RemoteUse use);

}  // namespace sempervivum::ctl
