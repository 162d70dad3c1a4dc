#include "checkers/plan/verdict.hpp"

#include <algorithm>
#include <utility>

namespace sempervivum::checkers {

Decision Verdict::record(CheckResult result, const VerdictConfig &config, const Round &round) {
  return result == CheckResult::success ? succeed(config, round) : fail(config, round);
}

bool Verdict::end_unfounded_down() {
  if (checked_ || (proven_ && !is_borrowed_)) return false;
  return !std::exchange(up_, true);
}

Decision Verdict::succeed(const VerdictConfig &config, const Round &round) {
  failures_ = 0;
  page_ = std::exchange(awaits_failed_page_, false) ? 0 : page_ + 1;
  if (page_ < round.size) {
    const bool hurries = round.fast_recovery && !(up_ && (checked_ || proven_));
    return {false, hurries ? base::Duration::zero() : config.delay_loop};
  }
  page_ = 0;
  checked_ = true;
  const bool changed = !std::exchange(up_, true);
  return {changed, config.delay_loop};
}

Decision Verdict::fail(const VerdictConfig &config, const Round &round) {
  const bool was_checked = std::exchange(checked_, true);
  const bool has_several_pages = round.size > 1;
  if (up_ && (was_checked || retries_first_failure_) && ++failures_ <= config.retry)
    return {false, config.delay_before_retry};
  failures_ = 0;
  const bool changed = std::exchange(up_, false);
  if (!has_several_pages) return {changed, config.delay_loop};
  if (changed || !was_checked) awaits_failed_page_ = true;
  // The retries of a check that is down have no end, so they need a pause.
  const bool retries = !awaits_failed_page_ && config.delay_before_retry > base::Duration::zero();
  return {changed, retries ? config.delay_before_retry : std::max(config.delay_before_retry, config.delay_loop)};
}

}  // namespace sempervivum::checkers
