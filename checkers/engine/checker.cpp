#include "checkers/engine/checker.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/format.hpp"
#include "checkers/plan/probe_name.hpp"

namespace sempervivum::checkers {
namespace {

constexpr base::Duration max_slot_length = std::chrono::milliseconds{100};
constexpr int slots_per_interval = 10;
/// Longer than usual, because thousands of checks may be retrying.
constexpr base::Duration max_probe_retry_delay = std::chrono::seconds{2};

std::optional<base::IpAddress> bound_address(const CheckPlan &plan) {
  const auto of = [](const auto &probe) -> std::optional<base::IpAddress> {
    if constexpr (requires { probe.target.source; })
      if (probe.target.source) return probe.target.source->address;
    return std::nullopt;
  };
  return std::visit(of, plan.probe);
}

}  // namespace

base::Instant slot_of(base::Instant when, base::Duration interval) {
  const auto slot = std::min(max_slot_length, interval / slots_per_interval);
  if (slot <= base::Duration::zero()) return when;
  return when - when.time_since_epoch() % slot;
}

Checker::Checker(const ProbeTools &tools, std::shared_ptr<const CheckPlan> plan, const Assumption &assumed,
                 CheckListener &listener, CheckId id)
    : Deadline{timers_of(tools.loop)}, tools_{tools}, plan_{std::move(plan)}, listener_{&listener}, verdict_{assumed} {
  take(id);
}

void Checker::take(CheckId id) {
  server_ = static_cast<std::uint32_t>(id.server);
  check_ = static_cast<std::uint32_t>(id.check);
}

void Checker::start(base::Duration delay) {
  if (!is_probed(plan_->probe)) return;
  running_ = true;
  arm(slot_of(base::Clock::now() + delay, plan_->verdict.delay_loop));
}

void Checker::suspend() {
  running_ = false;
  running_probe_.reset();
  obstacle_.reset();
  cancel();
}

void Checker::reconfigure(std::shared_ptr<const CheckPlan> plan, base::Duration delay, CheckListener &listener,
                          CheckId id) {
  plan_ = std::move(plan);
  listener_ = &listener;
  take(id);
  const bool waits = running_ && !running_probe_;
  if (waits && when() > base::Clock::now() + plan_->verdict.delay_loop) start(delay);
}

void Checker::succeed(const Checker &before) {
  verdict_.continue_count(before.verdict_);
  last_ = before.last_;
}

std::optional<SkippedProbe> Checker::skipped() const {
  if (!obstacle_ || obstacle_->retry) return std::nullopt;
  return SkippedProbe{base::format("{}: {}", probe_name(plan_->probe).log, obstacle_->why), obstacle_->at,
                      bound_address(*plan_)};
}

void Checker::repeat_untried() {
  if (!running_ || running_probe_ || !last_untried_) return;
  cancel();
  pass(base::Clock::now());
}

void Checker::track_obstacle(const Outcome &outcome, base::Instant now) {
  if (outcome.kind != Outcome::Kind::untried) return obstacle_.reset();
  if (!obstacle_) obstacle_ = std::make_unique<Obstacle>();
  obstacle_->why = outcome.why;
  obstacle_->at = now;
  auto &retry = obstacle_->retry;
  if (!outcome.lacked_resources) return retry.reset();
  if (!retry) retry.emplace(tools_.loop, [this] { repeat_untried(); }, max_probe_retry_delay);
  retry->schedule();
}

// when() is still the time this probe was due. After a repeated probe it is in the future, and keeps the check's slot.
base::Instant Checker::next_due(base::Duration delay, base::Instant now) const {
  if (when() > now) return std::min(when(), now + delay);
  const bool was_brief = now - when() < delay / 4;
  return was_brief ? when() + delay : slot_of(now + delay, delay);
}

void Checker::pass(base::Instant) {
  running_probe_ = std::make_unique<RunningProbe>(plan_, tools_, static_cast<ProbeListener &>(*this), verdict_.page());
}

void Checker::on_result(Outcome outcome, base::Instant now) {
  // The RunningProbe is the caller, so it must live until this function returns.
  const auto ended = std::move(running_probe_);
  finish(outcome, now);
}

void Checker::finish(const Outcome &outcome, base::Instant now) {
  const bool tried = outcome.kind != Outcome::Kind::untried;
  const bool was_untried = std::exchange(last_untried_, !tried);
  ProbeReport report{outcome, false, verdict_.up(), !tried && !was_untried};
  auto next = plan_->verdict.delay_loop;
  if (tried) {
    const bool passed = outcome.kind == Outcome::Kind::good;
    const bool was_checked = verdict_.checked();
    const auto decision =
        verdict_.record(passed ? CheckResult::success : CheckResult::failure, plan_->verdict, round_of(plan_->probe));
    report.changed = decision.changed;
    report.up = verdict_.up();
    report.first = !was_checked && verdict_.checked();
    // A url that passes while the check stays down does not replace the reason.
    if (outcome.script || (!report.up && !passed))
      last_.made() = outcome;
    else if (report.up)
      last_.reset();
    next = decision.next_check;
  } else if (outcome.is_unrunnable) {
    report.changed = verdict_.end_unfounded_down();
    report.up = verdict_.up();
  }
  track_obstacle(outcome, now);
  arm(next_due(next, now));
  listener_->on_result(id(), report);
}

}  // namespace sempervivum::checkers
