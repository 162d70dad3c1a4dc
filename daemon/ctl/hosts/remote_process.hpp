/// Starts the process that runs a command line on a node: ssh(1), or a shell for this host.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>

#include "base/fd.hpp"
#include "daemon/ctl/hosts/remote.hpp"

namespace sempervivum::ctl {

/// Enough for the status of more than a thousand instances.
inline constexpr std::size_t max_remote_output = 64U << 20U;

enum class RemoteUse : std::uint8_t {
  /// The standard input is /dev/null.
  one_command,
  /// The standard input is a pipe, and ssh notices a dead node within ten seconds. The process leads a process group of
  /// its own, so that Ctrl-C does not end it.
  session,
};

struct RemoteProcess {
  pid_t pid = 0;
  /// Our ends of its standard streams. Only a session has `input`.
  base::UniqueFd input{}, output{}, error{};
};

/// The caller has to wait for the process. The error is a sentence.
std::expected<RemoteProcess, std::string> start_remote(const RemoteCommand &command, RemoteUse use);

}  // namespace sempervivum::ctl
