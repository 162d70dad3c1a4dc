/// Parses the content of reload_time_file.
///
///     HH:MM:SS                   the next such time of day
///     [CC]YY-MM-DD HH:MM:SS      that date and time
///
/// The time is local, or UTC if it is followed by Z.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace sempervivum::daemon {

using WallTime = std::chrono::sys_seconds;

struct ReloadTime {
  /// Without a date the time applies to every day.
  std::optional<std::chrono::year_month_day> date;
  std::chrono::seconds time_of_day{0};
  bool utc = false;

  bool operator==(const ReloadTime &) const = default;
};

/// Returns nothing if the text has neither format. Trailing white space is ignored.
std::optional<ReloadTime> parse_reload_time(std::string_view text);

/// Returns the first matching time after `now`, or nothing if it is past. Local time uses the process's time zone.
std::optional<WallTime> next_occurrence(const ReloadTime &time, WallTime now);

/// Formats a time as local time, such as "2026-11-23 17:22:09".
std::string local_text(WallTime when);

}  // namespace sempervivum::daemon
