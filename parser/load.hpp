/// The parser's entry point: loads a configuration file into a Config and collects the findings about it.
///
///     DiskFiles files;
///     const auto loaded = load({.source = {.file = path, .built_ins = {.config_id = id}}}, files);
///     if (!loaded.runnable()) …
///     std::print(stderr, "{}", render(loaded.diagnostics, loaded.source));
///
/// A child process gets `loaded.source.serialise()` from its parent and calls
/// load_snapshot(), which reads no file.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "parser/check/checks.hpp"
#include "parser/check/old_releases.hpp"
#include "parser/findings/diagnostics.hpp"
#include "parser/model/model.hpp"
#include "parser/source/file_reader.hpp"
#include "parser/source/source.hpp"
#include "parser/source/source_reader.hpp"

namespace sempervivum::parser {

struct LoadOptions {
  SourceOptions source;
  /// Set by -t: rejects numbers with trailing text, as keepalived does with that option.
  bool testing = false;
  /// Used by the checks that inspect the host; null skips them. Must outlive the call.
  const HostFacts *host = nullptr;
  /// Skips check_config(), because this configuration was checked and reported before.
  bool known = false;
  /// Overrides the configuration's net_namespace.
  std::optional<std::string> net_namespace;
  /// Also reports the settings that limit the option --fast-failover.
  bool fast_failover = false;
  /// Reads and checks the key files of auth_hmac. It is not for the configuration of another node.
  bool reads_key_files = false;
  /// Also reports what changes with the switch from this keepalived.
  std::optional<ReplacedDaemon> replaced{};
};

struct Loaded {
  Config config;
  Diagnostics diagnostics;
  Source source;
  /// Empty if they were not read.
  KeyFiles key_files{};

  /// Whether there is no fatal finding, so that the daemon starts, as keepalived would.
  bool runnable() const { return !diagnostics.fatal(); }
  /// Whether there are no errors; warnings are allowed. --check and a reload test this.
  bool valid() const { return diagnostics.count(Severity::error) == 0; }
};

Loaded load(const LoadOptions &options, FileReader &files);

/// Loads the output of Source::serialise(). An invalid snapshot produces one fatal finding. `key_files` are those
/// that were read with the source, or null.
Loaded load_snapshot(std::string_view bytes, const LoadOptions &options, const KeyFiles *key_files = nullptr);

/// The default config id: a host name up to its first dot.
std::string config_id_of(std::string_view node_name);

}  // namespace sempervivum::parser
