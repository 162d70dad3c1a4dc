/// Reads a configuration file, and checks it against this host. The daemon and keepalivedctl share this code,
/// so that they report the same findings.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/options/options.hpp"
#include "netlink/iproute_names.hpp"
#include "parser/load.hpp"

namespace sempervivum::daemon {

/// Returns the parser's options for the files that the command line names.
parser::SourceOptions source_options(const Options &options);

/// Returns the names of the main file and of the included files. It reads them all.
std::vector<std::string> files_to_read(const Options &options);
/// Returns the names of the files that a source was read from.
std::vector<std::string> file_names(const parser::Source &source);

/// What a file is checked for.
enum class CheckScope : unsigned char {
  /// The file, its key files, and the interfaces, addresses, users and scripts that it needs on this host.
  this_host,
  /// The same with the rules of -t.
  config_test,
  /// Only the file, because it may belong to another node.
  any_host,
};

/// Reads and checks `options.config_file` as a daemon with these options would read it. With `replaced`, the findings
/// include what changes with the switch from that keepalived.
parser::Loaded check_file(const Options &options, CheckScope scope, parser::FileReader &files,
                          const std::optional<parser::ReplacedDaemon> &replaced = {});

/// Returns what `keepalived --check` finds with these options.
parser::Loaded check_file(const Options &options, const std::optional<parser::ReplacedDaemon> &replaced = {});

/// The same for the preprocessed source of a running daemon. It lacks the findings about includes and parameters.
/// `names` replace those of iproute2's files.
parser::Loaded check_source(std::string_view snapshot, std::optional<netlink::IprouteNames> names = {});

}  // namespace sempervivum::daemon
