/// Tells whoever has started the daemon how the start has ended: by standard error, and in the background also by the
/// moment and the status with which the start command returns.
///
/// A reason is logged where it is found. It is printed too, unless standard error already has the log's lines.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "daemon/host/launcher.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// Returns the advice to run --check with the options that decide how the file is read. `program` is argv[0], because
/// the `keepalived` in PATH may be the original, which --check would start. Pure.
std::string check_advice(std::string_view program, const Options &options);

class StartReport {
 public:
  explicit StartReport(const Options &options);

  void set_launcher(Launcher launcher) { launcher_ = std::move(launcher); }
  pid_t launcher_pid() const { return launcher_.pid(); }

  /// Prints a logged line about a problem that does not prevent the start. Call it before on_detached().
  void warn(std::string_view line) const;
  /// Adds a logged line about the failure of the start.
  void add_reason(std::string_view line);
  /// Adds a line that the log does not have.
  void add_advice(std::string_view line);
  /// Like add_reason(), but only for a terminal. Watchdogs in cron start a running daemon every minute.
  void add_reason_for_terminal(std::string_view line);

  /// The daemon has its pid file, and in the background its standard streams lead nowhere from now on. The start
  /// command waits only briefly for a startup_script, which may in turn wait for the end of that command.
  void on_detached(bool has_startup_script);
  /// The start command waits for the children, but a child that hangs must not hold up a boot.
  void on_starting_children();
  void on_started();
  /// The start has failed, and the daemon is stopping.
  void on_failing(int status);
  /// Prints the reasons and the advice, if the start has failed.
  void on_exit(int status);

 private:
  const Options &options_;
  Launcher launcher_;
  bool is_log_on_standard_error_;
  std::string text_;
};

}  // namespace sempervivum::daemon
