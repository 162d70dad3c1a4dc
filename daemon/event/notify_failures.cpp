#include "event/notify_failures.hpp"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>

namespace sempervivum::event {
namespace {

/// A shell whose command a signal has ended exits with 128 plus the number of the signal.
bool was_ended_by_signal(const base::RunResult &result) {
  if (result.kind == base::RunResult::Kind::signalled) return true;
  return result.kind == base::RunResult::Kind::exited && result.code > 128 && result.code < 128 + NSIG;
}

std::string failure_cause(const base::RunResult &result) {
  if (result.is_unrunnable()) return base::why_not_run(result);
  return fmt::format("{} {}", result.kind == base::RunResult::Kind::exited ? "exit status" : "ended by signal",
                     result.code);
}

}  // namespace

NotifyFailures::Occasion NotifyFailures::on_event(const std::string &subject, bool keeps_state, bool has_scripts) {
  if (!has_scripts && !subjects_.contains(subject)) return {};
  auto &known = subjects_[subject];
  if (!keeps_state) ++known.state;
  return {known.state, keeps_state};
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
  callbacks_.on_failure(subject, fmt::format("{} failed: {}", command.path, cause));
}

void NotifyFailures::on_reload() {
  for (auto &entry : subjects_)
    std::erase_if(entry.second.failures,
                  [&](const Failure &one) { return !callbacks_.is_configured(entry.first, one.command); });
}

std::vector<std::string> NotifyFailures::texts() const {
  std::vector<std::string> all;
  for (const auto &[name, subject] : subjects_)
    for (const auto &failure : subject.failures)
      all.push_back(
          fmt::format("notify script {} of {} failed: {}", failure.command.path, name, failure_cause(failure.result)));
  return all;
}

}  // namespace sempervivum::event
