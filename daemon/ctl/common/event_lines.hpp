/// Formats events as lines of text. Pure except for the time zone.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/event.hpp"
#include "daemon/ctl/common/invocation.hpp"

namespace sempervivum::ctl {

/// A line reads "03:12:07.114  VI_1  BACKUP -> MASTER  master is silent: taking over with priority 90". The date is
/// printed before the first event of each day, unless the list begins today.
class EventLines {
 public:
  /// `now`, in seconds since 1970, determines today's date.
  explicit EventLines(double now);

  /// Widens the columns for this event, so that the lines are aligned.
  void widen_for(const daemon::EventRecord &event, std::string_view node = {});
  /// `node` is a column after the time, for the events of several nodes.
  std::string line(const daemon::EventRecord &event, std::string_view node = {});
  /// Returns the line in the requested format: text, CSV or JSON. The last two have `node` at their end.
  std::string text(const daemon::EventRecord &event, const Invocation &invocation, std::string_view node = {});

 private:
  std::string day_;
  std::size_t name_width_ = 1;
  std::size_t node_width_ = 0;
};

/// Reads a reply of GET /v1/events, which has one event on each line.
std::vector<daemon::EventRecord> parse_events(std::string_view lines);

/// Returns the time in seconds since 1970, kind, name, states, text and any node, comma-separated.
std::string event_csv(const daemon::EventRecord &event, std::string_view node = {});

}  // namespace sempervivum::ctl
