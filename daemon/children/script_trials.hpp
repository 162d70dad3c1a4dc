/// Runs a vrrp_script once for `keepalivedctl try SCRIPT`, and replies with its output and its result.
///
/// The run uses the runner, the command and the timeout of the ordinary runs, and takes turns with them, but no tracker
/// sees its result. Neither a reload nor a client that goes away ends it, because a script that is interrupted may
/// leave its work half done.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <list>
#include <span>

#include "daemon/ipc/command.hpp"
#include "daemon/scripts/script_runner.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/track/script_monitor.hpp"

namespace sempervivum::daemon {

class ScriptTrials {
 public:
  /// Each trial holds a connection of control.sock, and half of those stay free for other commands.
  static constexpr std::size_t max_running = 4;

  ScriptTrials(boost::asio::io_context &io, ScriptRunner &runner);
  ~ScriptTrials();

  /// The body of `command` is the script's name. `scripts` are those that `monitor` runs.
  void begin(const ControlCommand &command, std::span<const vrrp::ScriptPlan> scripts, vrrp::ScriptMonitor &monitor,
             const ReplyCallback &answer);
  /// Replies for the scripts that still run, with their output so far.
  void stop();

 private:
  class Trial;

  boost::asio::io_context &io_;
  ScriptRunner &runner_;
  /// A trial stays for as long as its script runs or its pipe is open, and is removed by a later begin().
  std::list<Trial> trials_;
};

}  // namespace sempervivum::daemon
