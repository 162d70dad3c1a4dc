/// What has happened, as lines for people. Pure but for the time zone.
#pragma once

#include <cstddef>
#include <string>

#include "daemon/api/event.hpp"
#include "daemon/ctl/commands.hpp"

namespace sempervivum::ctl {

/// "03:12:07.114  VI_1  BACKUP -> MASTER  master is silent: taking over with priority 90", and
/// before the first of a day that day, but for today.
class EventLines {
 public:
  /// `now` is the time that makes a day today, in seconds since 1970.
  explicit EventLines(double now);

  /// So that all names are above one another.
  void make_room(const daemon::EventRecord &event);
  std::string line(const daemon::EventRecord &event);
  /// A line of whatever kind is asked for.
  std::string text(const daemon::EventRecord &event, const Invocation &invocation);

 private:
  std::string day_;
  std::size_t name_width_ = 1;
};

/// Time in seconds since 1970, kind, name, states and text, comma-separated.
std::string event_csv(const daemon::EventRecord &event);

}  // namespace sempervivum::ctl
