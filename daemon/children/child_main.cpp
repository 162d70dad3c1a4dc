#include "daemon/children/child_main.hpp"

#include <sys/prctl.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/system/system_error.hpp>
#include <cerrno>
#include <memory>
#include <optional>
#include <system_error>
#include <tuple>

#include "base/descriptor.hpp"
#include "base/format.hpp"
#include "base/retry.hpp"
#include "base/shortage.hpp"
#include "daemon/children/bfd_process.hpp"
#include "daemon/children/checkers_process.hpp"
#include "daemon/children/child_process.hpp"
#include "daemon/children/vrrp_process.hpp"
#include "daemon/host/heap.hpp"
#include "daemon/host/pid_file.hpp"
#include "daemon/host/privileges.hpp"
#include "daemon/host/process_tuning.hpp"
#include "daemon/log/logging.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/log/syslog_sink.hpp"
#include "daemon/notify/messenger.hpp"
#include "daemon/options/exit_code.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "daemon/scripts/script_runner.hpp"
#include "event/side_thread.hpp"
#include "vrrp/track/process_events.hpp"

namespace sempervivum::daemon {
namespace {

/// Limits the wait for the last log lines to reach a slow terminal or disk.
constexpr std::chrono::milliseconds log_drain_timeout{200};
/// The time that a predecessor whose parent was killed gets to remove its VIPs.
constexpr std::chrono::seconds predecessor_timeout{5};

std::unique_ptr<Engine> make_engine(ChildRole &role, boost::asio::io_context &io, base::Log log, ScriptRunner &runner,
                                    Messenger &messenger, const Options &options, VrrpDescriptors descriptors) {
  const auto crashed_with = std::exchange(role.crashed_with, {});
  if (role.kind == ChildKind::checkers)
    return std::make_unique<CheckersProcess>(io, log, runner, messenger, options, crashed_with);
  if (role.kind == ChildKind::bfd) return std::make_unique<BfdProcess>(io, log, options);
  return std::make_unique<VrrpProcess>(io, log, runner, messenger, options, descriptors);
}

/// Returns a closed descriptor if the kernel refuses the socket.
base::UniqueFd open_process_events() {
  auto socket = vrrp::ProcessEvents::open_socket();
  return socket ? std::move(*socket) : base::UniqueFd{};
}

/// Logs a failure of the start, and sends its lines to the parent. Returns the exit status.
int report_start(const EngineStart &result, base::Log log, base::Fd parent) {
  if (result) return exit_ok;
  const auto &[status, lines] = result.error();
  for (const auto &line : lines) log.error("{}", line);
  // Without this message the parent names only the exit status.
  std::ignore = send_message(parent, {ControlMessage::Kind::start_failed, base::join(lines, "\n")});
  return status;
}

/// Writes a pid file that could not be written at the start. `pid_file` has no path once a handover has released it.
void write_pid_file_again(PidFile &pid_file, base::Retry &retry) {
  if (pid_file.path().empty()) return;
  auto written = PidFile::write(pid_file.path());
  if (written)
    pid_file = std::move(*written);
  else if (base::is_shortage(written.error().code))
    retry.schedule();
}

/// The BFD process parses packets from any host, and runs no scripts. The parent writes its files (parent/bfd_files).
base::SystemResult<void> leave_root(const Options &options, const parser::ProcessSettings &settings) {
  auto changed = change_user(privilege_set(ChildKind::bfd, settings));
  if (options.core_dump) prctl(PR_SET_DUMPABLE, 1);
  return changed;
}

int run_logged(const Options &options, ChildRole role, Logging &logging) {
  const auto log = logging.log();
  const auto parent = role.control.borrow();
  const auto fail = [&](const base::SystemError &error) {
    return report_start(cannot_run(exit_status_for(error.code), error.message()), log, parent);
  };
  // The start looks up interfaces and reads files. During a shortage they would seem to be missing.
  if (const auto probe = base::probe_for_shortage(); !probe) return fail(probe.error());
  const auto configuration = role.configuration;
  const auto path = child_pid_path(role.kind, options, configuration->config.process);
  if (const auto killed = wait_for_predecessor(path, predecessor_timeout))
    log.warning("Process {} has outlived its daemon, and still holds {}: killed", *killed, path);
  auto written = PidFile::write(path);
  if (!written) {
    const auto line = base::format(messages::pid_file_failed, path, written.error().message());
    // Another process holds the pid file. Other errors, such as a full disk, must not prevent a child's restart.
    if (written.error().code == EWOULDBLOCK)
      return report_start(std::unexpected(StartFailure{exit_fatal, {line}}), log, parent);
    log.error("{}", line);
  }
  auto pid_file = written ? std::move(*written) : PidFile::missing(path);
  if (role.kind == ChildKind::bfd)
    if (const auto left = leave_root(options, configuration->config.process); !left) return fail(left.error());
  // Only this thread uses the descriptors. Other threads only post, or write to an eventfd.
  boost::asio::io_context io{BOOST_ASIO_CONCURRENCY_HINT_UNSAFE_IO};
  if (const auto prepared = base::prepare_loop(io); !prepared) return fail(prepared.error());
  base::Retry pid_file_retry{io, [&] { write_pid_file_again(pid_file, pid_file_retry); }};
  if (!written && role.kind != ChildKind::bfd) pid_file_retry.schedule();
  std::optional<SyslogPump> pump;
  if (auto *syslog = logging.syslog()) pump.emplace(io, *syslog);
  ScriptRunner runner{io, ScriptRunner::ExitDetection::pidfd, log};
  Messenger messenger{io, log, runner.starter()};
  allow_many_files();
  const auto process_events = std::move(role.process_events);
  const auto lease = std::move(role.lease);
  const auto engine = make_engine(role, io, log, runner, messenger, options, {process_events.borrow(), lease.borrow()});
  ChildProcess process{io, log, std::move(role), *engine, runner, pid_file, options};
  return report_start(process.run(), log, parent);
}

/// Asio and some constructors report a failed system call by an exception.
int run_catching(const Options &options, ChildRole role, Logging &logging) {
  const auto exit_after = [&logging](const auto &error) {
    logging.log().error(messages::cannot_run, error.what());
    return base::is_shortage(error.code().value()) ? exit_shortage : exit_internal;
  };
  try {
    return run_logged(options, std::move(role), logging);
  } catch (const std::system_error &error) {
    return exit_after(error);
  } catch (const boost::system::system_error &error) {
    return exit_after(error);
  }
}

}  // namespace

int run_child(const Options &options, ChildRole role) {
  const auto &config = role.configuration->config;
  name_child(role.kind, config.global);
  if (role.kind == ChildKind::vrrp) role.process_events = open_process_events();
  const bool is_bfd = role.kind == ChildKind::bfd;
  keep_privileges(privilege_set(role.kind, config.process) | (is_bfd ? privileges_to_leave_root() : 0));
  if (is_bfd) forbid_new_privileges();
  if (role.kind == ChildKind::checkers) share_heap();
  int status = exit_ok;
  {
    Logging logging{options, syslog_ident(traits(role.kind).ident, options, config.process), Delivery::queued};
    status = run_catching(options, std::move(role), logging);
    if (!logging.drain(log_drain_timeout)) _exit(status);
  }
  if (event::other_threads_running()) _exit(status);
  return status;
}

}  // namespace sempervivum::daemon
