#include "daemon/parent/run.hpp"

#include <grp.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <new>
#include <optional>
#include <system_error>
#include <thread>
#include <tuple>
#include <utility>
#include <vector>

#include "base/retry.hpp"
#include "base/shortage.hpp"
#include "base/text.hpp"
#include "daemon/api/override_files.hpp"
#include "daemon/children/child_main.hpp"
#include "daemon/children/vrrp_process.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/config/previous_config.hpp"
#include "daemon/host/daemonise.hpp"
#include "daemon/host/ipvs_access.hpp"
#include "daemon/host/net_namespace.hpp"
#include "daemon/host/pid_file.hpp"
#include "daemon/host/privileges.hpp"
#include "daemon/host/process_tuning.hpp"
#include "daemon/host/sender_watch.hpp"
#include "daemon/host/service_manager.hpp"
#include "daemon/log/logging.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/exit_code.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "daemon/options/socket_paths.hpp"
#include "daemon/options/version.hpp"
#include "daemon/parent/awaited_script.hpp"
#include "daemon/parent/reload_preview.hpp"
#include "daemon/parent/saved_config.hpp"
#include "daemon/parent/start_delay.hpp"
#include "daemon/parent/start_report.hpp"
#include "daemon/parent/supervisor.hpp"
#include "event/side_thread.hpp"
#include "event/signals.hpp"
#include "vrrp/kernel/clean_up.hpp"
#include "vrrp/plan/firewall_plan.hpp"
#include "vrrp/track/process_events.hpp"

namespace sempervivum::daemon {
namespace {

std::string command_line(std::span<char *const> argv) {
  std::string line;
  for (const char *word : argv) line += base::format(" '{}'", word);
  return line;
}

/// Earlier releases had the sockets of a daemon with `-p /run/keepalived.pid` beside that file. Links keep those
/// paths working for as long as the result lives.
std::vector<SocketFile> link_former_sockets(const Options &options, const parser::ProcessSettings &settings) {
  std::vector<SocketFile> links;
  const auto defaults = system_sockets();
  if (!options.parent_pid_file || control_socket_path(options, settings) != defaults.control) return links;
  const auto former = sockets_beside(*options.parent_pid_file);
  for (const auto socket : {&SocketPaths::status, &SocketPaths::control}) {
    if (is_free_for_socket(former.*socket)) unlink((former.*socket).c_str());
    if (symlink((defaults.*socket).c_str(), (former.*socket).c_str()) == 0) links.emplace_back(former.*socket);
  }
  return links;
}

/// Earlier releases named the files of holds and maintenance after a relative -p as it was typed.
void adopt_former_overrides(const Options &options, const parser::ProcessSettings &settings) {
  const auto typed = options.typed_paths.find(parent_pid_path(options, settings));
  if (typed != options.typed_paths.end())
    move_override_files(sockets_beside(typed->second).control, control_socket_path(options, settings));
}

/// The mode and group of the socket control who may query the status.
SocketSpec status_socket_settings(const Options &options, const parser::ProcessSettings &settings, base::Log log) {
  SocketSpec place{.path = status_socket_path(options, settings)};
  const auto &who = options.status_for;
  if (who == "off") return {};
  if (who == "all") place.mode = 0666;
  if (who == "all" || who == "root") return place;
  const auto *group = getgrnam(who.c_str());
  if (group == nullptr) {
    log.warning("--status: there is no group {}; only root can query the status", who);
    return place;
  }
  place.mode = 0660;
  place.group = group->gr_gid;
  return place;
}

/// The parent needs the capabilities of all children, because they inherit them.
std::uint64_t union_of_privileges(const parser::ProcessSettings &settings) {
  std::uint64_t set = 0;
  for (const auto &child : child_table) set |= privilege_set(child.kind, settings);
  // Each VRRP process enters the network namespace of the process events once, before it drops its capabilities.
  if (vrrp::ProcessEvents::needs_setns()) set |= std::uint64_t{1} << CAP_SYS_ADMIN;
  return set;
}

/// Each child has fallbacks if threads cannot be created. The cause is logged only once, here.
void warn_if_threads_fail(base::Log log) {
  event::SideThread probe;
  const auto begun = probe.begin([] {});
  probe.join();
  if (begun) return;
  log.warning("Cannot {}. Scripts and log lines can delay adverts, and dumps, D-Bus and SNMP are not available",
              begun.error().message());
}

/// The pid files of the children count too, because a second start may lack the first one's -p, or have only that.
/// A stale pid file, as in a container that starts again, may name this daemon's own launcher.
bool is_another_daemon_running(const Options &options, const parser::Config &config, pid_t launcher) {
  const auto is_taken = [&](const ChildTraits &child) {
    return needs_child(child.kind, config, options) &&
           is_child_of_running_daemon(child_pid_path(child.kind, options, config.process));
  };
  const auto pid_file = parent_pid_path(options, config.process);
  return is_running(pid_file, launcher) || is_locked(pid_file) || std::ranges::any_of(child_table, is_taken);
}

/// The time that a daemon gets to begin its stop, if it has been signalled just before this start.
constexpr std::chrono::milliseconds predecessor_reaction_time{300};
/// This covers the stop scripts, child_wait_time and a shutdown_script, and is less than systemd allows for a start.
constexpr std::chrono::seconds predecessor_stop_timeout{85};
/// Scripts run at each start, and may restart the daemon. This limits such a loop to one start a second.
constexpr std::chrono::seconds min_lifetime_with_scripts{1};

constexpr std::string_view parent_ident = "Keepalived";
/// Limits the wait for the last log lines to reach a slow terminal or disk.
constexpr std::chrono::milliseconds parent_log_drain_timeout{500};

/// Runs the parent until it exits, or until a fork returns in a child.
class Parent {
 public:
  Parent(const Options &options, std::span<char *const> argv)
      : options_{options},
        argv_{argv},
        manager_{ServiceManager::from_environment()},
        logging_{options, std::string{parent_ident}, Delivery::relayed},
        log_{logging_.log()},
        start_delay_{options, log_},
        report_{options} {}

  ExitStatusOrChildRole run() {
    log_.info(messages::starting, product_line());
    log_.info(messages::running_on, kernel_line());
    log_.info(messages::command_line, command_line(argv_));
    if (const auto &refusal = logging_.file_refusal(); !refusal.empty()) report_.warn(refusal);
    for (const auto &name : options_.without_effect) log_.warning("Option --{} has no effect in this version", name);
    auto outcome = run_checked();
    sender_watch_.reset();
    pid_file_ = {};
    if (const auto *status = std::get_if<int>(&outcome)) {
      log_.info(messages::stopped, product_line());
      const bool drained = logging_.drain(parent_log_drain_timeout);
      if (drained || !options_.foreground) report_.on_exit(*status);
      if (*status == exit_ok) std::this_thread::sleep_until(earliest_exit_);
      stop_marker_ = {};
      if (!drained) _exit(*status);
    }
    return outcome;
  }

 private:
  /// Logs and reports why the start fails, and returns `status`.
  int fail(int status, const std::string &reason) {
    log_.error("{}", reason);
    report_.add_reason(reason);
    return status;
  }

  void warn(const std::string &line) const {
    log_.warning("{}", line);
    report_.warn(line);
  }

  int refuse_second_daemon() {
    log_.info(messages::already_running);
    report_.add_reason_for_terminal(messages::already_running);
    return exit_ok;
  }

  void advise_check() { report_.add_advice(check_advice(argv_.empty() ? "keepalived" : argv_.front(), options_)); }

  ExitStatusOrChildRole run_checked() {
    if (const auto missing = missing_capabilities(); !missing.empty())
      return fail(exit_permission, base::format("Missing {}: run as root or grant it", missing));
    if (!options_.foreground) {
      auto launcher = go_to_background([this](pid_t daemon) { manager_.continues_as(daemon); });
      if (!launcher) return fail(exit_fatal, "Cannot go to the background: " + launcher.error().message());
      report_.set_launcher(std::move(*launcher));
    }
    LoadedConfiguration loaded;
    const bool goes_on = start_delay_.repeat_while_short([&] {
      loaded = load_configuration(options_);
      return loaded.shortage.empty() ? Shortage{} : loaded.shortage;
    });
    if (!goes_on) return exit_ok;
    if (!loaded.shortage.empty()) return fail(exit_fatal, "The start has failed: " + loaded.shortage);
    // This is created after the fork into the background, because its file names contain the pid.
    saved_config_.emplace(options_).on_loaded(loaded);
    for (const auto &line : loaded.lines) log_.write(line.severity, "{}", line.text);
    if (loaded.exit_status != 0) {
      for (const auto &finding : loaded.fatal_findings) report_.add_reason(finding);
      if (loaded.has_fatal_statement) advise_check();
      clean_up();
      return loaded.exit_status;
    }
    return run_configured(std::move(loaded.configuration));
  }

  /// Runs in a side process.
  LoadedConfiguration load_again(const ResolvedNames &first, const Configuration &running, ReloadRule rule) {
    auto loaded = load_configuration(options_, first, &running, rule);
    if (!loaded.shortage.empty()) return loaded;
    saved_config_->on_loaded(loaded);
    write_test_log(running, loaded);
    return loaded;
  }

  /// Without a configuration, only the options say where a predecessor's files are.
  void clean_up() {
    if (!options_.release_vrrp) return;
    if (is_child_of_running_daemon(child_pid_path(ChildKind::vrrp, options_, {}))) return;
    const auto space = network_namespace(options_, {});
    if (is_running(parent_pid_path(options_, {})) || (!space.empty() && !enter_network_namespace(space))) return;
    vrrp::clean_up(log_, saved_settings_path(options_, {}), vrrp::firewall_table({}));
  }

  ExitStatusOrChildRole run_configured(std::shared_ptr<Configuration> configuration) {
    const auto &config = configuration->config;
    apply(config);
    if (const auto status = check_pid_options(config)) return *status;
    if (const auto status = become_only_daemon(config)) return *status;
    if (const auto status = enter_namespace(config)) return *status;
    if (!start_delay_.repeat_while_short([&] { return follow_undo(configuration); })) return exit_ok;
    report_.on_detached(static_cast<bool>(configuration->config.global.startup_script));
    start_delay_.on_detached();
    if (!options_.foreground) detach_streams();
    return run_supervised(configuration);
  }

  /// Replaces the configuration by the last good copy, if the files are those of an edit that was undone. The edit may
  /// have prepared the host for a change, such as a new name of an interface, with which only the files can start.
  Shortage follow_undo(std::shared_ptr<Configuration> &configuration) {
    const auto path = previous_config_file(control_socket_path(options_, configuration->config.process));
    auto copy = previous_config_at_start(path, options_, *configuration);
    if (!copy.shortage.empty()) return copy.shortage;
    if (copy.configuration && needs_vrrp(copy.configuration->config, options_) &&
        why_unrunnable(configuration->config).empty())
      copy.failure = why_unrunnable(copy.configuration->config);
    if (!copy.failure.empty()) {
      warn(base::format("The last good copy is not used, and {} runs: {}", options_.config_file, copy.failure));
    } else if (copy.configuration) {
      warn(
          base::format("The edit of {} was undone, so the last good copy runs. A reload applies the edit, and so does "
                       "a start after the files have changed",
                       options_.config_file));
      for (const auto &line : copy.lines) log_.write(line.severity, "{}", line.text);
      configuration = std::move(copy.configuration);
      apply(configuration->config);
    }
    return std::nullopt;
  }

  /// With other daemons, -c or -p names the configuration. Returns the exit status if a process needs such a file.
  std::optional<int> check_pid_options(const parser::Config &config) {
    std::vector<std::pair<std::optional<std::string>, bool>> files{{options_.parent_pid_file, true}};
    for (const auto &child : child_table)
      files.emplace_back(options_.*child.given_pid_file, needs_child(child.kind, config, options_));
    for (const auto &[path, is_needed] : files) {
      const auto checked = path ? check_pid_file(*path) : base::SystemResult<void>{};
      if (checked) continue;
      const auto line = base::format("Cannot {}. -p, -r, -c and -b name pid files, and -f names the configuration",
                                     checked.error().action);
      if (is_needed) return fail(exit_fatal, line);
      warn(line);
    }
    return std::nullopt;
  }

  /// Waits for a predecessor that is stopping. Returns the exit status if the daemon cannot go on.
  std::optional<int> become_only_daemon(const parser::Config &config) {
    const auto marker = stop_marker_path(options_, config.process);
    const auto runs = [&] { return is_another_daemon_running(options_, config, report_.launcher_pid()); };
    const auto stops = [&] { return is_locked(marker); };
    if (!start_delay_.wait_while([&] { return runs() && !stops(); }, predecessor_reaction_time)) return exit_ok;
    if (stops()) {
      log_.info("Waiting for the previous daemon to stop");
      // A stop or a reload during the wait must reach this daemon.
      offer_pid(parent_pid_path(options_, config.process));
    }
    // The stop scripts may wait for a script, and are then waited for.
    const auto stop_timeout = predecessor_stop_timeout + 2 * options_.notify_wait.value_or(base::Duration{});
    if (!start_delay_.wait_while([&] { return runs() && stops(); }, stop_timeout)) return exit_ok;
    if (runs()) return refuse_second_daemon();
    if (const auto status = take_pid_file(parent_pid_path(options_, config.process))) return status;
    // The predecessor may still wait for its earliest exit. With the pid file, this daemon can be stopped meanwhile.
    if (!start_delay_.wait_while(stops, min_lifetime_with_scripts)) return exit_ok;
    return std::nullopt;
  }

  /// Without the marker a successor is refused, as if this daemon were not stopping.
  ///
  /// An init script starts nothing while the system's pid file names a process. So the pid moves to the marker, unless
  /// the sender of the signal may be waiting: a loop that reads the file again takes an empty one for the exit. So does
  /// OpenStack Neutron, which has pid files of its own. The file stays, for programs that wait until it is gone.
  void mark_as_stopping(const parser::ProcessSettings &settings, pid_t sender) {
    auto marker = PidFile::lock(stop_marker_path(options_, settings));
    if (!marker) return;
    stop_marker_ = std::move(*marker);
    std::error_code missing;
    if (sender == 0 || !std::filesystem::equivalent(pid_file_.path(), system_pid_path(), missing)) return;
    sender_watch_.emplace(sender, log_, [this] {
      // On a full disk the restart matters more than the wait of a second stop command.
      std::ignore = stop_marker_.write_pid();
      pid_file_.withdraw_pid();
    });
  }

  /// Returns the exit status if the daemon cannot go on. It does go on if the disk is too full for the pid.
  std::optional<int> take_pid_file(const std::string &path) {
    base::SystemResult<PidFile> file;
    const auto is_busy = [&file] { return !file && file.error().code == EWOULDBLOCK; };
    const auto lock = [&] {
      file = PidFile::lock(path);
      return is_busy() ? Shortage{} : shortage_of(file);
    };
    if (!start_delay_.repeat_while_short(lock)) return exit_ok;
    if (is_busy()) return refuse_second_daemon();
    const auto written = file ? file->write_pid() : std::unexpected(file.error());
    if (!written) {
      const auto line = base::format(messages::pid_file_failed, path, written.error().message());
      if (!file || !shortage_of(written)) return fail(exit_fatal, line);
      log_.error("{}", line);
    }
    pid_file_ = std::move(*file);
    lacks_pid_ = !written;
    return std::nullopt;
  }

  ExitStatusOrChildRole run_supervised(const std::shared_ptr<Configuration> &configuration) {
    const auto &global = configuration->config.global;
    const auto &commands = configuration->commands;
    if (!commands.empty()) earliest_exit_ = base::Clock::now() + min_lifetime_with_scripts;
    keep_privileges(union_of_privileges(configuration->config.process));
    // A thread keeps the capabilities and the namespace that its creator had. ThreadSanitizer would check no child of a
    // process that has this thread.
    if (!event::has_thread_sanitizer) logging_.start_relays();
    warn_if_threads_fail(log_);
    const auto run_startup_script = [&] {
      return run_and_wait("startup_script", global.startup_script, global.startup_script_timeout, *configuration, log_);
    };
    if (!start_delay_.repeat_while_short(run_startup_script)) return exit_ok;
    if (global.startup_script && start_delay_.is_stopped()) return stop_without_children(*configuration);
    report_.on_starting_children();
    adopt_former_overrides(options_, configuration->config.process);
    const auto links = link_former_sockets(options_, configuration->config.process);
    std::optional<Supervisor> supervisor;
    if (!start_delay_.repeat_while_short([&] { return follow_startup_script(*configuration); }) ||
        !start_delay_.repeat_while_short([&] { return create(supervisor, configuration); }))
      return stop_without_children(*configuration);
    base::Retry pid_retry{supervisor->loop(), [&] {
                            if (!pid_file_.write_pid()) pid_retry.schedule();
                          }};
    if (lacks_pid_) pid_retry.schedule();
    auto outcome = supervisor->run(
        {.started = [this] { report_.on_started(); },
         .start_failed = [this](int status, std::string_view lines) { on_child_failed(status, lines); },
         .stopping = [&](pid_t sender) { mark_as_stopping(supervisor->running().config.process, sender); }});
    if (std::holds_alternative<int>(outcome)) run_shutdown_script(supervisor->running());
    return outcome;
  }

  int stop_without_children(const Configuration &configuration) {
    mark_as_stopping(configuration.config.process, 0);
    run_shutdown_script(configuration);
    return exit_ok;
  }

  void on_child_failed(int status, std::string_view lines) {
    while (!lines.empty()) report_.add_reason(base::take_field(lines, '\n'));
    if (status == exit_config) advise_check();
    report_.on_failing(status);
  }

  /// The startup script may have installed other scripts, or keys.
  Shortage follow_startup_script(Configuration &configuration) {
    if (!configuration.config.global.startup_script) return std::nullopt;
    const auto lines = read_host_files_again(configuration);
    if (!lines) return shortage_of(lines);
    for (const auto &line : *lines) log_.info("{}", line);
    return std::nullopt;
  }

  Shortage create(std::optional<Supervisor> &supervisor, const std::shared_ptr<Configuration> &configuration) try {
    const auto &process = configuration->config.process;
    // The lookup of the status socket's group would report a shortage as "not found".
    if (auto shortage = shortage_of(base::probe_for_shortage())) return shortage;
    supervisor.emplace(
        options_,
        OperatorSockets{status_socket_settings(options_, process, log_),
                        {.path = control_socket_path(options_, process)}},
        log_, logging_.syslog(), manager_, configuration,
        [this, names = configuration->names](const Configuration &running, ReloadRule rule) {
          return load_again(names, running, rule);
        },
        [this](const Configuration &running, const std::string &file, ReloadRule rule,
               const vrrp::RunningResults &results) { return reload_preview(options_, running, file, rule, results); });
    return std::nullopt;
  } catch (const std::system_error &error) {
    if (!base::is_shortage(error.code().value())) throw;
    return error.what();
  } catch (const std::bad_alloc &) {
    return "out of memory";
  }

  void run_shutdown_script(const Configuration &running) const {
    const auto &global = running.config.global;
    const auto shortage =
        run_and_wait("shutdown_script", global.shutdown_script, global.shutdown_script_timeout, running, log_);
    if (shortage) log_.warning("shutdown_script could not be started: {}", *shortage);
  }

  void apply(const parser::Config &config) {
    logging_.rename(syslog_ident(parent_ident, options_, config.process));
    umask(options_.umask.value_or(config.global.umask.value_or(default_umask)));
    if (options_.core_dump) allow_core_dumps();
    if (options_.no_new_privileges) forbid_new_privileges();
    name_parent(config.global);
  }

  /// Returns the exit status if the daemon cannot go on.
  std::optional<int> enter_namespace(const parser::Config &config) {
    const auto name = network_namespace(options_, config.process);
    if (name.empty()) return std::nullopt;
    base::SystemResult<void> entered;
    const auto enter = [&] {
      entered = enter_network_namespace(name);
      return shortage_of(entered);
    };
    if (!start_delay_.repeat_while_short(enter)) return exit_ok;
    if (entered) return std::nullopt;
    return fail(exit_fatal, "Cannot " + entered.error().message());
  }

  const Options &options_;
  std::span<char *const> argv_;
  ServiceManager manager_;
  std::optional<SavedConfig> saved_config_;
  Logging logging_;
  base::Log log_;
  StartDelay start_delay_;
  StartReport report_;
  PidFile pid_file_;
  bool lacks_pid_ = false;
  PidFile stop_marker_;
  std::optional<SenderWatch> sender_watch_;
  base::Instant earliest_exit_;
};

}  // namespace

int run_daemon(Options options, std::span<char *const> argv) {
  drop_inherited_state();
  event::block_signals();
  umask(options.umask.value_or(default_umask));
  if (options.run_all && options.run_checkers) options.has_ipvs = may_have_ipvs();
  auto outcome = Parent{options, argv}.run();
  if (const auto *status = std::get_if<int>(&outcome)) {
    if (event::other_threads_running()) _exit(*status);
    return *status;
  }
  return run_child(options, std::get<ChildRole>(std::move(outcome)));
}

}  // namespace sempervivum::daemon
