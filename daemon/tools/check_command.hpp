/// -t, --dump-config and --dump-schema.
///
/// None of them needs root or changes the system.
#pragma once

#include <string>

#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// Returns the findings that --check prints for the configuration file, without colours; empty if there are none.
std::string findings_of(const Options &options);

/// Prints the parsed configuration with all defaults to stdout. If it is not valid, prints the findings to stderr and
/// returns 1.
int run_dump(const Options &options);

/// Prints all keywords as JSON to stdout.
int run_schema();

/// -t, with keepalived's output format and exit statuses. It writes to stderr, or to the file that -t names.
/// An executable or piped file is a copy of a configuration, and fails only if the daemon would not start with it.
int run_config_test(const Options &options);

}  // namespace sempervivum::daemon
