/// Why a node does not preempt although its priority is higher than its master's.
#pragma once

#include <cstdint>
#include <string>

#include "base/describe.hpp"

namespace sempervivum::vrrp {

/// The names and the described members are JSON values and keys.
enum class DoubtReason : std::uint8_t {
  /// The tracker has no result, or only that of a command that a reload has replaced.
  no_result,
  /// The script has never worked: it cannot be run, or fails during its probation (base/probation.hpp).
  excused,
  /// The script cannot be run any more, and keeps its last verdict.
  cannot_run,
  /// The daemon has been stopped, and this process waits for a successor.
  stopping,
};
BOOST_DESCRIBE_ENUM(DoubtReason, no_result, excused, cannot_run, stopping)

/// Returns whether the doubt may last until an operator acts. The same mistake may then be on all nodes.
constexpr bool is_lasting(DoubtReason reason) {
  return reason == DoubtReason::excused || reason == DoubtReason::cannot_run;
}

struct Doubt {
  DoubtReason reason = DoubtReason::no_result;
  /// It is empty for `stopping`.
  std::string tracker{};

  bool operator==(const Doubt &) const = default;
};
BOOST_DESCRIBE_STRUCT(Doubt, (), (reason, tracker))

}  // namespace sempervivum::vrrp
