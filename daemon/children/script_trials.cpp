#include "daemon/children/script_trials.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <utility>

#include "base/format.hpp"
#include "daemon/api/script_trial.hpp"
#include "daemon/scripts/output_pipe.hpp"

namespace sempervivum::daemon {
namespace {

/// With `exec > >(tee LOG)` the output is written by a process that outlives the script.
constexpr std::chrono::milliseconds time_for_late_output{150};

TrialEnd trial_end(const base::RunResult &run) {
  using Kind = base::RunResult::Kind;
  switch (run.kind) {
    case Kind::exited: return TrialEnd::exited;
    case Kind::signalled: return TrialEnd::signalled;
    case Kind::timed_out: return TrialEnd::timed_out;
    case Kind::not_started:
    case Kind::excused:
    case Kind::shell_failed: break;
  }
  return TrialEnd::not_run;
}

CommandReply trial_shortage_reply(const base::SystemError &error) { return {503, "cannot " + error.message() + "\n"}; }

}  // namespace

class ScriptTrials::Trial {
 public:
  Trial(boost::asio::io_context &io, ScriptRunner &runner, const vrrp::ScriptPlan &script, vrrp::ScriptMonitor &monitor,
        ReplyCallback answer)
      : runner_{runner},
        monitor_{monitor},
        script_{script},
        result_{.script = script.name,
                .path = script.command.path,
                .uid = script.command.user,
                .gid = script.command.group,
                .timeout = std::chrono::duration<double>{script.timeout}.count()},
        answer_{std::move(answer)},
        pipe_{io, runner, script.command},
        wait_limit_{io} {}

  bool is_running() const { return is_running_; }
  bool is_over() const { return !is_running_ && !answer_ && !pipe_.is_open(); }

  void begin() {
    is_running_ = true;
    lifeline_.call_after(wait_limit_, script_trial_wait, [this] { reply("it still runs, and try waits no longer"); });
    if (!monitor_.lend_turn(script_.name, lifeline_.guard([this] { start(); })))
      refuse({503, script_.name + " is being tried already: wait until that has ended\n"});
  }

  /// Does nothing if the client has its reply.
  void reply(std::string text) {
    if (!answer_) return;
    auto output = pipe_.release();
    if (output.omitted == 0) output.start += std::exchange(output.end, {});
    auto result = std::exchange(result_, {});
    if (is_running_) result.seconds = base::in_seconds(base::Clock::now() - began_);
    result.text = std::move(text);
    result.output = std::move(output.start);
    result.omitted_bytes = output.omitted;
    result.output_end = std::move(output.end);
    std::exchange(answer_, nullptr)(json_reply(record::to_json(result)));
  }

 private:
  void refuse(const CommandReply &why) {
    is_running_ = false;
    std::exchange(answer_, nullptr)(why);
  }

  void start() {
    if (!answer_) {
      is_running_ = false;
      return monitor_.return_turn(script_.name);
    }
    auto output = pipe_.open();
    if (!output) {
      monitor_.return_turn(script_.name);
      return refuse(trial_shortage_reply(output.error()));
    }
    began_ = base::Clock::now();
    runner_.run_redirected(script_.command, script_.timeout, {.output = std::move(*output)},
                           lifeline_.guard([this](const base::RunResult &run) { on_end(run); }));
  }

  void on_end(const base::RunResult &run) {
    is_running_ = false;
    monitor_.return_turn(script_.name);
    wait_limit_.cancel();
    result_.seconds = base::in_seconds(base::Clock::now() - began_);
    if (answer_ && run.lacked_resources()) return refuse(trial_shortage_reply({run.code, "start " + result_.path}));
    const auto *moved = runner_.starter().move_of(script_.command.path, script_.command.user);
    if (moved != nullptr && !moved->path.empty()) result_.path = moved->path;
    if (answer_ && moved != nullptr && moved->path.empty())
      return refuse(
          {409, base::format("the daemon cannot run {}: {}: {}\n", script_.name, result_.path, moved->obstacle)});
    result_.ok = run.ok();
    if (const auto verdict = monitor_.verdict(script_.name); verdict != vrrp::Verdict::unknown)
      result_.ordinary_ok = verdict == vrrp::Verdict::good;
    result_.result = trial_end(run);
    if (result_.result == TrialEnd::exited) result_.exit_status = run.code;
    if (result_.result == TrialEnd::signalled) result_.signal = run.code;
    lifeline_.call_after(wait_limit_, time_for_late_output, [this, run] { reply(vrrp::describe(run)); });
  }

  ScriptRunner &runner_;
  vrrp::ScriptMonitor &monitor_;
  vrrp::ScriptPlan script_;
  ScriptTrial result_;
  ReplyCallback answer_;
  base::Instant began_ = base::Clock::now();
  bool is_running_ = false;
  OutputPipe pipe_;
  boost::asio::steady_timer wait_limit_;
  base::Lifeline lifeline_;
};

ScriptTrials::ScriptTrials(boost::asio::io_context &io, ScriptRunner &runner) : io_{io}, runner_{runner} {}

ScriptTrials::~ScriptTrials() = default;

void ScriptTrials::begin(const ControlCommand &command, std::span<const vrrp::ScriptPlan> scripts,
                         vrrp::ScriptMonitor &monitor, const ReplyCallback &answer) {
  const auto script = std::ranges::find(scripts, command.body, &vrrp::ScriptPlan::name);
  if (script == scripts.end()) return answer({409, untracked_script_text(command.body)});
  trials_.remove_if([](const Trial &trial) { return trial.is_over(); });
  if (std::cmp_greater_equal(std::ranges::count_if(trials_, &Trial::is_running), max_running))
    return answer({503, base::format("{} scripts are being tried already: wait until one has ended\n", max_running)});
  trials_.emplace_back(io_, runner_, *script, monitor, answer).begin();
}

void ScriptTrials::stop() {
  for (auto &trial : trials_) trial.reply("it still runs, but the VRRP process stops");
}

}  // namespace sempervivum::daemon
