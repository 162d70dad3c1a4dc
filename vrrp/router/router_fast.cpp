// The backup's part of --fast-failover: it takes over early when its master has resigned, is lost to BFD, or has
// lowered its priority from at least ours to less.
//
// The ordinary master down timer is set first. The backup then asks for one run of its own track scripts, because the
// master is only the first to notice when something fails that both depend on. If all pass, the timer is shortened.
// Whatever sets or moves that timer afterwards, such as an advert or a new priority of ours, ends the shorter wait.
//
// One of a pair waits the short skew time, a sixteenth of the skew time. Among more routers that would not keep the
// backups in the order of their priorities, so they wait the whole skew time.
#include <algorithm>
#include <optional>

#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {

bool Router::is_new_peer(const HeardAdvert &advert) const {
  return vars_.config.fast_failover && !vars_.heard_several && vars_.first_peer != advert.sender;
}

void Router::count_peer(const HeardAdvert &advert) {
  if (!is_new_peer(advert)) return;
  if (vars_.first_peer)
    vars_.heard_several = true;
  else
    vars_.first_peer = advert.sender;
}

/// Returns whether this lower advert is the first one of a master that we have followed until now.
bool Router::has_master_fallen(const HeardAdvert &advert) const {
  if (!vars_.config.fast_failover || !vars_.master || vars_.preempting || vars_.resigned) return false;
  return vars_.master->sender == advert.sender && vars_.master->priority >= vars_.priority;
}

/// Among more routers the scripts run too, so that a backup whose service is dead as well does not take over.
void Router::take_over_early_after_resignation(Why why, Step &step) {
  if (!is_one_of_pair())
    explain(step, why, vars_.state);
  else if (vars_.config.tracks_scripts)
    explain(step, Why::checks_first, vars_.state);
  take_over_early(step);
}

void Router::take_over_early(Step &step) {
  vars_.scripts_wanted_at = step.now;
  if (vars_.config.tracks_scripts)
    step.effects.push_back(RunScripts{});
  else
    shorten_wait(step);
}

std::optional<base::Instant> Router::scripts_wanted_at() const {
  return vars_.scripts_wanted_at == never ? std::nullopt : std::optional{vars_.scripts_wanted_at};
}

void Router::apply(const input::ConfirmScripts &input, base::Instant now, Effects &effects) {
  if (vars_.state != State::backup || !scripts_wanted_at()) return;
  report(input, now);
  Step step{.now = now, .effects = effects};
  shorten_wait(step);
}

// The takeover is left to the timer, so that a sync group, a hold and --await-link keep their say.
void Router::apply(const input::Reclaim &input, base::Instant now, Effects &effects) {
  if (vars_.state != State::backup) return;
  report(input, now);
  routine_.reset();
  Step step{.now = now, .effects = effects};
  arm(Timer::master_down, now, step);
}

void Router::shorten_wait(Step &step) {
  constexpr int short_skew_divisor = 16;
  const auto since = vars_.scripts_wanted_at;
  const auto full = deadline_of(Timer::master_down);
  const auto end = std::max(since + skew_time() / (is_one_of_pair() ? short_skew_divisor : 1), step.now);
  if (end >= full) return;
  arm(Timer::master_down, end, step);
  vars_.full_deadline = full;
  Explain decision{.why = vars_.master_lost ? Why::lost_short_skew : Why::resigned_short_skew,
                   .from = vars_.state,
                   .to = vars_.state,
                   .own_priority = vars_.priority,
                   .their_priority = {},
                   .sender = vars_.first_peer,
                   .wait = end - since};
  if (vars_.preempting && vars_.master && !vars_.resigned) {
    decision.why = is_one_of_pair() ? Why::fell_short_skew : Why::fell_whole_skew;
    decision.sender = vars_.preempting->sender;
    decision.their_priority = vars_.preempting->priority;
    decision.former_priority = vars_.master->priority;
  }
  explain(step, decision);
}

}  // namespace sempervivum::vrrp
