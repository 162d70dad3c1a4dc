/// Judges the arguments of the daemon that are not options. keepalived ignores them and starts.
#pragma once

#include <string>

namespace sempervivum::daemon {

struct StrayArgument {
  std::string word;
  /// The word is a command of keepalivedctl.
  bool is_command = false;
  /// The word names a regular file other than `config_file`.
  bool is_other_file = false;
  /// The command line has no other word.
  bool is_alone = false;
  /// This argument or a later one is keepalivedctl itself, as in `podman run IMAGE keepalivedctl check`.
  bool names_ctl = false;
  /// The daemon would be started, and not only its file be tested.
  bool would_start = false;
  /// See ParsedOptions.
  std::string meant_option{};
};

struct StrayVerdict {
  /// The line for stderr.
  std::string message;
  bool prevents_start = false;
};

/// `stop`, keepalivedctl or one of its commands prevents the start, which would take the VIPs on a node that was
/// stopped for repair. So does `keepalived FILE`, which would run another file than it names. Any other command line
/// may be that of a service that has always run, and only gets a hint. `config_file` is the file that the daemon reads.
/// Pure.
StrayVerdict evaluate_stray_argument(const StrayArgument &argument, const std::string &config_file);

}  // namespace sempervivum::daemon
