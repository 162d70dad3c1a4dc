/// Runs scripts on the event loop: base::ScriptRunner on Asio and pidfds.
///
/// A run costs one vfork-style spawn in the thread of ScriptStarter, and one pidfd to wait on. On kernels without
/// pidfds it waits for SIGCHLD, which block_signals() has blocked.
///
/// On a timeout the script's whole process group is signalled. Scripts survive the daemon's exit, because one of them
/// may be restarting it. A script with a timeout also has its own kernel timer, which ends it at most `grace` after the
/// timeout.
///
/// Thread: one. Never blocks.
#pragma once

#include <boost/asio/io_context.hpp>
#include <list>
#include <memory>
#include <optional>

#include "base/lifeline.hpp"
#include "base/process.hpp"
#include "base/script.hpp"
#include "daemon/scripts/script_starter.hpp"
#include "event/signals.hpp"

namespace sempervivum::daemon {

/// Returns the daemon's environment without the variables that scripts must not inherit.
std::unique_ptr<base::Environment> script_environment();

class ScriptRunner final : public base::ScriptRunner {
 public:
  /// The delay between SIGTERM and SIGKILL.
  static constexpr std::chrono::seconds kill_delay{2};
  /// How long a script may outlive its timeout after the daemon has exited.
  static constexpr std::chrono::seconds grace{60};

  /// How the exit of a script is detected.
  enum class ExitDetection : unsigned char { pidfd, sigchld };

  explicit ScriptRunner(boost::asio::io_context &io, ExitDetection exit_detection = ExitDetection::pidfd);
  ~ScriptRunner() override;

  void run(const base::Command &command, base::Duration timeout, Done done) override;

  /// The number of scripts that are running or waiting to start.
  std::size_t running() const { return starting_ + runs_.size(); }

  /// Starts other programs through the same queue as the scripts, so that their order is kept.
  ScriptStarter &starter() { return starter_; }

 private:
  struct Run;
  using Position = std::list<Run>::iterator;

  void begin(base::Spawned spawned, base::Duration timeout, Done done);
  void watch(Position run);
  void arm(Position run, base::Duration delay, int signal);
  bool collect(Position run);
  void watch_sigchld();
  void collect_all();

  boost::asio::io_context &io_;
  ExitDetection exit_detection_;
  ScriptStarter starter_;
  std::size_t starting_ = 0;
  std::list<Run> runs_;
  std::optional<event::SignalWatcher> sigchld_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
