/// One check of one real server, again and again.
///
/// The first time it runs after start()'s delay; then as its Verdict says: counted
/// from when the probe was due, so that there is no drift, or from its end if it
/// took long. Checks begin in slots (slot_of). Each probe is reported, with what the
/// verdict made of it; one that was under way when the check was suspended or
/// destroyed is not heard.
///
/// Thread: that of the io_context.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/rare.hpp"
#include "checkers/plan/plan.hpp"
#include "checkers/plan/verdict.hpp"
#include "checkers/probes/deadline.hpp"
#include "checkers/probes/probe.hpp"

namespace sempervivum::checkers {

/// The beginning of the slot `when` is in: checks begin together, so that one waking of the process
/// serves many. A tenth of a check's interval is a slot, a tenth of a second at most, counted from the
/// clock's beginning. Random times stay spread over the whole interval, and a check stays in its slot
/// as long as it keeps its interval.
base::Instant slot_of(base::Instant when, base::Duration interval);

/// What one probe led to.
struct ProbeReport {
  Outcome outcome;
  bool changed = false;
  bool up = true;
  /// Whether it was the first that said anything of the server; of what could not be
  /// tried, the first in a row.
  bool first = false;

  /// Nobody has to know.
  bool is_more_of_the_same() const {
    return outcome.kind == Outcome::Kind::good && !changed && !first && !outcome.contribution;
  }
};

class CheckListener {
 public:
  virtual void hear(CheckId id, const ProbeReport &report) = 0;

 protected:
  ~CheckListener() = default;
};

class Checker final : private Asker, private event::Deadline {
 public:
  /// `id` is for the listener. Both `tools` and the listener have to outlive it.
  Checker(const ProbeTools &tools, std::shared_ptr<const CheckPlan> plan, const Assumption &assumed,
          CheckListener &listener, CheckId id);

  void start(base::Duration delay);
  void suspend();
  bool running() const { return running_; }

  /// A reload: the same check with other times. One that would have to wait longer than its
  /// new interval begins after `delay`.
  void reconfigure(std::shared_ptr<const CheckPlan> plan, base::Duration delay, CheckListener &listener, CheckId id);
  const CheckPlan &plan() const { return *plan_; }
  const Verdict &verdict() const { return verdict_; }
  CheckId id() const { return {server_, check_}; }
  /// Why the server is down by this check, as it was told last; empty: it is not.
  std::string_view failure() const {
    return last_ && !verdict_.up() ? std::string_view{last_->why} : std::string_view{};
  }
  /// The last outcome of a script, or of a check that is down.
  const base::Rare<Outcome> &last_outcome() const { return last_; }

 private:
  base::Instant next_due(base::Duration delay, base::Instant now) const;
  void pass(base::Instant now) override;
  void hear(Outcome outcome, base::Instant now) override;
  void finish(const Outcome &outcome, base::Instant now);

  void take(CheckId id);

  // There are thousands: in an order that leaves no holes.
  const ProbeTools &tools_;
  std::shared_ptr<const CheckPlan> plan_;
  CheckListener *listener_;
  std::unique_ptr<RunningProbe> underway_;
  std::uint32_t server_ = 0;
  std::uint32_t check_ = 0;
  Verdict verdict_;
  bool running_ = false;
  base::Rare<Outcome> last_;
  /// It could not be tried the last time.
  bool hindered_ = false;
};

}  // namespace sempervivum::checkers
