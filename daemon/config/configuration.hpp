/// The configuration as the processes pass it around: parsed once by the parent,
/// handed to children as a value at fork and as a snapshot at a reload.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/expected.hpp"
#include "base/log.hpp"
#include "daemon/config/resolved_commands.hpp"
#include "daemon/config/resolved_names.hpp"
#include "daemon/config/session_report.hpp"
#include "daemon/options/options.hpp"
#include "parser/load.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

struct Configuration {
  parser::Config config;
  /// Which of its commands may be run, and how.
  ResolvedCommands commands;
  ResolvedNames names;
  /// What BFD has found out so far; as the names, it comes later than the rest.
  KnownSessions sessions{};
  /// What operators have told an earlier VRRP process (api/order_record.hpp); as the names.
  std::string orders{};
  /// The preprocessed source, commands and names as bytes: the input of from_snapshot().
  std::string snapshot;
  /// A text for each statement that is wrong, the same wherever it stands; only in the parent.
  std::vector<std::string> mistakes;
  /// It has run here: what is missing now was there once, and may come back.
  bool proven = false;
  /// A hash of its statements, and the seed that ${_RANDOM} had; only in the parent.
  std::uint32_t digest = 0;
  std::uint32_t random_seed = 0;
};

struct ConfigurationLine {
  base::Severity severity = base::Severity::info;
  std::string text;
};

struct LoadedConfiguration {
  /// Null if not even a part of it can be run.
  std::shared_ptr<Configuration> configuration;
  /// What was read, with all includes, parameters and repetitions put in; only for config_save_dir.
  std::string text;
  /// Everything there is to say about it, in keepalived's words, in order.
  std::vector<ConfigurationLine> lines;
  /// What the daemon has to leave with when there is no configuration.
  int exit_status = 0;
  /// What its errors would take away from the running configuration; empty if nothing.
  std::string loss;
};

/// How the parser is to read the files the options name.
parser::SourceOptions source_options(const Options &options);

/// Reads the files the options name, and looks at the scripts they name. `earlier`: see survey_names().
/// For a reload, `running` is the configuration that it would replace.
LoadedConfiguration load_configuration(const Options &options, const std::optional<ResolvedNames> &earlier = {},
                                       const Configuration *running = nullptr);

/// Reads the files and returns whether their statements differ from those of `running`. It may wait for a disk.
bool files_differ(const Options &options, const Configuration &running);

/// What those who track sessions begin with. Without BFD (option -B) all count as up.
KnownSessions known_sessions(const Configuration &configuration, const Options &options);

/// Builds a configuration from the snapshot of another process. It reads no file.
base::Expected<std::shared_ptr<Configuration>, std::string> from_snapshot(std::string snapshot);

/// How many errors `after` has that `before` has not.
std::size_t new_mistakes(std::vector<std::string> before, std::vector<std::string> after);

/// Which new errors make a reload fail.
enum class ReloadRule : std::uint8_t {
  /// Any. For an operator who sees the answer and can correct the file.
  strict,
  /// Only those that would cost something that runs. A program that sends SIGHUP never learns of a
  /// refusal, so every later change would be lost with it.
  tolerant,
};

/// The log line that says why a reload is refused; empty if it is not. Children may still have reasons of their own.
std::string reason_to_refuse(const Configuration &running, const LoadedConfiguration &loaded, ReloadRule rule);

}  // namespace sempervivum::daemon
