/// `keepalived --check` and `keepalivedctl check`. They need no root and change nothing.
#pragma once

#include <unistd.h>

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/fd.hpp"
#include "daemon/options/options.hpp"
#include "parser/load.hpp"

namespace sempervivum::daemon {

/// Prints a text that is the result of a command. Returns false, after a message, if the text is lost.
[[nodiscard]] bool print_result(std::string_view text, base::Fd stream = base::Fd{STDOUT_FILENO});

/// Returns whether the findings keep the daemon from starting on this host.
bool would_not_start(const parser::Loaded &file);

/// Prints every finding with its position, its source line and a caret to stdout. Without findings it prints one line
/// on a terminal, and nothing elsewhere. Returns 1 if there is an error or, with strict, a warning; otherwise 0.
///
/// Several files are also compared with each other (parser/cluster/cluster.hpp), and are not checked against this host.
/// With --check=host every file is, and what the host lacks fails the check. So does a file without VIPs and
/// virtual servers. Without a file, the default file is checked in that way, because it is this host's own.
/// FILE@ID is FILE as the node with that config id reads it. A file that the command line names may be
/// a pipe.
int run_check(const Options &options);

/// Does the same for the configurations of a cluster's nodes that are loaded already. `names` has one for each.
/// The line of success needs `hosts_pass`: every node has given its file, and none has failed its own check.
int check_nodes(std::span<const parser::Loaded> loaded, std::span<const std::string> names, bool hosts_pass,
                const Options &options);

/// Like run_check(), for the file of this host's daemon and with that daemon's options. It also returns 1 if this host
/// cannot provide a script, user, interface or feature that the daemon needs, or if a missing include leaves nothing
/// to run, and says so on stderr. `replaced` is that daemon, if it is a keepalived.
int run_host_check(const Options &options, const std::optional<parser::ReplacedDaemon> &replaced);

}  // namespace sempervivum::daemon
