#include "event/notify_failures.hpp"

#include <signal.h>

#include <algorithm>

#include "base/format.hpp"

namespace sempervivum::event {
namespace {

/// A shell whose command a signal has ended exits with 128 plus the number of the signal.
bool was_ended_by_signal(const base::RunResult &result) {
  if (result.kind == base::RunResult::Kind::signalled) return true;
  return result.kind == base::RunResult::Kind::exited && result.code > 128 && result.code < 128 + NSIG;
}

std::string failure_cause(const base::RunResult &result) {
  if (result.is_unrunnable()) return base::why_not_run(result);
  return base::format("{} {}", result.kind == base::RunResult::Kind::exited ? "exit status" : "ended by signal",
                      result.code);
}

std::string overtaken_text(base::Duration run_time) {
  return base::format(
      "ended after the script of a later state had started, and may have undone its work; it ran for {:.1f} s, so a "
      "longer --notify-wait keeps the order, unless the script is meant to last as long as its state",
      base::in_seconds(run_time));
}

}  // namespace

bool has_run_to_its_end(const base::RunResult &result) {
  return result.kind == base::RunResult::Kind::exited && !was_ended_by_signal(result);
}

NotifyFailures::Occasion NotifyFailures::on_event(const std::string &subject, bool keeps_state, bool has_scripts) {
  if (!has_scripts && !subjects_.contains(subject)) return {};
  auto &known = subjects_[subject];
  if (!keeps_state) {
    ++known.state;
    known.overtaken.reset();
  }
  return {known.state, keeps_state};
}

void NotifyFailures::on_inherited(const std::string &subject, Occasion occasion) {
  auto &known = subjects_[subject];
  known.state = std::max(known.state, occasion.state);
}

void NotifyFailures::on_start(const std::string &subject, Occasion occasion) {
  auto &known = subjects_[subject];
  if (occasion.keeps_state) return;
  known.started = occasion.state;
  known.overtaken.reset();
}

void NotifyFailures::on_completion(const std::string &subject, Occasion occasion, const base::Command &command,
                                   base::Duration run_time) {
  auto &known = subjects_[subject];
  if (occasion.state >= known.started || is_stopping_) return;
  log_.warning("({}) notify script {} {}", subject, command.path, overtaken_text(run_time));
  if (callbacks_.is_configured(subject, command)) known.overtaken = Overtaken{command, run_time};
}

void NotifyFailures::on_result(const std::string &subject, Occasion occasion, const base::Command &command,
                               const base::RunResult &result) {
  if (result.lacked_resources()) return;
  auto &known = subjects_[subject];
  if (result.ok()) return on_success(known, occasion, command);
  if ((is_stopping_ || occasion.state < known.state) && was_ended_by_signal(result)) return;
  if (occasion.state < known.succeeded || !callbacks_.is_configured(subject, command))
    return report(subject, command, result);

  // The arguments of `notify` differ from state to state.
  std::erase_if(known.failures,
                [&](const Failure &one) { return one.state < occasion.state && one.command.path == command.path; });
  const auto earlier = std::ranges::find(known.failures, command, &Failure::command);
  auto &failure =
      earlier == known.failures.end() ? known.failures.emplace_back(Failure{command, occasion.state}) : *earlier;
  failure.result = result;
  if (!occasion.keeps_state || failure.repetitions.admit(base::Clock::now())) report(subject, command, result);
}

void NotifyFailures::on_success(Subject &subject, Occasion occasion, const base::Command &command) {
  if (!occasion.keeps_state) subject.succeeded = std::max(subject.succeeded, occasion.state);
  std::erase_if(subject.failures, [&](const Failure &one) {
    return occasion.keeps_state ? one.command == command : one.state < occasion.state;
  });
}

void NotifyFailures::report(const std::string &subject, const base::Command &command,
                            const base::RunResult &result) const {
  const auto cause = failure_cause(result);
  if (result.is_unrunnable())
    log_.warning("({}) cannot run notify script {}: {}", subject, command.path, cause);
  else
    log_.warning("({}) notify script {} failed: {}", subject, command.path, cause);
  callbacks_.on_failure(subject, base::format("{} failed: {}", command.path, cause));
}

void NotifyFailures::on_reload() {
  for (auto &entry : subjects_) {
    const auto is_removed = [&](const auto &one) { return !callbacks_.is_configured(entry.first, one.command); };
    auto &subject = entry.second;
    std::erase_if(subject.failures, is_removed);
    if (subject.overtaken && is_removed(*subject.overtaken)) subject.overtaken.reset();
  }
}

void NotifyFailures::add_problems(base::Problems &problems) const {
  for (const auto &[name, subject] : subjects_)
    for (const auto &failure : subject.failures)
      problems.warn(
          base::ProblemKind::notify_failed,
          base::format("notify script {} of {} failed: {}", failure.command.path, name, failure_cause(failure.result)));
  for (const auto &[name, subject] : subjects_)
    if (const auto &script = subject.overtaken)
      problems.warn(base::ProblemKind::script_overtaken, base::format("notify script {} of {} {}", script->command.path,
                                                                      name, overtaken_text(script->run_time)));
}

}  // namespace sempervivum::event
