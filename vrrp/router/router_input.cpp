#include "vrrp/router/router_input.hpp"

#include <array>

#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {
namespace {

/// One row per What.
constexpr std::array<std::string_view, router_input_count> input_names{
    "start",
    "ready",
    "fault",
    "priority",
    "source",
    "gate",
    "advert",
    "timer",
    "master lost",
    "yield",
    "join master",
    "join backup",
    "join announcement",
    "stop",
    "retire",
    "reload",
    "make room",
    "end reserve",
    "preempt",
    "link passes",
    "scripts pass",
    "recall reserve",
    "reclaim",
    "refuse successor",
    "take back",
};

}  // namespace

std::string_view to_string(RouterInput::What what) { return input_names[static_cast<std::size_t>(what)]; }

void dispatch(Router &router, const RouterInput &input, Effects &effects) {
  using What = RouterInput::What;
  const auto now = input.at;
  switch (input.what) {
    case What::start: return router.start(input.ready, input.faulted, now, effects);
    case What::ready: return router.set_ready(now, effects);
    case What::fault: return router.set_fault(input.faulted, now, effects, input.why);
    case What::priority: return router.set_priority(input.advert.priority, now, effects);
    case What::source: return router.set_own_address(input.advert.sender);
    case What::gate: return router.set_may_become_master(input.may_become_master);
    case What::advert: return router.on_advert(input.advert, now, effects, input.queued_for);
    case What::timer: return router.expire(input.timer, now, effects);
    case What::master_lost: return router.lose_master(now, effects);
    case What::yield: return router.yield(now, effects, input.why, input.returns_soon);
    case What::join_master: return router.join_master(now, effects);
    case What::join_backup: return router.join_backup(now, effects);
    case What::join_announcement: return router.join_announcement(now, effects);
    case What::stop: return router.stop(input.event, now, effects);
    case What::stop_gracefully: return router.stop_gracefully(input.event, now, effects);
    case What::begin_switchover: return router.begin_switchover(input.switchover, now, effects);
    case What::release_hold: return router.release_hold(now, effects);
    case What::preempt: return router.preempt(now, effects);
    case What::link_passes: return router.set_link_passes(input.link_passes, now, effects);
    case What::scripts_pass: return router.confirm_scripts(now, effects);
    case What::restore_hold: return router.restore_hold(input.awaits_other);
    case What::reclaim: return router.reclaim(now, effects);
    case What::refuse_successor: return router.refuse_successor(input.delay, now);
    case What::take_back: return router.take_back(input.advert, now, effects);
    case What::reload: break;
  }
  if (input.config) router.reconfigure(*input.config, now, effects);
}

}  // namespace sempervivum::vrrp
