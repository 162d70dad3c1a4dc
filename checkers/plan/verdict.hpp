/// Derives the up or down state of one check from its results. Pure.
///
/// Until the first result the check has its assumed state. One success brings it up. After a start, a failure takes it
/// down at once if nothing was known about the server. Otherwise that needs retry + 1 consecutive failures. As in
/// keepalived, the next probe is due after delay_before_retry while retries remain, and otherwise after delay_loop.
///
/// A web check with several urls is a round of probes, one for each url, which are scheduled as in keepalived:
/// - A success leads to the next url, and a failure to the same one, so each url has its own retries.
/// - Only the end of a round brings the check up. During the first round nothing is known about the server.
/// - The url that took the check down is probed alone, after the longer of the two delays. When it passes, a new round
///   begins.
/// - With fast_recovery, the first round and the round of a check that is down do not pause after a success.
#pragma once

#include <cstddef>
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
  /// A reload has added the server, which may still be starting. `retry` applies to its first failure too.
  bool is_added = false;
  /// The state is that of the server, which its other checks have decided.
  bool is_borrowed = false;

  bool retries_first_failure() const { return proven || is_added; }

  bool operator==(const Assumption &) const = default;
};

/// The probes that must all pass for a check to come up.
struct Round {
  /// The number of urls; 1 for the other kinds of check.
  std::size_t size = 1;
  bool fast_recovery = false;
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
  explicit Verdict(const Assumption &assumed)
      : up_{assumed.up},
        proven_{assumed.proven},
        is_borrowed_{assumed.is_borrowed},
        retries_first_failure_{assumed.retries_first_failure()} {}

  /// `config` may change at a reload; the state and the failure count are kept. `round` must not change.
  Decision record(CheckResult result, const VerdictConfig &config, const Round &round = {});

  /// Call it when the check cannot be run. The check then keeps its state, unless it is down without ever having
  /// failed, as with `alpha`: the same mistake is usually on all directors. Returns whether it has come up.
  bool end_unfounded_down();

  /// Continues the count of a check that a reload has edited. The round begins anew, because its urls may differ.
  void continue_count(const Verdict &before) { failures_ = before.failures_; }

  bool up() const { return up_; }
  /// Whether a failure or a whole round of successes has been recorded.
  bool checked() const { return checked_; }
  /// Consecutive failures that have not yet taken the check down.
  unsigned failures() const { return failures_; }
  /// The index of the url that the next probe fetches.
  std::size_t page() const { return page_; }

 private:
  Decision succeed(const VerdictConfig &config, const Round &round);
  Decision fail(const VerdictConfig &config, const Round &round);

  bool up_;
  bool proven_;
  bool is_borrowed_;
  bool retries_first_failure_;
  bool checked_ = false;
  /// The check has several urls, and the one that took it down has not passed since.
  bool awaits_failed_page_ = false;
  unsigned failures_ = 0;
  std::uint32_t page_ = 0;
};

}  // namespace sempervivum::checkers
