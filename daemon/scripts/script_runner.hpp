/// Runs scripts on the event loop: base::ScriptRunner on Asio and pidfds.
///
/// A run costs one vfork-style spawn in the thread of ScriptStarter, and one pidfd to wait on. On kernels without
/// pidfds it waits for SIGCHLD, which block_signals() has blocked.
///
/// On a timeout the script's whole process group is signalled. Scripts survive the daemon's exit, because one of them
/// may be restarting it. A script with a timeout also has its own kernel timer, which ends it at most `grace` after the
/// timeout. A script whose exec hangs times out too. If even SIGKILL does not end it, its result is reported anyway.
///
/// Only the scripts of run_tied() are signalled when the process ends: by the destructor, or after a crash by the
/// kernel (crash_signal.hpp). In a child process the scripts with a timeout are the checks.
///
/// A program that cannot be loaded exits with 126 or 127, or dies of SIGSEGV if memory runs out in the exec or in the
/// dynamic loader. If the host is short of resources at that moment, the result is `not_started` with that errno.
///
/// Thread: one. Never blocks.
#pragma once

#include <boost/asio/io_context.hpp>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/process.hpp"
#include "base/retry.hpp"
#include "base/script.hpp"
#include "daemon/scripts/script_starter.hpp"
#include "daemon/scripts/unrunnable_scripts.hpp"
#include "event/signals.hpp"

namespace sempervivum::daemon {

/// Returns the daemon's environment without the variables that scripts must not inherit.
std::unique_ptr<base::Environment> script_environment();

class ScriptRunner final : public base::ScriptRunner {
 public:
  /// How long a script may outlive its timeout after the daemon has exited.
  static constexpr std::chrono::seconds grace{60};

  /// How the exit of a script is detected.
  enum class ExitDetection : unsigned char { pidfd, sigchld };

  /// `log` receives the lines about scripts that cannot be run.
  explicit ScriptRunner(boost::asio::io_context &io, ExitDetection exit_detection = ExitDetection::pidfd,
                        base::Log log = {});
  ~ScriptRunner() override;

  void run(const base::Command &command, base::Duration timeout, Done done) override;
  void run_tied(const base::Command &command, Started started, Done done) override;
  void adopt(pid_t pid, std::function<void()> ended) override;
  void terminate(pid_t pid) override;
  /// Like run(), with other standard streams than /dev/null. The result does not change unrunnable().
  void run_redirected(const base::Command &command, base::Duration timeout, Redirections streams, Done done);
  /// Lets the scripts of run_tied() outlive this process, whose instances another one continues.
  void let_scripts_outlive_process();
  /// Sends SIGTERM to the process groups of the checks, also of those that have yet to start. No result of a check is
  /// reported afterwards.
  void end_checks();
  /// Gives the checks that are running `grace` in place of the rest of their timeouts. One may be restarting the
  /// daemon.
  void let_checks_finish();
  /// Returns the paths of the checks that are running, each once.
  std::set<std::string> running_checks() const;

  UnrunnableScripts &unrunnable() { return unrunnable_; }

  /// The number of scripts that are running or waiting to start.
  std::size_t running() const { return runs_.size(); }

  /// Starts other programs through the same queue as the scripts, so that their order is kept.
  ScriptStarter &starter() { return starter_; }

 private:
  struct Run;
  using Position = std::list<Run>::iterator;

  Position submit(const base::Command &command, base::Duration timeout, Redirections streams, Done done);
  StartRequest request_for(const base::Command &command, base::Duration timeout) const;
  ScriptStarter::Started on_started(Position run);
  void begin(Position run, base::Spawned spawned);
  void watch(Position run);
  void watch_adopted(Position run);
  void arm_crash_signal(Position run);
  void arm(Position run, base::Duration delay, int signal);
  void interrupt_start(Position run, int signal);
  [[nodiscard]] bool collect(Position run);
  void finish(Position run, base::RunResult result);
  void watch_sigchld();
  void collect_all();

  boost::asio::io_context &io_;
  ExitDetection exit_detection_;
  base::Log log_;
  UnrunnableScripts unrunnable_;
  /// The checks without `#!` that have passed, with their arguments. Each of their failures counts.
  std::set<std::pair<UnrunnableScripts::Script, std::vector<std::string>>> passed_by_shell_;
  /// The destructor of `starter_` still starts scripts, and reads this.
  bool ends_checks_ = false;
  ScriptStarter starter_;
  std::list<Run> runs_;
  std::optional<event::SignalWatcher> sigchld_;
  base::Retry sigchld_retry_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
