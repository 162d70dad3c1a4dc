/// The inputs of a Router as values, so that they can be recorded and replayed.
///
/// Routine events are not recorded: an advert equal to the master's previous one, and a master's own adverts and
/// announcements. Router::renewed() returns the time of the last such advert.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "base/clock.hpp"
#include "vrrp/router/effect.hpp"
#include "vrrp/router/router_config.hpp"

namespace sempervivum::vrrp {

class Router;

struct RouterInput {
  enum class What : std::uint8_t {
    start,
    ready,
    fault,
    priority,
    source,
    gate,
    advert,
    timer,
    master_lost,
    yield,
    join_master,
    join_backup,
    join_announcement,
    stop,
    stop_gracefully,
    reload,
    begin_switchover,
    release_hold,
    preempt,
    link_passes,
    scripts_pass,
    restore_hold,
    reclaim,
    refuse_successor,
    take_back,
  };
  What what = What::start;
  /// For `start`.
  bool ready = false;
  /// For `start` and `fault`.
  bool faulted = false;
  /// For `gate`.
  bool may_become_master = false;
  /// For `restore_hold`.
  bool awaits_other = false;
  /// For `link_passes`.
  bool link_passes = false;
  /// For `yield`.
  bool returns_soon = false;
  /// For `fault` and `yield`.
  Why why = Why::faulted;
  Timer timer = Timer::advert;
  /// For `stop` and `stop_gracefully`.
  Event event = Event::stop;
  /// 0 for `source`, `gate` and `restore_hold`, which have no time.
  base::Instant at{};
  /// The received advert, also for `take_back`. The inputs `priority` and `source` store their value here too.
  HeardAdvert advert{};
  /// For `advert`: how long it has waited in the socket's queue.
  base::Duration queued_for{};
  /// For `refuse_successor`.
  base::Duration delay{};
  /// For `reload`.
  std::shared_ptr<const RouterConfig> config{};
  /// For `begin_switchover`.
  Switchover switchover{};
};
inline constexpr std::size_t router_input_count = static_cast<std::size_t>(RouterInput::What::take_back) + 1;

/// Returns the name that reports store, such as "advert" or "master lost".
std::string_view to_string(RouterInput::What what);

/// Calls the Router function that corresponds to the input.
void dispatch(Router &router, const RouterInput &input, Effects &effects);

/// Observes a router. Neither function may call back into it.
class RouterObserver {
 public:
  RouterObserver() = default;
  RouterObserver(const RouterObserver &) = delete;
  RouterObserver &operator=(const RouterObserver &) = delete;

  /// Called before the router handles the input.
  virtual void on_input(const Router &router, const RouterInput &input) = 0;
  virtual void on_decision(const Explain &decision, base::Instant at) = 0;

 protected:
  ~RouterObserver() = default;
};

}  // namespace sempervivum::vrrp
