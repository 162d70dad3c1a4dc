/// The state that the checker process passes to its successor (option --handover), in addition to the kernel's table.
///
/// The successor runs the same configuration, possibly in another version of the program. The names of the members are
/// the keys of the stored format (daemon/api/record.hpp) and must not change.
#pragma once

#include <boost/describe/class.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace sempervivum::checkers {

struct SavedCheck {
  bool up = true;
  /// Whether a probe has confirmed `up`.
  bool proven = false;
  /// The effect of the check on the weight: see Contribution.
  std::int64_t amount = 0;
  bool replaces = false;
};
BOOST_DESCRIBE_STRUCT(SavedCheck, (), (up, proven, amount, replaces))

struct SavedServer {
  std::string name;
  /// The configured weight, or the one that SNMP has set.
  std::int32_t weight = 1;
  bool failed_in_drain = false;
  /// When the server last came up or went down, in nanoseconds of CLOCK_MONOTONIC.
  std::int64_t since = 0;
  std::vector<SavedCheck> checks{};
};
BOOST_DESCRIBE_STRUCT(SavedServer, (), (name, weight, failed_in_drain, since, checks))

/// A server that a reload has removed and whose drain_timeout still runs.
struct SavedDrain {
  std::string name;
  std::string address;
  std::uint16_t port = 0;
  /// In nanoseconds of CLOCK_MONOTONIC.
  std::int64_t until = 0;
};
BOOST_DESCRIBE_STRUCT(SavedDrain, (), (name, address, port, until))

struct SavedService {
  std::string name;
  bool quorum = true;
  std::vector<SavedServer> servers{};
  std::vector<SavedDrain> draining{};
  /// A change of the service may not have reached the kernel, so the successor must make its entries match.
  bool unsettled = false;
};
BOOST_DESCRIBE_STRUCT(SavedService, (), (name, quorum, servers, draining, unsettled))

struct HandoverState {
  static constexpr unsigned current_version = 1;

  unsigned version = current_version;
  /// In the order of the plan.
  std::vector<SavedService> services{};
  /// Whether each BFD session is up.
  std::map<std::string, bool> sessions{};
  /// The kernel's timeouts for TCP, TCP after FIN and UDP before lvs_timeouts changed them; empty if it has not.
  std::vector<std::uint32_t> original_timeouts{};
};
BOOST_DESCRIBE_STRUCT(HandoverState, (), (version, services, sessions, original_timeouts))

}  // namespace sempervivum::checkers
