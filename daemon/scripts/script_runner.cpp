#include "daemon/scripts/script_runner.hpp"

#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cerrno>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/descriptor.hpp"
#include "base/shell_status.hpp"
#include "daemon/scripts/crash_signal.hpp"

namespace sempervivum::daemon {
namespace {

/// Scripts do not inherit the variables that affect library loading or shell parsing, nor those of the service manager.
constexpr std::array<std::string_view, 5> hidden_variables{"IFS", "LD_PRELOAD", "LD_LIBRARY_PATH", "NOTIFY_SOCKET",
                                                           "WATCHDOG_USEC"};

/// How often a start that has outlasted its timeout is checked for a hang.
constexpr std::chrono::milliseconds overdue_start_interval{100};

/// Most notify scripts have ended by then, and need no descriptors for a CrashSignal.
constexpr std::chrono::milliseconds crash_signal_delay{250};

/// How often an adopted script is looked for, if it has no pidfd.
constexpr std::chrono::milliseconds adopted_script_interval{100};

std::chrono::seconds max_script_lifetime(base::Duration timeout) {
  if (timeout == base::Duration::zero()) return std::chrono::seconds{0};
  return std::chrono::ceil<std::chrono::seconds>(timeout) + ScriptRunner::grace;
}

/// A script that exits sooner after the SIGTERM of its timeout has been ended by it, whatever its trap returns.
constexpr std::chrono::milliseconds reaction_time{100};

/// By convention, a program that a signal has ended exits with 128 plus its number.
bool has_survived_timeout(const base::RunResult &result, base::Duration since_sigterm) {
  return result.kind == base::RunResult::Kind::exited && result.code != 128 + SIGTERM && since_sigterm > reaction_time;
}

bool is_failure_to_load(const base::RunResult &result) {
  if (result.kind == base::RunResult::Kind::signalled) return result.code == SIGSEGV;
  return result.kind == base::RunResult::Kind::exited && base::is_command_not_run(result.code);
}

}  // namespace

std::unique_ptr<base::Environment> script_environment() {
  return std::make_unique<base::Environment>(environ, hidden_variables);
}

struct ScriptRunner::Run {
  Run(boost::asio::io_context &io, const base::Command &command, base::Duration its_timeout, Done callback)
      : script{command.path, command.user},
        argv{command.argv},
        timeout{its_timeout},
        done{std::move(callback)},
        pidfd{io},
        timer{io},
        poll_timer{io} {}

  bool is_check() const { return timeout > base::Duration::zero(); }

  UnrunnableScripts::Script script;
  std::vector<std::string> argv;
  base::Duration timeout;
  /// Empty if the result is not needed, or has been reported.
  Done done;
  Started started;
  ScriptStarter::Id start = 0;
  /// 0 until the exec has completed.
  pid_t pid = 0;
  /// When the first signal of its timeout was sent.
  std::optional<base::Instant> timed_out;
  bool by_shell = false;
  bool is_tied = false;
  bool is_redirected = false;
  /// It is not a child of this process.
  bool is_adopted = false;
  std::unique_ptr<CrashSignal> crash_signal;
  base::Descriptor pidfd;
  boost::asio::steady_timer timer;
  boost::asio::steady_timer poll_timer;
  base::Lifeline lifeline;
};

ScriptRunner::ScriptRunner(boost::asio::io_context &io, ExitDetection exit_detection, base::Log log)
    : io_{io},
      exit_detection_{exit_detection},
      log_{log},
      unrunnable_{log},
      starter_{io, log},
      sigchld_retry_{io, [this] { watch_sigchld(); }} {}

ScriptRunner::~ScriptRunner() {
  for (const auto &run : runs_)
    if (run.is_tied && run.pid != 0) kill(run.pid, SIGTERM);
}

void ScriptRunner::run(const base::Command &command, base::Duration timeout, Done done) {
  submit(command, timeout, {}, std::move(done));
}

void ScriptRunner::run_redirected(const base::Command &command, base::Duration timeout, Redirections streams,
                                  Done done) {
  submit(command, timeout, std::move(streams), std::move(done))->is_redirected = true;
}

ScriptRunner::Position ScriptRunner::submit(const base::Command &command, base::Duration timeout, Redirections streams,
                                            Done done) {
  const auto run = runs_.emplace(runs_.end(), io_, command, timeout, std::move(done));
  auto request = request_for(command, timeout);
  request.streams = std::move(streams);
  run->start = starter_.start(std::move(request), on_started(run));
  if (timeout > base::Duration::zero()) arm(run, timeout, SIGTERM);
  return run;
}

void ScriptRunner::run_tied(const base::Command &command, Started started, Done done) {
  const auto run = runs_.emplace(runs_.end(), io_, command, base::Duration::zero(), std::move(done));
  run->is_tied = true;
  run->started = std::move(started);
  run->start = starter_.start(request_for(command, run->timeout), on_started(run));
}

void ScriptRunner::adopt(pid_t pid, std::function<void()> ended) {
  if (pid <= 0) return boost::asio::post(io_, lifeline_.guard(std::move(ended)));
  const auto run = runs_.emplace(runs_.end(), io_, base::Command{}, base::Duration::zero(),
                                 [ended = std::move(ended)](const base::RunResult &) { ended(); });
  run->pid = pid;
  run->is_tied = true;
  run->is_adopted = true;
  if (base::UniqueFd pidfd{static_cast<int>(syscall(__NR_pidfd_open, pid, 0))}) run->pidfd.assign(std::move(pidfd));
  arm_crash_signal(run);
  watch_adopted(run);
}

void ScriptRunner::terminate(pid_t pid) {
  if (pid > 0 && std::ranges::contains(runs_, pid, &Run::pid)) kill(pid, SIGTERM);
}

void ScriptRunner::watch_adopted(Position run) {
  if (run->pidfd.is_open()) return run->pidfd.when_readable([this, run] { finish(run, {}); });
  run->lifeline.call_after(run->poll_timer, adopted_script_interval, [this, run] {
    if (kill(run->pid, 0) != 0 && errno == ESRCH) return finish(run, {});
    watch_adopted(run);
  });
}

void ScriptRunner::let_scripts_outlive_process() {
  for (auto &run : runs_) {
    run.is_tied = false;
    run.crash_signal.reset();
  }
}

void ScriptRunner::end_checks() {
  ends_checks_ = true;
  for (const auto &run : runs_)
    if (run.is_check() && run.pid != 0) kill(-run.pid, SIGTERM);
}

void ScriptRunner::let_checks_finish() {
  for (auto run = runs_.begin(); run != runs_.end(); ++run)
    if (run->is_check() && run->pid != 0 && !run->timed_out) arm(run, grace, SIGTERM);
}

std::set<std::string> ScriptRunner::running_checks() const {
  std::set<std::string> paths;
  for (const auto &run : runs_)
    if (run.is_check()) paths.insert(run.script.first);
  return paths;
}

StartRequest ScriptRunner::request_for(const base::Command &command, base::Duration timeout) const {
  return {command, max_script_lifetime(timeout), exit_detection_ == ExitDetection::pidfd};
}

ScriptStarter::Started ScriptRunner::on_started(Position run) {
  return [this, run, is_check = run->is_check(), exists = lifeline_.watch()](StartResult spawned) {
    if (spawned && is_check && ends_checks_) kill(-spawned->pid, SIGTERM);
    if (!exists()) return;
    if (spawned) return begin(run, std::move(*spawned));
    finish(run, {base::RunResult::Kind::not_started, spawned.error().code});
  };
}

void ScriptRunner::begin(Position run, base::Spawned spawned) {
  run->pid = spawned.pid;
  run->by_shell = spawned.by_shell;
  if (spawned.pidfd) {
    run->pidfd.assign(std::move(spawned.pidfd));
    watch(run);
  } else {
    watch_sigchld();
  }
  if (run->is_tied) arm_crash_signal(run);
  if (run->started) run->started(run->pid);
  // The time in the queue does not count.
  if (run->timeout > base::Duration::zero() && !run->timed_out) arm(run, run->timeout, SIGTERM);
}

void ScriptRunner::watch(Position run) {
  run->pidfd.when_readable([this, run] {
    if (!collect(run)) watch(run);
  });
}

void ScriptRunner::arm_crash_signal(Position run) {
  run->lifeline.call_after(run->timer, crash_signal_delay, [this, run] {
    if (!run->is_tied) return;
    auto armed = CrashSignal::arm(run->pid);
    if (armed)
      run->crash_signal = std::move(*armed);
    else if (base::is_shortage(armed.error().code))
      arm_crash_signal(run);
    else
      log_.warning("The script with pid {} will keep running if the daemon crashes: {}", run->pid,
                   armed.error().message());
  });
}

/// Sends `signal` to the process group after `delay`, then SIGKILL every `kill_delay` until the script has exited.
void ScriptRunner::arm(Position run, base::Duration delay, int signal) {
  run->lifeline.call_after(run->timer, delay, [this, run, signal] {
    if (run->pid == 0) return interrupt_start(run, signal);
    run->timed_out = run->timed_out.value_or(base::Clock::now());
    kill(-run->pid, signal);
    arm(run, kill_delay, SIGKILL);
  });
}

void ScriptRunner::interrupt_start(Position run, int signal) {
  if (!starter_.interrupt(run->start, signal)) return arm(run, overdue_start_interval, signal);
  run->timed_out = run->timed_out.value_or(base::Clock::now());
  arm(run, kill_delay, SIGKILL);
  // Some file systems hold a process in spite of signals. The run stays in the list, to be reaped.
  if (signal == SIGKILL && run->done) std::exchange(run->done, nullptr)({base::RunResult::Kind::timed_out, SIGKILL});
}

bool ScriptRunner::collect(Position run) {
  auto result = base::reap(run->pid);
  if (!result) return false;
  using Kind = base::RunResult::Kind;
  if (is_failure_to_load(*result)) {
    if (const auto probed = starter_.probe(); !probed)
      result = {Kind::not_started, probed.error().code};
    else if (run->by_shell && result->kind == Kind::exited && !passed_by_shell_.contains({run->script, run->argv}))
      result->kind = Kind::shell_failed;
  }
  if (run->by_shell && run->is_check() && result->ok()) passed_by_shell_.emplace(run->script, run->argv);
  // The processes of the script may have ignored the SIGTERM that has ended it.
  if (run->timed_out && result->kind == Kind::signalled) kill(-run->pid, SIGKILL);
  finish(run, *result);
  return true;
}

void ScriptRunner::finish(Position run, base::RunResult result) {
  if (run->timed_out && !has_survived_timeout(result, base::Clock::now() - *run->timed_out))
    result.kind = base::RunResult::Kind::timed_out;
  if (!run->is_redirected && !run->is_adopted)
    unrunnable_.on_result(run->script, result, starter_.move_of(run->script.first, run->script.second));
  if (ends_checks_ && run->is_check()) run->done = nullptr;
  const auto done = std::move(run->done);
  runs_.erase(run);
  if (done) done(result);
}

// Until the signalfd can be created, each retry looks for scripts that have exited.
void ScriptRunner::watch_sigchld() {
  constexpr std::array number{SIGCHLD};
  try {
    if (!sigchld_) sigchld_.emplace(io_, number, [this](const signalfd_siginfo &) { collect_all(); });
    sigchld_retry_.reset();
  } catch (const std::system_error &) {
    sigchld_retry_.schedule();
  }
  // The script may have exited before the signal watcher existed.
  boost::asio::post(io_, lifeline_.guard([this] { collect_all(); }));
}

// A callback may add or remove runs, so the scan restarts after each one.
void ScriptRunner::collect_all() {
  for (auto run = runs_.begin(); run != runs_.end();) {
    const auto current = run++;
    if (current->pid != 0 && !current->is_adopted && !current->pidfd.is_open() && collect(current)) run = runs_.begin();
  }
}

}  // namespace sempervivum::daemon
