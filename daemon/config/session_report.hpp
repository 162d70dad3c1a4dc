/// A state change of a BFD session. The BFD process sends it to the parent and to the processes that track the
/// session.
#pragma once

#include <map>
#include <string>

#include "base/bfd_event.hpp"
#include "base/clock.hpp"
#include "base/describe.hpp"
#include "base/log.hpp"

namespace sempervivum::daemon {

struct SessionReport {
  std::string session;
  base::BfdEvent event = base::BfdEvent::signaled;
  /// The processes that receive the report.
  bool for_vrrp = true;
  bool for_checkers = true;
  /// The monotonic clock is the same in all processes.
  base::Instant at{};
};
BOOST_DESCRIBE_STRUCT(SessionReport, (), (session, event, for_vrrp, for_checkers, at))

/// Logs the report in keepalived's wording, if -D is given.
void log_session(const SessionReport &report, base::Log log);

/// The last event of each session, by session name.
using KnownSessions = std::map<std::string, base::BfdEvent, std::less<>>;

}  // namespace sempervivum::daemon
