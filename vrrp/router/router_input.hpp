/// The inputs of a Router as values, so that they can be recorded and replayed. router.hpp says what each one does.
/// Reports store an input under its `name`, which therefore never changes.
///
/// Routine events are not recorded: an advert equal to the master's previous one, and a master's own adverts and
/// announcements. Router::renewed() returns the time of the last such advert.
#pragma once

#include <concepts>
#include <string_view>
#include <variant>

#include "base/clock.hpp"
#include "vrrp/router/effect.hpp"
#include "vrrp/router/router_config.hpp"

namespace sempervivum::vrrp {

class Router;

namespace input {

// The start, the health and the host.

struct Start {
  static constexpr std::string_view name = "start";
  /// It is false while a weight-0 script has no result.
  bool ready = true;
  bool faulted = false;
};
struct SetReady {
  static constexpr std::string_view name = "ready";
};
struct SetFault {
  static constexpr std::string_view name = "fault";
  bool faulted = false;
  /// It is Why::group_faulted if the fault is another member's.
  Why why = Why::faulted;
};
struct SetPriority {
  static constexpr std::string_view name = "priority";
  /// The range is 1..254.
  base::Priority effective{};
};
struct DeferPreemption {
  static constexpr std::string_view name = "defer preemption";
  bool defers = false;
  /// The router preempts all the same when its master lowers its priority.
  bool unless_master_falls = false;
  /// A router that has heard no master waits one more advert interval, so that a router with a proven check wins.
  bool waits_longer = false;

  bool operator==(const DeferPreemption &) const = default;
};
struct SetOwnAddress {
  static constexpr std::string_view name = "source";
  base::IpAddress address{};
};
struct SetLinkPasses {
  static constexpr std::string_view name = "link passes";
  bool passes = false;
};
struct Yield {
  static constexpr std::string_view name = "yield";
  /// It is Why::group_left if another member has stepped down.
  Why why = Why::yielded;
  /// The router waits only its skew time, as its backups do, so that the best router is master again.
  bool returns_soon = false;
};

// Adverts and timers.

struct Advert {
  static constexpr std::string_view name = "advert";
  HeardAdvert heard{};
  /// The time for which the advert has waited because the process did not run.
  base::Duration queued_for{};
};
struct Expire {
  static constexpr std::string_view name = "timer";
  Timer timer = Timer::advert;
};

// Early takeovers.

struct LoseMaster {
  static constexpr std::string_view name = "master lost";
};
struct ConfirmScripts {
  static constexpr std::string_view name = "scripts pass";
};
struct Reclaim {
  static constexpr std::string_view name = "reclaim";
};

// Sync groups.

struct SetMayBecomeMaster {
  static constexpr std::string_view name = "gate";
  bool allowed = false;
};
struct JoinMaster {
  static constexpr std::string_view name = "join master";
};
struct JoinBackup {
  static constexpr std::string_view name = "join backup";
};
struct JoinAnnouncement {
  static constexpr std::string_view name = "join announcement";
};

// The switchover and the hold.

struct BeginSwitchover {
  static constexpr std::string_view name = "make room";
  Switchover switchover{};
};
struct JoinSwitchover {
  static constexpr std::string_view name = "join switchover";
  /// The successor that another member has heard. Its interval is not used.
  HeardAdvert successor{};
};
struct RefuseSuccessor {
  static constexpr std::string_view name = "refuse successor";
  /// The switchover ends no earlier than after this time.
  base::Duration delay{};
};
struct TakeBack {
  static constexpr std::string_view name = "take back";
  HeardAdvert successor{};
};
struct RestoreHold {
  static constexpr std::string_view name = "recall reserve";
  bool awaits_other = false;
};
struct ReleaseHold {
  static constexpr std::string_view name = "end reserve";
};
struct Preempt {
  static constexpr std::string_view name = "preempt";
};

// The reload and the stop. The event is Event::stop or Event::deleted.

struct Reconfigure {
  static constexpr std::string_view name = "reload";
  RouterConfig config{};
};
struct Stop {
  static constexpr std::string_view name = "stop";
  Event event = Event::stop;
};
struct StopGracefully {
  static constexpr std::string_view name = "retire";
  Event event = Event::stop;
};

/// These inputs only set a value. They have neither a time nor effects.
template <class T>
concept Untimed = std::same_as<T, SetOwnAddress> || std::same_as<T, SetMayBecomeMaster> || std::same_as<T, RestoreHold>;

}  // namespace input

using RouterInput =
    std::variant<input::Start, input::SetReady, input::SetFault, input::SetPriority, input::DeferPreemption,
                 input::SetOwnAddress, input::SetLinkPasses, input::Yield, input::Advert, input::Expire,
                 input::LoseMaster, input::ConfirmScripts, input::Reclaim, input::SetMayBecomeMaster, input::JoinMaster,
                 input::JoinBackup, input::JoinAnnouncement, input::BeginSwitchover, input::JoinSwitchover,
                 input::RefuseSuccessor, input::TakeBack, input::RestoreHold, input::ReleaseHold, input::Preempt,
                 input::Reconfigure, input::Stop, input::StopGracefully>;

/// Returns the name that reports store, such as "advert" or "master lost".
std::string_view input_name(const RouterInput &input);
bool has_time(const RouterInput &input);

/// Calls the Router::apply() for the input's type.
void dispatch(Router &router, const RouterInput &input, base::Instant now, Effects &effects);

/// Observes a router. Neither function may call back into it.
class RouterObserver {
 public:
  RouterObserver() = default;
  RouterObserver(const RouterObserver &) = delete;
  RouterObserver &operator=(const RouterObserver &) = delete;

  /// Called before the router handles the input. `at` is 0 for an input without a time.
  virtual void on_input(const Router &router, const RouterInput &input, base::Instant at) = 0;
  virtual void on_decision(const Explain &decision, base::Instant at) = 0;

 protected:
  ~RouterObserver() = default;
};

}  // namespace sempervivum::vrrp
