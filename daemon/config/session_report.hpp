/// What the BFD process says of a session, on its way through the parent to those who track it.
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
  /// Whom it is for.
  bool for_vrrp = true;
  bool for_checkers = true;
  /// The monotonic clock is the same in all processes.
  base::Instant at{};
};
BOOST_DESCRIBE_STRUCT(SessionReport, (), (session, event, for_vrrp, for_checkers, at))

/// keepalived's line for it, under -D.
void log_session(const SessionReport &report, base::Log log);

/// The last of each session, by its name.
using KnownSessions = std::map<std::string, base::BfdEvent, std::less<>>;

}  // namespace sempervivum::daemon
