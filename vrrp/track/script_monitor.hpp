/// Runs the vrrp_scripts and keeps their verdicts.
///
/// Each script runs at once and then on a fixed schedule, regardless of how long its runs take. The phases are spread
/// (script_phase.hpp), so that scripts with the same interval do not start together. A run is skipped if the previous
/// one has not ended. If that one reaches its timeout, the skipped run starts as soon as it has ended. A script that
/// survives the SIGTERM of its timeout may still exit with a result. The run fails when SIGKILL is due, however long
/// the script then takes to end.
///
/// A run that cannot execute the script has no result, and neither has a failure during a probation
/// (base/probation.hpp). The script keeps its verdict. If it has none, it is excused: its verdict is `good`, so that
/// nothing waits for it, and trouble() tells the difference. A probation that has ended does not return at a reload.
///
/// A run that cannot be started for lack of resources has no result. The script keeps its verdict, and the run is
/// repeated within a second or two, however long the interval is.
///
/// Thread: the protocol thread only. Nothing waits for a script.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/probation.hpp"
#include "base/problem.hpp"
#include "base/script.hpp"
#include "base/unsettled.hpp"
#include "base/wall_time.hpp"
#include "event/timers.hpp"
#include "vrrp/driver/early_callbacks.hpp"
#include "vrrp/driver/fault.hpp"
#include "vrrp/driver/tracking.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/track/script_trouble.hpp"

namespace sempervivum::vrrp {

/// Returns a text such as "exit status 1" or "timed out".
std::string describe(const base::RunResult &run);

/// The run that last changed a script's verdict.
struct VerdictChange {
  base::RunResult run;
  base::Moment at{};
};

class ScriptMonitor {
 public:
  /// Called with the name of a script whose verdict has changed.
  using Changed = std::function<void(const std::string &script)>;

  ScriptMonitor(boost::asio::io_context &io, base::ScriptRunner &runner, event::Timers &timers, base::Log log,
                Changed changed);
  ScriptMonitor(const ScriptMonitor &) = delete;
  ScriptMonitor &operator=(const ScriptMonitor &) = delete;
  ~ScriptMonitor();

  /// Replaces the set of scripts. A script with an unchanged name keeps its verdict and its count. If its command has
  /// changed, it runs at once, and a run of the old command no longer counts. The verdict is then inherited until a run
  /// of the new command agrees with it or changes it.
  void watch(const std::vector<ScriptPlan> &scripts, base::Instant now);
  /// Sets the probations that the next watch() applies.
  void set_probations(base::Probations probations) { probations_ = std::move(probations); }
  /// Takes the predecessor's verdicts(), on_probation() and inheriting() in a handover. Call it before the first
  /// watch().
  void restore(std::map<std::string, Verdict> verdicts, std::set<std::string> on_probation,
               std::set<std::string> inheriting = {});
  /// Lets the scripts with a restored verdict begin their schedule later. Call it before the first watch().
  void delay_restored_scripts(base::Duration delay) { restored_delay_ = delay; }
  /// Returns the names of the scripts that are excused, or whose probation has not ended.
  std::set<std::string> on_probation() const;
  /// Returns the names of the scripts whose verdict is not that of their present command.
  std::set<std::string> inheriting() const;
  /// Returns the verdicts of the watched scripts.
  std::map<std::string, Verdict> verdicts() const;
  /// Runs a script ahead of its schedule, which begins anew. Does nothing if it is running or not watched.
  void run_now(const std::string &script, base::Instant now);
  /// Lets a run that does not count take the place of an ordinary one, because a script need not expect to run twice
  /// at a time. `begin` is called once no run is in progress. A run that is then due waits for return_turn(), or for
  /// the script's timeout. Returns false if the turn is lent already, or the script is not watched.
  [[nodiscard]] bool lend_turn(const std::string &script, std::function<void()> begin);
  void return_turn(const std::string &script);
  /// Sets the function that is called after each result, and after `Changed`. It may be empty.
  void on_result(std::function<void()> callback) { on_result_ = std::move(callback); }
  /// Sets the function that is called after the first result of each script. It may be empty.
  void on_first_result(std::function<void()> callback) { on_first_result_ = std::move(callback); }
  /// Sets the function that is called when tells_role() changes for a script. It may be empty.
  void on_role_answer(std::function<void()> callback) { on_role_answer_ = std::move(callback); }
  /// Sets the function that is called when a run agrees with an inherited verdict. It may be empty.
  void on_confirmed(Changed callback) { on_confirmed_ = std::move(callback); }
  /// Starts no more runs, and keeps the verdicts.
  void stop();

  /// Returns unknown until the first run has ended, and for a script that is not watched.
  Verdict verdict(const std::string &script) const;
  /// Returns the rise and fall counter (tracking.hpp), or 0 for a script that is not watched.
  unsigned result(const std::string &script) const;
  bool is_running(const std::string &script) const;
  ScriptState state(const std::string &script) const;
  /// Returns nothing if the verdict is that of the last run, and that run had the present command and timeout.
  std::optional<base::Unsettled> unsettled(const std::string &script) const;
  /// Returns the number of runs that run_now() has started.
  std::uint64_t early_runs(const std::string &script) const;
  /// Returns nothing until a run in this process has changed the verdict.
  std::optional<VerdictChange> last_change(const std::string &script) const;
  ScriptTrouble trouble(const std::string &script) const;
  bool has_inherited_verdict(const std::string &script) const;
  /// Returns whether the script is a role check whose last run has answered, and has not hung or failed to run.
  bool tells_role(const std::string &script) const;
  bool is_role_fault(const Fault &fault) const {
    return fault.reason == FaultReason::tracked_script_failed && tells_role(fault.subject);
  }
  /// Returns why the last run had no result.
  std::optional<std::string> why_unrunnable(const std::string &script) const;
  /// Adds each script whose last run lacked resources, and each that has failed during a probation that has not ended.
  void add_problems(base::Problems &problems) const;

 private:
  class Watched;

  bool was_excused_before_handover(const std::string &script) const;

  boost::asio::io_context &io_;
  base::ScriptRunner &runner_;
  event::Timers &timers_;
  base::Log log_;
  Changed changed_;
  std::function<void()> on_result_;
  std::function<void()> on_first_result_;
  std::function<void()> on_role_answer_;
  Changed on_confirmed_;
  std::map<std::string, std::shared_ptr<Watched>> watched_;
  std::map<std::string, Verdict> restored_verdicts_;
  std::set<std::string> restored_probations_;
  std::set<std::string> restored_inheriting_;
  base::Duration restored_delay_{};
  base::Probations probations_;
};

}  // namespace sempervivum::vrrp
