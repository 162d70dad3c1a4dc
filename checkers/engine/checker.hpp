/// Runs one check of one real server periodically.
///
/// The first probe starts after the delay given to start(), and the Verdict decides the later intervals. An interval
/// counts from the time the probe was due, which avoids drift, or from its end if it took long. Probes start in slots
/// (slot_of()). Each result is reported with the resulting state. The result of a probe that is running when the check
/// is suspended or destroyed is discarded.
///
/// A probe that lacked resources changes no state. It is repeated within two seconds, however long the interval is.
///
/// Thread: that of the io_context.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/rare.hpp"
#include "base/retry.hpp"
#include "checkers/plan/plan.hpp"
#include "checkers/plan/verdict.hpp"
#include "checkers/probes/deadline.hpp"
#include "checkers/probes/probe.hpp"
#include "checkers/service/status.hpp"

namespace sempervivum::checkers {

/// Returns the start of the slot that contains `when`. Checks in one slot start together, so that one wake-up serves
/// many. A slot is a tenth of the check's interval and at most 100 ms, counted from the clock's epoch. Random start
/// times stay spread over the whole interval, and a check stays in its slot as long as its interval is unchanged.
base::Instant slot_of(base::Instant when, base::Duration interval);

/// The outcome of one probe, and the state of the check after it.
struct ProbeReport {
  Outcome outcome;
  bool changed = false;
  bool up = true;
  /// Whether this is the first result about the server (Verdict::checked()). For a probe that could not run, whether it
  /// is the first such probe in a row.
  bool first = false;

  /// Whether this is a repeated success or one in the middle of a round, which needs no action.
  bool is_repeated_success() const {
    return outcome.kind == Outcome::Kind::good && !changed && !first && !outcome.contribution;
  }
};

class CheckListener {
 public:
  virtual void on_result(CheckId id, const ProbeReport &report) = 0;

 protected:
  ~CheckListener() = default;
};

class Checker final : private ProbeListener, private event::Deadline {
 public:
  /// `id` is passed to the listener. `tools` and `listener` must outlive the checker.
  Checker(const ProbeTools &tools, std::shared_ptr<const CheckPlan> plan, const Assumption &assumed,
          CheckListener &listener, CheckId id);

  void start(base::Duration delay);
  void suspend();
  bool running() const { return running_; }

  /// Applies the new timing of the same check after a reload. If the next probe is further away than the new interval,
  /// it starts after `delay` instead.
  void reconfigure(std::shared_ptr<const CheckPlan> plan, base::Duration delay, CheckListener &listener, CheckId id);
  /// Takes the count and the last outcome of the check that a reload has edited into this one.
  void succeed(const Checker &before);
  const CheckPlan &plan() const { return *plan_; }
  const Verdict &verdict() const { return verdict_; }
  CheckId id() const { return {server_, check_}; }
  /// The latest reason why this check is down; empty while it is up.
  std::string_view failure() const {
    return last_ && !verdict_.up() ? std::string_view{last_->why} : std::string_view{};
  }
  /// The last outcome of a script, or the last failure of a check that is down.
  const base::Rare<Outcome> &last_outcome() const { return last_; }
  /// Why the last probe lacked resources; empty if it did not.
  std::string_view shortage() const {
    return obstacle_ && obstacle_->retry ? std::string_view{obstacle_->why} : std::string_view{};
  }
  /// Describes the last probe if anything but a shortage has kept it from running.
  std::optional<SkippedProbe> skipped() const;
  /// Runs the next probe now if the last one could not run.
  void repeat_untried();

 private:
  /// What has kept the last probe from running.
  struct Obstacle {
    std::string why;
    base::Instant at;
    /// Only for a shortage.
    std::optional<base::Retry> retry;
  };

  void track_obstacle(const Outcome &outcome, base::Instant now);
  base::Instant next_due(base::Duration delay, base::Instant now) const;
  void pass(base::Instant now) override;
  void on_result(Outcome outcome, base::Instant now) override;
  void finish(const Outcome &outcome, base::Instant now);

  void take(CheckId id);

  // There can be thousands of checkers, so the members are ordered to minimise padding.
  const ProbeTools &tools_;
  std::shared_ptr<const CheckPlan> plan_;
  CheckListener *listener_;
  std::unique_ptr<RunningProbe> running_probe_;
  std::unique_ptr<Obstacle> obstacle_;
  std::uint32_t server_ = 0;
  std::uint32_t check_ = 0;
  Verdict verdict_;
  bool running_ = false;
  base::Rare<Outcome> last_;
  /// The last probe could not run.
  bool last_untried_ = false;
};

}  // namespace sempervivum::checkers
