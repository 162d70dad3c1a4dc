/// The command line: keepalived's letters and long names, read by getopt_long.
///
/// One constexpr table (option_table()) declares every option; the parser, the help text and the documentation are
/// generated from it. Differences from keepalived: `--check[=strict|host|json|sarif|sarif-merged]` validates the
/// configuration (in keepalived it is the long form of -C), and the long form of -C is `--checkers-only`.
///
/// Parsing is a pure function of argv. It continues after a wrong option, so that all errors are reported; the exit
/// status is then 1.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/command_line.hpp"
#include "daemon/options/install_paths.hpp"
#include "vrrp/plan/await_link.hpp"
#include "vrrp/plan/reset_connections.hpp"

namespace sempervivum::daemon {

enum class Action : unsigned char {
  run,
  print_usage,
  print_version,
  print_signal,
  check,
  config_test,
  dump_config,
  dump_schema,
};

/// The output format of --check and --dump-config.
enum class Style : unsigned char { text, json, json_merged, sarif, sarif_merged };

struct Options {
  Action action = Action::run;

  std::string config_file = default_config_file;
  /// Whether the command line names the file. If it does not, main() takes one of default_config_files().
  bool config_file_given = false;
  /// -i; the default is the node name up to its first dot. An empty ID matches no `@ID` line.
  std::optional<std::string> config_id;
  bool all_config = false;
  /// Variables for ${_ENV NAME}, which take precedence over this process's. keepalivedctl fills in those of the daemon.
  std::map<std::string, std::string, std::less<>> environment;

  bool run_vrrp = true;
  bool run_checkers = true;
  bool run_bfd = true;
  bool run_all = false;
  /// False if a start with --all has found no IPVS. The checker process then starts only for a virtual server.
  bool has_ipvs = true;

  bool foreground = false;
  bool respawn = true;
  bool ignore_sigint = false;
  /// --handover: how long VRRP and the checks keep running for a successor after the daemon is stopped.
  std::optional<std::chrono::seconds> handover;
  /// --no-new-privileges: scripts cannot gain privileges.
  bool no_new_privileges = false;
  bool core_dump = false;
  /// -d: each child logs its configuration at the start and at every reload.
  bool dump_conf = false;
  /// False with -V: at stop the VIPs stay configured and no advert with priority 0 is sent.
  bool release_vrrp = true;
  /// --hold-addresses=always: at stop the VIPs stay until a peer has taken over, even if scripts or FIFOs are notified
  /// of the stop.
  bool always_hold_addresses = false;
  /// --fast-failover: how long a port may be closed before the track scripts run.
  std::optional<base::Duration> fast_failover;
  /// --notify-wait: how long a notify script is waited for.
  std::optional<base::Duration> notify_wait;
  vrrp::ResetConnections reset_connections = vrrp::ResetConnections::automatic;
  vrrp::AwaitLink await_link = vrrp::default_await_link;
  /// False with --no-examination: a master neither probes nor captures packets to look for a second master.
  bool examine_masters = true;
  /// False with -I: at stop the services and servers stay in IPVS.
  bool release_ipvs = true;
  /// -a: added and removed addresses are logged.
  bool log_addresses = false;
  std::optional<mode_t> umask;
  std::optional<std::string> net_namespace;

  /// --role-check: the names of the vrrp_scripts that fail on a healthy standby.
  std::vector<std::string> role_checks;
  /// --status: the users who may query the status: all, root, off (none), or a group.
  std::string status_for = "all";

  /// -x: enables all of SNMP, regardless of the configuration.
  bool snmp = false;
  /// -A; it applies if the configuration sets no socket.
  std::optional<std::string> snmp_socket;

  std::optional<std::string> parent_pid_file;
  std::optional<std::string> vrrp_pid_file;
  std::optional<std::string> checkers_pid_file;
  std::optional<std::string> bfd_pid_file;
  /// The paths that make_paths_absolute() has changed, each with its form on the command line. Releases before 1.3
  /// have named their handover sockets and stored files after that form.
  std::map<std::string, std::string> typed_paths;

  bool log_console = false;
  /// The number of -D options.
  unsigned log_detail = 0;
  bool syslog = true;
  /// The syslog facility; LOG_DAEMON by default.
  int facility = 3 << 3;
  std::optional<std::string> log_file;
  bool flush_log_file = false;

  /// --color: whether --check uses colours. If empty, it does on a terminal unless NO_COLOR is set.
  std::optional<bool> colours;
  /// The FILE arguments of --check. If there are none, it checks config_file.
  std::vector<std::string> files_to_check;
  /// --check=strict: warnings count as errors.
  bool check_strict = false;
  /// --check=host: each file has to run on this host.
  bool check_host = false;
  /// --check=json, --check=sarif, --dump-config=json.
  Style style = Style::text;
  /// -tFILE: the file that receives the messages instead of stderr.
  std::optional<std::string> test_log;
  /// The signal number that --signum prints.
  int signal = 0;
  /// Long names of options that were given and have no effect in this version.
  std::vector<std::string> without_effect;
};

struct ParsedOptions {
  Options options;
  /// Errors for stderr; any of them makes the program exit.
  std::vector<std::string> errors;
  /// Warnings for stderr, which do not affect the exit status.
  std::vector<std::string> remarks;
  /// The arguments that are not options.
  std::vector<std::string> unexpected;
  /// An option with the argument that follows it, as the user has probably meant them: "--handover=10".
  std::string meant_option;
};

using base::Argument;

struct OptionRow {
  char letter = 0;  // 0: long name only
  const char *name = nullptr;
  Argument argument = Argument::none;
  std::string_view argument_name;
  std::string_view help;
  void (*apply)(ParsedOptions &parsed, std::string_view value) = nullptr;
};

std::span<const OptionRow> option_table();

/// Splits a command line into options and arguments, and applies none. Its rows are those of option_table().
base::CommandLine read_options(std::span<char *const> argv);

/// `argv` includes the program name.
ParsedOptions parse_options(std::span<char *const> argv);

/// Returns the text that -h prints.
std::string usage_text();

/// Returns the signal number for STOP, RELOAD, DATA, STATS, STATS_CLEAR or JSON.
std::optional<int> signal_number(std::string_view word);

/// Returns syslog's facility bits for 0..7, local0..local7, user or daemon.
std::optional<int> facility_number(std::string_view word);

}  // namespace sempervivum::daemon
