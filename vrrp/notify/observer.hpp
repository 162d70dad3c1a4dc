/// Who follows the instances from outside the process: D-Bus clients, SNMP managers.
///
/// Neither call ever blocks. Thread: the protocol thread.
#pragma once

#include <cstdint>
#include <string>

#include "base/clock.hpp"
#include "vrrp/notify/notice.hpp"

namespace sempervivum::vrrp {

struct Plan;
class Instance;

/// What is worth knowing besides decisions, in words.
struct Remark {
  enum class Kind : std::uint8_t { fault, check, second_master, decision };
  Kind kind = Kind::fault;
  /// The instance, or the script, file, process or session that is tracked.
  std::string name;
  std::string text;
};

/// One that overrides nothing is nobody.
class Observer {
 public:
  Observer() = default;
  Observer(const Observer &) = delete;
  Observer &operator=(const Observer &) = delete;
  virtual ~Observer() = default;

  /// What runs from now on: at the start before any of it, at a reload after what is
  /// no longer there has ended.
  virtual void meet(const Plan & /*plan*/) {}
  /// After the scripts and FIFOs have been told; the event is the one
  /// reported to them. `instance`: whom it is about; null for a group.
  virtual void note(const Notice & /*notice*/, const Instance * /*instance*/) {}
  /// An instance has decided something, at that time; nothing has come of it yet, so that
  /// there is time for no more than to write it down.
  virtual void note(const std::string & /*instance*/, const Explain & /*decision*/, base::Instant /*at*/) {}
  // NOLINTNEXTLINE(performance-unnecessary-value-param): who overrides it keeps it
  virtual void note(Remark /*remark*/) {}
};

inline Observer &null_observer() noexcept {
  static Observer nobody;
  return nobody;
}

}  // namespace sempervivum::vrrp
