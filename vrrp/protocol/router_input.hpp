/// What a Router is told, as a value: each input can be kept, and said again to another router.
///
/// An advert or a timer that only keeps things as they are is none: an advert as the master's
/// last, and a master's own adverts and announcements. Router::renewed() has the time of the last.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "base/clock.hpp"
#include "vrrp/protocol/effect.hpp"
#include "vrrp/protocol/router_config.hpp"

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
    retire,
    reload,
    make_room,
    end_reserve,
    preempt,
    link_passes,
    recall_reserve,
  };
  What what = What::start;
  /// start: whether it is ready; fault: whether there is one; gate: whether it is open;
  /// recall_reserve: whether it awaits another master; link_passes: whether it does.
  bool yes = false;
  /// start: whether it is in fault.
  bool faulted = false;
  /// fault, yield.
  Why why = Why::faulted;
  Timer timer = Timer::advert;
  /// stop, retire.
  Event event = Event::stop;
  /// Of `source` and `gate`, which have no time, it is 0.
  base::Instant at{};
  /// priority and source have it in the place of what others say.
  HeardAdvert advert{};
  /// reload.
  std::shared_ptr<const RouterConfig> config{};
  /// make_room.
  Room room{};
};
inline constexpr std::size_t router_input_count = static_cast<std::size_t>(RouterInput::What::recall_reserve) + 1;

/// "advert", "timer", "master lost" ...
std::string_view to_words(RouterInput::What what);

/// Says it to a router.
void tell(Router &router, const RouterInput &input, Effects &effects);

/// Who follows a router: neither call may come back to it.
class RouterObserver {
 public:
  RouterObserver() = default;
  RouterObserver(const RouterObserver &) = delete;
  RouterObserver &operator=(const RouterObserver &) = delete;

  /// Before the router makes anything of it.
  virtual void note_input(const Router &router, const RouterInput &input) = 0;
  virtual void note_decision(const Explain &decision, base::Instant at) = 0;

 protected:
  ~RouterObserver() = default;
};

}  // namespace sempervivum::vrrp
