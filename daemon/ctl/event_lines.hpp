/// Formats events as lines of text. Pure except for the time zone.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/event.hpp"
#include "daemon/ctl/commands.hpp"

namespace sempervivum::ctl {

/// A line reads "03:12:07.114  VI_1  BACKUP -> MASTER  master is silent: taking over with priority 90". The date is
/// printed before the first event of each day, unless the list begins today.
class EventLines {
 public:
  /// `now`, in seconds since 1970, determines today's date.
  explicit EventLines(double now);

  /// Widens the name column for this event, so that the lines are aligned.
  void widen_for(const daemon::EventRecord &event);
  std::string line(const daemon::EventRecord &event);
  /// Returns the line in the requested format: text, CSV or JSON.
  std::string text(const daemon::EventRecord &event, const Invocation &invocation);

 private:
  std::string day_;
  std::size_t name_width_ = 1;
};

/// Reads a reply of GET /v1/events, which has one event on each line.
std::vector<daemon::EventRecord> parse_events(std::string_view lines);

/// Returns the time in seconds since 1970, kind, name, states and text, comma-separated.
std::string event_csv(const daemon::EventRecord &event);

}  // namespace sempervivum::ctl
