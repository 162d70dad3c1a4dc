/// The configuration that the processes share. The parent reads it; a child inherits it at fork and receives a snapshot
/// at each reload.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/system_error.hpp"
#include "daemon/config/host_files.hpp"
#include "daemon/config/resolved_commands.hpp"
#include "daemon/config/resolved_names.hpp"
#include "daemon/config/session_report.hpp"
#include "daemon/options/options.hpp"
#include "parser/load.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

struct Configuration {
  parser::Config config;
  /// The scripts that may run, with their paths and users.
  ResolvedCommands commands;
  ResolvedNames names;
  /// The known states of the BFD sessions. The parent fills them in when it starts a child.
  KnownSessions sessions{};
  /// The holds and the maintenance of an earlier VRRP process (api/override_files.hpp), filled in like `sessions`.
  std::string overrides{};
  /// The preprocessed source, commands, names and files as bytes: the input of from_snapshot(). It contains secrets.
  std::string snapshot;
  /// One message per erroneous statement, independent of its position in the file. Only the parent has these.
  std::vector<std::string> errors;
  /// The configuration has already run on this node, so an interface that is missing now existed once and may return.
  bool has_run = false;
  /// A hash of the statements, and the seed of ${_RANDOM}. Only the parent has these.
  std::uint32_t digest = 0;
  std::uint32_t random_seed = 0;
  /// The scripts that do not run, and why. Only the parent has these.
  std::vector<UnusedScript> unused_scripts{};
  HostFiles files{};
  /// The first run of the track scripts that a handover continues waits for this time. It is filled in like `sessions`.
  base::Duration inherited_script_delay{};
  /// The file has reload_check_config, and failed -t when it was read. Only the parent knows that.
  bool has_failed_test = false;
  /// The child starts after a crash, or because a reload or a handover adds it. It is filled in like `sessions`.
  bool joins_running_daemon = false;
  /// It runs in place of the files that have this digest, whose edit was undone (previous_config.hpp). Only the parent
  /// knows that.
  std::optional<std::uint64_t> undone_files{};
};

/// What makes a reload fail. Each rule refuses less than the one before.
enum class ReloadRule : std::uint8_t {
  /// Any new error, and a silent loss. This suits an operator, who sees the reply and can correct the file.
  strict,
  /// An emptied file and a lost include too, but no other new errors than for `tolerant`. This is for the service's
  /// reload, whose caller sees a refusal, but may be a generator that always writes some wrong line.
  service,
  /// Only errors that would remove something that runs. A program that sends SIGHUP never learns of a refusal, so all
  /// its later changes would be lost too.
  tolerant,
  /// Nothing that can run. This is for an undo, whose configuration has run before.
  undo,
};

struct ConfigurationLine {
  base::Severity severity = base::Severity::info;
  std::string text;
};

struct LoadedConfiguration {
  /// Null if no part of the configuration can run.
  std::shared_ptr<Configuration> configuration{};
  /// The text with includes, parameters and repetitions expanded. It is set only with config_save_dir.
  std::string text{};
  /// The messages to log, in order and in keepalived's wording.
  std::vector<ConfigurationLine> lines{};
  /// The daemon's exit status if `configuration` is null.
  int exit_status = 0;
  /// Describes what the errors would remove from the running configuration. It is empty if nothing would be lost.
  std::string loss{};
  /// Names a shortage of the host that may have hidden files, scripts or users. Nothing else is set then, and the
  /// caller must read again later.
  std::string shortage{};
  /// Describes a loss that no error causes: "is empty" or "would lose the check chk of VI_1". It is empty without one.
  std::string silent_loss{};
  /// The kind and line of the first error that the running configuration does not have: "bad-number in line 7".
  std::string first_new_error{};
  /// The number of new errors if the facts of this host count too. Only a strict reload looks for them.
  std::size_t new_errors_on_host = 0;
  /// The verdict and the output of -t. It runs only if this file or the running one has reload_check_config.
  bool fails_test = false;
  std::string test_output{};
  /// The first findings that prevent a start, in the words of --check, and whether one has a place in a file.
  std::vector<std::string> fatal_findings{};
  bool has_fatal_statement = false;
  /// Why a trial or an undo has no configuration. Nothing else is set then.
  std::string failure{};
};

/// Returns the input for parser::load_snapshot(), which contains secrets. It is empty if the snapshot is damaged.
std::string_view source_of(const Configuration &configuration);

/// Reads the configuration files and the HostFiles, and checks the scripts. For `earlier`, see resolve_local_names().
/// In a reload, `running` is the configuration to be replaced.
LoadedConfiguration load_configuration(const Options &options, const std::optional<ResolvedNames> &earlier = {},
                                       const Configuration *running = nullptr, ReloadRule rule = ReloadRule::tolerant);

/// Checks the scripts of a configuration that has been parsed already, and reads the names of its routes.
LoadedConfiguration load_configuration(parser::Loaded parsed, const std::optional<ResolvedNames> &earlier);

/// Returns the 32-bit FNV-1a hash of the words and line ends of a source.
std::uint32_t digest_of(const parser::Source &source);

/// Reads the files and returns whether their statements differ from those of `running`. It may wait for a disk.
/// Returns nothing if a shortage leaves that unknown.
std::optional<bool> files_differ(const Options &options, const Configuration &running);

bool has_static_resources(const parser::Config &config);
/// Return whether the daemon runs a VRRP or a checker process with this configuration.
bool needs_vrrp(const parser::Config &config, const Options &options);
bool needs_checkers(const parser::Config &config, const Options &options);

/// Returns the initial session states for the BFD trackers. Without BFD (option -B) all sessions count as up.
KnownSessions known_sessions(const Configuration &configuration, const Options &options);

/// Checks the scripts and reads the HostFiles again, and returns lines for the log. It fails only for a shortage, and
/// then changes nothing.
base::SystemResult<std::vector<std::string>> read_host_files_again(Configuration &configuration);

/// Builds a configuration from the snapshot of another process. It reads no file.
std::expected<std::shared_ptr<Configuration>, std::string> from_snapshot(std::string snapshot);

/// Returns the number of errors that are in `after` but not in `before`.
std::size_t count_new_errors(std::vector<std::string> before, std::vector<std::string> after);

struct ReloadRefusal {
  /// The line for the log and for root, which may quote the configuration.
  std::string line;
  /// The cause for the event history, which any user may read.
  std::string cause;
};

/// Returns why a reload is refused, if it is. A child may still refuse the reload.
std::optional<ReloadRefusal> reason_to_refuse(const Configuration &running, const LoadedConfiguration &loaded,
                                              ReloadRule rule);

}  // namespace sempervivum::daemon
