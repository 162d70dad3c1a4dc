#include "daemon/parent/run.hpp"

#include <grp.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/descriptor.hpp"
#include "base/retry.hpp"
#include "daemon/children/child_main.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/host/daemonise.hpp"
#include "daemon/host/net_namespace.hpp"
#include "daemon/host/pid_file.hpp"
#include "daemon/host/privileges.hpp"
#include "daemon/host/process_tuning.hpp"
#include "daemon/host/service_manager.hpp"
#include "daemon/log/logging.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/exit_code.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "daemon/options/socket_paths.hpp"
#include "daemon/options/version.hpp"
#include "daemon/parent/reload_preview.hpp"
#include "daemon/parent/saved_config.hpp"
#include "daemon/parent/supervisor.hpp"
#include "daemon/scripts/script_runner.hpp"
#include "event/side_thread.hpp"
#include "event/signals.hpp"
#include "vrrp/kernel/clean_up.hpp"
#include "vrrp/plan/firewall_plan.hpp"
#include "vrrp/track/process_events.hpp"

namespace sempervivum::daemon {
namespace {

std::string command_line(std::span<char *const> argv) {
  std::string line;
  for (const char *word : argv) line += fmt::format(" '{}'", word);
  return line;
}

/// Earlier releases had the sockets of a daemon with `-p /run/keepalived.pid` beside that file. Links keep those
/// paths working for as long as the result lives.
std::vector<SocketFile> link_former_sockets(const Options &options, const parser::ProcessSettings &settings) {
  std::vector<SocketFile> links;
  const auto usual = system_sockets();
  if (!options.parent_pid_file || control_socket_path(options, settings) != usual.control) return links;
  const auto former = sockets_beside(*options.parent_pid_file);
  for (const auto socket : {&SocketPaths::status, &SocketPaths::control}) {
    unlink((former.*socket).c_str());
    if (symlink((usual.*socket).c_str(), (former.*socket).c_str()) == 0) links.emplace_back(former.*socket);
  }
  return links;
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

constexpr std::chrono::seconds default_startup_script_timeout{10};

std::string describe_script_end(const base::RunResult &result) {
  using Kind = base::RunResult::Kind;
  switch (result.kind) {
    case Kind::exited: return fmt::format("exited with status {}", result.code);
    case Kind::signalled: return fmt::format("was ended by signal {}", result.code);
    case Kind::timed_out: return fmt::format("timed out and ended with signal or status {}", result.code);
    case Kind::not_started: return "could not be started: " + base::errno_text(result.code);
  }
  return {};
}

/// Runs startup_script or shutdown_script and waits for it.
///
/// At its timeout (10 s by default) the script gets SIGTERM, and SIGKILL two seconds later. A start that fails for a
/// shortage is repeated for as long as the timeout. A failure is logged. A SIGTERM to the parent ends the wait, but not
/// the script.
void run_and_wait(std::string_view what, const parser::OptionalCommand &script,
                  const std::optional<base::Duration> &timeout, const ResolvedCommands &commands, base::Log log) try {
  const auto command = script ? commands.find(*script, std::nullopt) : std::nullopt;
  if (!command) return;
  boost::asio::io_context io{1};
  if (const auto prepared = base::prepare_loop(io); !prepared)
    return log.warning("{} could not be started: {}", what, prepared.error().message());
  ScriptRunner runner{io};
  const auto limit = timeout.value_or(default_startup_script_timeout);
  const auto last_start = base::Clock::now() + limit;
  std::function<void()> start;
  base::Retry retry{io, [&start] { start(); }};
  start = [&] {
    runner.run(*command, limit, [&](const base::RunResult &result) {
      if (result.lacked_resources() && base::Clock::now() < last_start) return retry.schedule();
      if (!result.ok()) log.warning("{} {} {}", what, command->path, describe_script_end(result));
      io.stop();
    });
  };
  start();
  constexpr std::array end{SIGTERM};
  const event::SignalWatcher sigterm_watcher{io, end, [&io](const signalfd_siginfo &) {
                                               io.stop();
                                               kill(getpid(), SIGTERM);  // stays pending for the next watcher
                                             }};
  io.run();
} catch (const std::runtime_error &error) {
  log.warning("{} could not be started: {}", what, error.what());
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

constexpr std::string_view parent_ident = "Keepalived";
/// Limits the wait for the last log lines to reach a slow terminal or disk.
constexpr std::chrono::milliseconds parent_log_drain_timeout{500};

/// Returns whether SIGTERM has arrived within `time`.
bool is_terminated_within(std::chrono::seconds time) {
  sigset_t only_sigterm;
  sigemptyset(&only_sigterm);
  sigaddset(&only_sigterm, SIGTERM);
  const timespec timeout{.tv_sec = static_cast<time_t>(time.count()), .tv_nsec = 0};
  return sigtimedwait(&only_sigterm, nullptr, &timeout) == SIGTERM;
}

/// Runs the parent until it exits, or until a fork returns in a child.
class Parent {
 public:
  explicit Parent(const Options &options)
      : options_{options},
        manager_{ServiceManager::from_environment()},
        logging_{options, std::string{parent_ident}, Delivery::relayed},
        log_{logging_.log()} {}

  Outcome run(std::span<char *const> argv) {
    log_.info(messages::starting, product_line());
    log_.info(messages::running_on, kernel_line());
    log_.info(messages::command_line, command_line(argv));
    for (const auto &name : options_.without_effect) log_.warning("Option --{} has no effect in this version", name);
    auto outcome = run_checked();
    if (const auto *status = std::get_if<int>(&outcome)) {
      log_.info(messages::stopped, product_line());
      const bool drained = logging_.drain(parent_log_drain_timeout);
      launcher_.release(*status);
      if (!drained) _exit(*status);
    }
    return outcome;
  }

 private:
  Outcome run_checked() {
    if (const auto missing = missing_capabilities(); !missing.empty()) {
      log_.error("Missing {}: run as root or grant it", missing);
      return exit_permission;
    }
    if (!options_.foreground && !go_to_background()) return exit_fatal;
    auto loaded = load_configuration(options_);
    if (!loaded.shortage.empty()) log_.warning("The start is delayed and will be tried again: {}", loaded.shortage);
    while (!loaded.shortage.empty()) {
      if (is_terminated_within(std::chrono::seconds{1})) return exit_ok;
      loaded = load_configuration(options_);
    }
    // This is created after the fork into the background, because its file names contain the pid.
    saved_config_.emplace(options_).on_loaded(loaded);
    for (const auto &line : loaded.lines) log_.write(line.severity, "{}", line.text);
    if (loaded.exit_status != 0) {
      clean_up();
      return loaded.exit_status;
    }
    return run_configured(loaded.configuration);
  }

  /// Runs in a side process.
  LoadedConfiguration load_again(const ResolvedNames &first, const Configuration &running) {
    auto loaded = load_configuration(options_, first, &running);
    if (loaded.shortage.empty()) saved_config_->on_loaded(loaded);
    return loaded;
  }

  /// Without a configuration, only the options say where a predecessor's files are.
  void clean_up() {
    const auto space = network_namespace(options_, {});
    if (is_running(parent_pid_path(options_, {})) || (!space.empty() && !enter_network_namespace(space))) return;
    vrrp::clean_up(log_, saved_settings_path(options_, {}), vrrp::firewall_table({}));
  }

  bool go_to_background() {
    auto launcher = daemon::go_to_background();
    if (!launcher) {
      log_.error("Cannot go to the background: {}", launcher.error().message());
      return false;
    }
    launcher_ = std::move(*launcher);
    return true;
  }

  Outcome run_configured(const std::shared_ptr<Configuration> &configuration) {
    const auto &config = configuration->config;
    apply(config);
    const auto path = parent_pid_path(options_, config.process);
    if (is_running(path)) {
      log_.info(messages::already_running);
      return exit_ok;
    }
    auto pid_file = PidFile::write(path);
    if (!pid_file) {
      const bool locked = pid_file.error().code == EWOULDBLOCK;
      if (locked) log_.info(messages::already_running);
      if (!locked) log_.error(messages::pid_file_failed, path, pid_file.error().message());
      return locked ? exit_ok : exit_fatal;
    }
    if (!enter_namespace(config)) return exit_fatal;
    launcher_.release(exit_ok);
    if (!options_.foreground) detach_streams();
    return run_supervised(configuration);
  }

  Outcome run_supervised(const std::shared_ptr<Configuration> &configuration) {
    const auto &global = configuration->config.global;
    const auto &commands = configuration->commands;
    keep_privileges(union_of_privileges(configuration->config.process));
    // A thread keeps the capabilities and the namespace that its creator had.
    logging_.start_relays();
    warn_if_threads_fail(log_);
    run_and_wait("startup_script", global.startup_script, global.startup_script_timeout, commands, log_);
    const auto &process = configuration->config.process;
    const auto links = link_former_sockets(options_, process);
    Supervisor supervisor{
        options_,
        {status_socket_settings(options_, process, log_), {.path = control_socket_path(options_, process)}},
        log_,
        logging_.syslog(),
        manager_,
        configuration,
        [this, names = configuration->names](const Configuration &running) { return load_again(names, running); },
        [this](const Configuration &running, const std::string &file, ReloadRule rule) {
          return reload_preview(options_, running, file, rule);
        }};
    auto outcome = supervisor.run();
    if (std::holds_alternative<int>(outcome)) run_shutdown_script(supervisor.running());
    return outcome;
  }

  void run_shutdown_script(const Configuration &running) const {
    const auto &global = running.config.global;
    run_and_wait("shutdown_script", global.shutdown_script, global.shutdown_script_timeout, running.commands, log_);
  }

  void apply(const parser::Config &config) {
    logging_.rename(syslog_ident(parent_ident, options_, config.process));
    umask(options_.umask.value_or(config.global.umask.value_or(default_umask)));
    if (options_.core_dump) allow_core_dumps();
    if (options_.no_new_privileges) forbid_new_privileges();
    name_parent(config.global);
  }

  bool enter_namespace(const parser::Config &config) const {
    const auto name = network_namespace(options_, config.process);
    if (name.empty()) return true;
    const auto entered = enter_network_namespace(name);
    if (!entered) log_.error("Cannot {}", entered.error().message());
    return entered.has_value();
  }

  const Options &options_;
  ServiceManager manager_;
  std::optional<SavedConfig> saved_config_;
  Logging logging_;
  base::Log log_;
  Launcher launcher_;
};

}  // namespace

int run_daemon(const Options &options, std::span<char *const> argv) {
  drop_inherited_state();
  event::block_signals();
  umask(options.umask.value_or(default_umask));
  auto outcome = Parent{options}.run(argv);
  if (const auto *status = std::get_if<int>(&outcome)) {
    if (event::other_threads_running()) _exit(*status);
    return *status;
  }
  return run_child(options, std::get<ChildRole>(std::move(outcome)));
}

}  // namespace sempervivum::daemon
