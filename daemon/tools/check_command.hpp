/// --check, -t, --dump-config and --dump-schema.
///
/// None of them needs root or changes the system.
#pragma once

#include <string>

#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// Prints every finding with its position, its source line and a caret to stdout. Returns 1 if there is an error or,
/// with strict, a warning; otherwise 0. For wrong usage main() returns 2.
///
/// The files of a cluster's nodes are also compared with each other (parser/cluster/cluster.hpp), and are then not
/// checked against this host. FILE@ID is FILE as the node with that config id reads it.
int run_check(const Options &options);

/// Returns the findings that run_check() prints for the configuration file, without colours; empty if there are none.
std::string findings_of(const Options &options);

/// Prints the parsed configuration with all defaults to stdout. If it is not valid, prints the findings to stderr and
/// returns 1.
int run_dump(const Options &options);

/// Prints all keywords as JSON to stdout.
int run_schema();

/// -t, with keepalived's output format and exit statuses. It writes to stderr, or to the file that -t names.
int run_config_test(const Options &options);

}  // namespace sempervivum::daemon
