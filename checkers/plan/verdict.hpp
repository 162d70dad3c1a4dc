/// Derives the up or down state of one check from its results. Pure.
///
/// Until the first result the check has its assumed state. One success brings it up. A failure takes it down at once if
/// nothing was known about the server, and otherwise only after retry + 1 consecutive failures. As in keepalived, the
/// next probe is due after delay_before_retry while retries remain, and otherwise after delay_loop.
#pragma once

#include <cstdint>

#include "base/clock.hpp"

namespace sempervivum::checkers {

struct VerdictConfig {
  /// The number of consecutive failures that are tolerated.
  unsigned retry = 1;
  /// In alpha mode the check is down until its first success.
  bool alpha = false;
  base::Duration delay_before_retry = std::chrono::seconds{1};
  base::Duration delay_loop = std::chrono::seconds{60};

  bool operator==(const VerdictConfig &) const = default;
};

/// The state that a check assumes until its first result.
struct Assumption {
  bool up = true;
  /// Earlier checks have confirmed the state, so `retry` applies to the first failure too.
  bool proven = false;

  bool operator==(const Assumption &) const = default;
};

enum class CheckResult : std::uint8_t { success, failure };

/// The consequence of one result.
struct Decision {
  /// The check has gone up or down.
  bool changed = false;
  /// The interval until the next probe.
  base::Duration next_check{0};

  bool operator==(const Decision &) const = default;
};

class Verdict {
 public:
  explicit Verdict(const Assumption &assumed) : up_{assumed.up}, proven_{assumed.proven} {}

  /// `config` may change at a reload; the state and the failure count are kept.
  Decision record(CheckResult result, const VerdictConfig &config);

  bool up() const { return up_; }
  /// Whether any result has been recorded.
  bool checked() const { return checked_; }
  /// Consecutive failures that have not yet taken the check down.
  unsigned failures() const { return failures_; }

 private:
  Decision succeed(const VerdictConfig &config);
  Decision fail(const VerdictConfig &config);

  bool up_;
  bool proven_;
  bool checked_ = false;
  unsigned failures_ = 0;
};

}  // namespace sempervivum::checkers
