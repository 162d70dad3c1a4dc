#include "vrrp/router/replay.hpp"

#include <utility>
#include <variant>

namespace sempervivum::vrrp {
namespace {

/// Returns the first slot of a schedule after `now`.
base::Instant slot_after(base::Instant due, base::Duration period, base::Instant now) {
  return due > now ? due : due + period * ((now - due) / period + 1);
}

/// Advances the router's timers as if only routine adverts had been received or sent until `last`.
void skip_routine_adverts(Router &router, base::Instant last) {
  const auto renewed = router.renewed();
  if (!renewed) return;
  auto snapshot = router.snapshot();
  // After a reload to a shorter interval a master keeps its later stall deadline, so `last` may precede `renewed`.
  auto &down = snapshot.deadlines[std::to_underlying(Timer::master_down)];
  if (down != never && last > *renewed) down += last - *renewed;
  if (auto &advert = snapshot.deadlines[std::to_underlying(Timer::advert)]; advert <= last) {
    advert = slot_after(advert, snapshot.config.advert_interval, last);
    snapshot.stall_deadline += last - *renewed;
  }
  router = Router{snapshot};
}

}  // namespace

std::vector<ReplayedDecision> replay(const RecordedRun &run) {
  std::vector<ReplayedDecision> all;
  Router router{run.before};
  Effects effects;
  for (const auto &[input, at, adverts, last] : run.inputs) {
    if (adverts > 0) skip_routine_adverts(router, last);
    effects.clear();
    dispatch(router, input, at, effects);
    for (const auto &effect : effects)
      if (const auto *decision = std::get_if<Explain>(&effect)) all.push_back({at, *decision});
  }
  return all;
}

}  // namespace sempervivum::vrrp
