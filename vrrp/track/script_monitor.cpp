#include "vrrp/track/script_monitor.hpp"

#include <algorithm>
#include <utility>

#include "base/escape.hpp"
#include "base/retry.hpp"
#include "base/shell_status.hpp"
#include "vrrp/plan/messages.hpp"
#include "vrrp/plan/plan_diff.hpp"
#include "vrrp/track/script_phase.hpp"

namespace sempervivum::vrrp {
namespace {

using RunKind = base::RunResult::Kind;

/// Describes a failed run in keepalived's wording.
std::string failure(const base::RunResult &result) {
  switch (result.kind) {
    case RunKind::exited: return base::format("failed (exited with status {})", result.code);
    case RunKind::signalled: return base::format("failed (due to signal {})", result.code);
    case RunKind::timed_out: return "timed_out";
    case RunKind::not_started:
    case RunKind::excused:
    case RunKind::shell_failed: break;
  }
  return "failed";
}

/// Explains the exit statuses that a shell gives for a command that it could not run. Empty for any other result.
std::string_view shell_status_meaning(const base::RunResult &run) {
  if (run.kind != RunKind::exited) return {};
  if (run.code == base::command_not_executable) return "a command in the script could not be executed";
  return run.code == base::command_not_found ? "a command in the script was not found" : "";
}

}  // namespace

std::string describe(const base::RunResult &run) {
  if (const auto meaning = shell_status_meaning(run); !meaning.empty())
    return base::format("exit status {} ({})", run.code, meaning);
  switch (run.kind) {
    case RunKind::exited: return base::format("exit status {}", run.code);
    case RunKind::signalled: return base::format("ended by signal {}", run.code);
    case RunKind::timed_out: return "timed out";
    case RunKind::not_started:
    case RunKind::excused:
    case RunKind::shell_failed: break;
  }
  return "cannot be run: " + base::why_not_run(run);
}

/// One script with its schedule, its current run and its verdict.
class ScriptMonitor::Watched : public std::enable_shared_from_this<Watched> {
 public:
  Watched(ScriptMonitor &monitor, ScriptPlan plan, base::Instant now)
      : monitor_{monitor},
        plan_{std::move(plan)},
        tracker_{plan_.rise, plan_.fall, plan_.init_fail},
        delayed_run_{monitor.timers_, [this](base::Instant now) { run(now); }},
        next_run_{monitor.timers_, [this](base::Instant now) { run_due(now); }},
        timeout_{monitor.timers_, [this](base::Instant) { report({RunKind::timed_out, 0}); }},
        loan_limit_{monitor.timers_, [this](base::Instant) { return_turn(); }},
        retry_{monitor.io_, [this] { run_again(); }},
        probation_{configured_probation()},
        configured_at_{now} {}

  const ScriptPlan &plan() const { return plan_; }
  Verdict verdict() const { return tracker_.verdict(); }
  unsigned result() const { return tracker_.result(); }
  bool is_running() const { return running_; }
  const std::optional<VerdictChange> &last_change() const { return last_change_; }
  ScriptState state() const { return {tracker_.settled_verdict(), plan_.interval, result_from_, plan_.fall}; }
  std::uint64_t early_runs() const { return early_runs_; }
  int shortage() const { return shortage_; }
  bool is_on_probation() const { return probation_ || is_excused_; }
  bool has_inherited_verdict() const { return has_inherited_verdict_; }
  /// A successor learns at its first run whether the script can be run, and must not preempt before.
  bool passes_on_old_verdict() const { return !is_excused_ && (has_inherited_verdict_ || lacks_result_); }
  bool tells_role() const { return plan_.is_role_check && has_answered_ && !is_excused_; }

  ScriptTrouble trouble() const {
    if (!is_excused_) return lacks_result_ ? ScriptTrouble::cannot_run : ScriptTrouble::none;
    return has_started_ ? ScriptTrouble::never_worked : ScriptTrouble::never_found;
  }

  std::optional<base::Unsettled> unsettled() const {
    if (result_from_ < configured_at_) return base::Unsettled::untried;
    if (tracker_.settled_verdict() == Verdict::unknown) return base::Unsettled::contradicted;
    return std::nullopt;
  }

  std::optional<std::string> excuse() const {
    if (!probation_ || !lacks_result_) return std::nullopt;
    return probation_->text("track script " + plan_.name);
  }

  std::optional<std::string> why_unrunnable() const {
    if (!lacks_result_ || !last_run_) return std::nullopt;
    if (plan_.command.clearance != base::Clearance::granted && last_run_->kind == RunKind::not_started)
      return "its program is missing or may not run";
    if (probation_) return probation_->why;
    return base::why_not_run(*last_run_);
  }

  void restore(Verdict verdict, bool was_on_probation, bool was_excused, bool is_inherited) {
    tracker_.restore(verdict);
    has_inherited_verdict_ = is_inherited;
    if (!was_on_probation) probation_.reset();
    is_excused_ = was_excused;
  }

  /// `second_run` counts from the first run, which waits for `delay`.
  void begin(base::Duration second_run, base::Instant now, base::Duration delay = {}) {
    delayed_run_.cancel();
    if (delay > base::Duration::zero())
      delayed_run_.arm(now + delay);
    else
      run(now);
    due_ = now + delay + second_run;
    next_run_.arm(due_);
  }

  /// Applies a plan that has the same command but may have another interval, timeout, rise or fall.
  void reconfigure(ScriptPlan plan, base::Instant now) {
    if (plan.timeout != plan_.timeout) configured_at_ = now;
    const auto interval = std::exchange(plan_, std::move(plan)).interval;
    tracker_.set_limits(plan_.rise, plan_.fall);
    if (probation_) probation_ = configured_probation();
    if (interval != plan_.interval) next_run_.arm(due_ += plan_.interval - interval);
    log_kept_verdict();
    // An operator who has repaired a check reloads, and should not wait for a long interval.
    if (verdict() == Verdict::bad) run_again();
  }

  /// Takes the verdict and the count of the script whose command a reload has edited.
  void succeed(const Watched &before) {
    if (!has_result(before.verdict())) return;
    tracker_ = before.tracker_;
    tracker_.set_limits(plan_.rise, plan_.fall);
    has_inherited_verdict_ = true;
    is_excused_ = before.is_excused_;
    has_started_ = before.has_started_;
    has_answered_ = before.has_answered_;
    last_status_ = before.last_status_;
    last_change_ = before.last_change_;
    log_kept_verdict();
  }

  void run_now(base::Instant now) {
    if (running_) return;
    ++early_runs_;
    begin(plan_.interval, now);
  }

  void stop() {
    delayed_run_.cancel();
    next_run_.cancel();
    timeout_.cancel();
    retry_.reset();
    is_run_deferred_ = false;
    was_run_skipped_ = false;
  }

  bool lend_turn(std::function<void()> begin) {
    if (borrower_ || loan_limit_.is_armed()) return false;
    borrower_ = std::move(begin);
    if (!running_) start_borrower();
    return true;
  }

  void start_borrower() {
    if (!borrower_) return;
    loan_limit_.arm(base::Clock::now() + plan_.timeout + base::ScriptRunner::kill_delay);
    std::exchange(borrower_, nullptr)();
  }

  void return_turn() {
    loan_limit_.cancel();
    if (std::exchange(is_run_deferred_, false)) run(base::Clock::now());
  }

 private:
  void log_kept_verdict() const {
    if (is_excused_) return;
    const bool ok = verdict() == Verdict::good;
    monitor_.log_.info(base::runtime(ok ? messages::script_carried_ok : messages::script_carried_failed), plan_.name);
  }

  std::optional<base::Probation> configured_probation() const {
    const auto found = monitor_.probations_.find(base::probation_key(plan_.command));
    return found == monitor_.probations_.end() ? std::nullopt : std::optional{found->second};
  }

  void run_due(base::Instant now) {
    run(now);
    do due_ += plan_.interval;
    while (due_ <= now);
    next_run_.arm(due_);
  }

  /// Leaves the run to the schedule if that is near, because two runs in a row would cut `rise` or `fall` short.
  void run_again() {
    const auto now = base::Clock::now();
    const auto near = std::min<base::Duration>(plan_.interval / 2, base::Retry::default_max_delay);
    if (!running_ && due_ - now > near) run(now);
  }

  void run(base::Instant now) {
    was_run_skipped_ = running_;
    if (running_) return monitor_.log_.info(messages::script_skipped, plan_.name);
    is_run_deferred_ = loan_limit_.is_armed();
    if (is_run_deferred_) return;
    running_ = true;
    reported_ = false;
    began_ = now;
    timeout_.arm(now + plan_.timeout + base::ScriptRunner::kill_delay);
    monitor_.runner_.run(plan_.command, plan_.timeout, [weak = weak_from_this()](const base::RunResult &result) {
      const auto self = weak.lock();
      if (!self) return;
      self->ended(result);
      if (!self->running_) self->start_next(result);
    });
  }

  /// The default timeout is the interval, so a script that hangs would otherwise lose every second run.
  void start_next(const base::RunResult &result) {
    start_borrower();
    const auto now = base::Clock::now();
    const bool has_reached_timeout = result.kind == RunKind::timed_out || now - began_ >= plan_.timeout;
    if (was_run_skipped_ && has_reached_timeout) run(now);
  }

  void ended(const base::RunResult &result) {
    running_ = false;
    timeout_.cancel();
    if (result.lacked_resources()) return postpone(result.code);
    const auto before = std::exchange(last_run_, result);
    if (result.is_unrunnable() && before != result)
      monitor_.log_.warning(
          "Track script {} checks nothing, and is tried at each interval; 'keepalivedctl try {}' shows why", plan_.name,
          base::for_shell(plan_.name));
    report(result);
  }

  void postpone(int error) {
    if (std::exchange(shortage_, error) == 0)
      monitor_.log_.warning("Track script {} cannot be started for now, and keeps its last result: {}", plan_.name,
                            base::errno_text(error));
    if (next_run_.is_armed()) retry_.schedule();
  }

  /// Counts each run once: at its end, or when it should have been killed if that comes first.
  void report(const base::RunResult &run) {
    if (std::exchange(reported_, true)) return;
    const auto before = std::pair{verdict(), trouble()};
    const bool has_told_role = tells_role();
    const bool was_inherited = has_inherited_verdict_;
    judge_probation(run);
    const bool lacks_interpreter = probation_ && probation_->until == base::Probation::Until::started;
    has_started_ = has_started_ || (run.kind != RunKind::not_started && !lacks_interpreter);
    has_answered_ = run.kind == RunKind::exited && shell_status_meaning(run).empty() && !probation_;
    retry_.reset();
    if (std::exchange(shortage_, 0) != 0) monitor_.log_.info("Track script {} runs again", plan_.name);
    const bool is_first = std::exchange(result_from_, began_) == base::Instant::min();
    lacks_result_ = probation_ || run.is_unrunnable();
    if (lacks_result_)
      excuse_if_new();
    else
      count(run);
    if (before != std::pair{verdict(), trouble()})
      monitor_.changed_(plan_.name);
    else if (was_inherited && !has_inherited_verdict_ && monitor_.on_confirmed_)
      monitor_.on_confirmed_(plan_.name);
    if (tells_role() != has_told_role && monitor_.on_role_answer_) monitor_.on_role_answer_();
    if (monitor_.on_result_) monitor_.on_result_();
    if (is_first && monitor_.on_first_result_) monitor_.on_first_result_();
  }

  void excuse_if_new() {
    if (has_result(verdict())) return;
    tracker_.restore(Verdict::good);
    is_excused_ = true;
  }

  void count(const base::RunResult &result) {
    if (result.kind == RunKind::exited && result.code != std::exchange(last_status_, result.code)) {
      monitor_.log_.info(messages::script_status, plan_.name, result.code);
      if (!shell_status_meaning(result).empty())
        monitor_.log_.warning("Track script {}: {}; 'keepalivedctl try {}' shows its output", plan_.name,
                              describe(result), base::for_shell(plan_.name));
    }
    const bool has_changed = tracker_.report(result.ok());
    if (result.ok() != (verdict() == Verdict::good)) return;
    has_inherited_verdict_ = false;
    if (std::exchange(is_excused_, false) || has_changed) record_verdict(result);
  }

  /// Ends the probation, unless it excuses the run.
  void judge_probation(const base::RunResult &run) {
    if (!probation_) return;
    if (!probation_->excuses(run)) {
      if (lacks_result_ || is_excused_)
        monitor_.log_.info("Track script {} works, and its failures count from now on", plan_.name);
      probation_.reset();
    } else if (!lacks_result_) {
      monitor_.log_.warning("{}", probation_->text("Track script " + plan_.name));
    }
  }

  void record_verdict(const base::RunResult &result) {
    last_change_ = {result, base::Moment{}};
    monitor_.log_.info(messages::script_verdict, plan_.name, result.ok() ? "succeeded" : failure(result));
  }

  ScriptMonitor &monitor_;
  ScriptPlan plan_;
  ScriptTracker tracker_;
  event::Alarm delayed_run_;
  event::Alarm next_run_;
  event::Alarm timeout_;
  /// It is armed while the turn is lent.
  event::Alarm loan_limit_;
  base::Retry retry_;
  /// It is empty once the probation has ended.
  std::optional<base::Probation> probation_;
  /// When the command or the timeout was set. A run that began earlier says nothing about them.
  base::Instant configured_at_;
  /// No run has given the verdict `good`; it only stands for none.
  bool is_excused_ = false;
  /// The last run had no result.
  bool lacks_result_ = false;
  bool has_started_ = false;
  bool has_inherited_verdict_ = false;
  /// False if the last run that counted has timed out, was killed, or could not run its command.
  bool has_answered_ = true;
  /// The errno that kept the last run from starting, or 0.
  int shortage_ = 0;
  base::Instant due_;
  base::Instant began_;
  base::Instant result_from_ = base::Instant::min();
  std::uint64_t early_runs_ = 0;
  bool running_ = false;
  bool reported_ = false;
  /// A run became due during the present one.
  bool was_run_skipped_ = false;
  /// Starts the try that waits for the ordinary run to end.
  std::function<void()> borrower_;
  /// An ordinary run became due during a try, and starts when that has ended.
  bool is_run_deferred_ = false;
  /// Runs that lacked resources do not count.
  std::optional<base::RunResult> last_run_;
  int last_status_ = 0;
  std::optional<VerdictChange> last_change_;
};

ScriptMonitor::ScriptMonitor(boost::asio::io_context &io, base::ScriptRunner &runner, event::Timers &timers,
                             base::Log log, Changed changed)
    : io_{io}, runner_{runner}, timers_{timers}, log_{log}, changed_{std::move(changed)} {}

ScriptMonitor::~ScriptMonitor() = default;

void ScriptMonitor::watch(const std::vector<ScriptPlan> &scripts, base::Instant now) {
  auto before = std::exchange(watched_, {});
  for (std::size_t at = 0; at < scripts.size(); ++at) {
    const auto &plan = scripts[at];
    const auto known = before.find(plan.name);
    if (known != before.end() && is_same_script(known->second->plan().command, plan.command)) {
      known->second->reconfigure(plan, now);
      watched_.insert(std::move(*known));
      continue;
    }
    auto watched = std::make_shared<Watched>(*this, plan, now);
    watched_.emplace(plan.name, watched);
    if (known != before.end()) {
      watched->succeed(*known->second);
      watched->begin(edited_run_offset(at, scripts.size(), plan.interval), now);
      continue;
    }
    const auto restored = restored_verdicts_.find(plan.name);
    const bool is_restored = restored != restored_verdicts_.end();
    if (is_restored)
      watched->restore(restored->second, restored_probations_.contains(plan.name),
                       was_excused_before_handover(plan.name), restored_inheriting_.contains(plan.name));
    watched->begin(second_run_offset(at, scripts.size(), plan.interval), now,
                   is_restored ? restored_delay_ : base::Duration{});
  }
  restored_verdicts_.clear();
  restored_probations_.clear();
  restored_inheriting_.clear();
  for (const auto &[name, removed] : before)
    if (removed) removed->start_borrower();
}

std::map<std::string, Verdict> ScriptMonitor::verdicts() const {
  std::map<std::string, Verdict> found;
  for (const auto &[name, watched] : watched_) found.emplace(name, watched->verdict());
  return found;
}

void ScriptMonitor::restore(std::map<std::string, Verdict> verdicts, std::set<std::string> on_probation,
                            std::set<std::string> inheriting) {
  restored_verdicts_ = std::move(verdicts);
  restored_probations_ = std::move(on_probation);
  restored_inheriting_ = std::move(inheriting);
}

std::set<std::string> ScriptMonitor::on_probation() const {
  std::set<std::string> names;
  for (const auto &[name, watched] : watched_)
    if (watched->is_on_probation()) names.insert(name);
  return names;
}

std::set<std::string> ScriptMonitor::inheriting() const {
  std::set<std::string> names;
  for (const auto &[name, watched] : watched_)
    if (watched->passes_on_old_verdict()) names.insert(name);
  return names;
}

void ScriptMonitor::run_now(const std::string &script, base::Instant now) {
  if (const auto at = watched_.find(script); at != watched_.end()) at->second->run_now(now);
}

bool ScriptMonitor::lend_turn(const std::string &script, std::function<void()> begin) {
  const auto at = watched_.find(script);
  return at != watched_.end() && at->second->lend_turn(std::move(begin));
}

void ScriptMonitor::return_turn(const std::string &script) {
  if (const auto at = watched_.find(script); at != watched_.end()) at->second->return_turn();
}

void ScriptMonitor::stop() {
  for (const auto &[name, watched] : watched_) watched->stop();
}

Verdict ScriptMonitor::verdict(const std::string &script) const {
  if (const auto at = watched_.find(script); at != watched_.end()) return at->second->verdict();
  const auto at = restored_verdicts_.find(script);
  return at == restored_verdicts_.end() ? Verdict::unknown : at->second;
}

unsigned ScriptMonitor::result(const std::string &script) const {
  const auto at = watched_.find(script);
  return at == watched_.end() ? 0 : at->second->result();
}

bool ScriptMonitor::is_running(const std::string &script) const {
  const auto at = watched_.find(script);
  return at != watched_.end() && at->second->is_running();
}

ScriptState ScriptMonitor::state(const std::string &script) const {
  const auto at = watched_.find(script);
  return at == watched_.end() ? ScriptState{} : at->second->state();
}

std::optional<base::Unsettled> ScriptMonitor::unsettled(const std::string &script) const {
  const auto at = watched_.find(script);
  return at == watched_.end() ? std::nullopt : at->second->unsettled();
}

std::uint64_t ScriptMonitor::early_runs(const std::string &script) const {
  const auto at = watched_.find(script);
  return at == watched_.end() ? 0 : at->second->early_runs();
}

void ScriptMonitor::add_problems(base::Problems &problems) const {
  for (const auto &[name, watched] : watched_) {
    if (watched->shortage() != 0)
      problems.warn(base::ProblemKind::shortage,
                    base::format("track script {} cannot be started: {}", name, base::errno_text(watched->shortage())));
    if (auto text = watched->excuse()) problems.warn(base::ProblemKind::script_unusable, std::move(*text));
  }
}

bool ScriptMonitor::was_excused_before_handover(const std::string &script) const {
  const auto at = restored_verdicts_.find(script);
  return at != restored_verdicts_.end() && at->second == Verdict::good && restored_probations_.contains(script) &&
         !restored_inheriting_.contains(script);
}

ScriptTrouble ScriptMonitor::trouble(const std::string &script) const {
  if (const auto at = watched_.find(script); at != watched_.end()) return at->second->trouble();
  return was_excused_before_handover(script) ? ScriptTrouble::never_worked : ScriptTrouble::none;
}

bool ScriptMonitor::has_inherited_verdict(const std::string &script) const {
  const auto at = watched_.find(script);
  return at == watched_.end() ? restored_inheriting_.contains(script) : at->second->has_inherited_verdict();
}

bool ScriptMonitor::tells_role(const std::string &script) const {
  const auto at = watched_.find(script);
  return at != watched_.end() && at->second->tells_role();
}

std::optional<std::string> ScriptMonitor::why_unrunnable(const std::string &script) const {
  const auto at = watched_.find(script);
  return at == watched_.end() ? std::nullopt : at->second->why_unrunnable();
}

std::optional<VerdictChange> ScriptMonitor::last_change(const std::string &script) const {
  const auto at = watched_.find(script);
  return at == watched_.end() ? std::nullopt : at->second->last_change();
}

}  // namespace sempervivum::vrrp
