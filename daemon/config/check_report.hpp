/// `keepalived --check` and `keepalivedctl check`. They need no root and change nothing.
#pragma once

#include <span>
#include <string>

#include "daemon/options/options.hpp"
#include "parser/load.hpp"

namespace sempervivum::daemon {

/// Prints every finding with its position, its source line and a caret to stdout. Without findings it prints one line
/// on a terminal, and nothing elsewhere. Returns 1 if there is an error or, with strict, a warning; otherwise 0.
///
/// The files of a cluster's nodes are also compared with each other (parser/cluster/cluster.hpp), and are then not
/// checked against this host. FILE@ID is FILE as the node with that config id reads it. A file that the command line
/// names may be a pipe.
int run_check(const Options &options);

/// Does the same for the configurations of a cluster's nodes that are loaded already. `names` has one for each.
int check_nodes(std::span<const parser::Loaded> loaded, std::span<const std::string> names, const Options &options);

/// Like run_check(), for the file of this host's daemon and with that daemon's options. It also returns 1 if `-t` fails
/// here or the build lacks a configured feature, and says so on stderr if no error explains the status.
int run_host_check(const Options &options);

}  // namespace sempervivum::daemon
