/// The interface through which D-Bus, SNMP and the event history follow the instances.
///
/// No function blocks. Thread: the protocol thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "vrrp/driver/fault.hpp"
#include "vrrp/notify/notice.hpp"

namespace sempervivum::vrrp {

struct Plan;
class Instance;

/// An event other than a router's decision.
struct Remark {
  enum class Kind : std::uint8_t { fault, check, second_master, decision, notify };
  Kind kind = Kind::fault;
  /// The instance, or the script, file, process or session that is tracked.
  std::string name;
  std::string text{};
  /// An event of the kind `fault` has all present faults of the instance, and no text.
  FaultSet faults{};
};

/// The default implementations do nothing.
class Observer {
 public:
  Observer() = default;
  Observer(const Observer &) = delete;
  Observer &operator=(const Observer &) = delete;
  virtual ~Observer() = default;

  /// Receives the new plan: at the start before any instance runs, at a reload after the removed instances have
  /// stopped.
  virtual void set_plan(const Plan & /*plan*/) {}
  /// Called after scripts and FIFOs have been notified, with the event that was reported to them. `instance` is null
  /// for a group.
  virtual void on_notice(const Notice & /*notice*/, const Instance * /*instance*/) {}
  /// Called after a handover with the state that an instance keeps. The previous process has reported it already.
  virtual void on_inherited_state(std::string_view /*instance*/, Event /*event*/) {}
  /// Called for a decision before its effects are carried out. It delays a failover, so it must only record the
  /// decision. `cause` is that of InstanceDriver::cause_of().
  virtual void on_decision(const std::string & /*instance*/, const Explain & /*decision*/,
                           const std::string & /*cause*/, base::Instant /*at*/) {}
  // NOLINTNEXTLINE(performance-unnecessary-value-param): overrides store the argument
  virtual void on_remark(Remark /*remark*/) {}
};

inline Observer &null_observer() noexcept {
  static Observer nobody;
  return nobody;
}

}  // namespace sempervivum::vrrp
