#include "daemon/parent/reload_time.hpp"

#include <algorithm>
#include <ctime>

#include "base/format.hpp"
#include "base/text.hpp"

namespace sempervivum::daemon {
namespace {

namespace chrono = std::chrono;

struct NumberTriple {
  int first = 0;
  int second = 0;
  int third = 0;
};

bool take_number(std::string_view &text, int &number, std::size_t max_digits) {
  const auto digits = std::min(text.find_first_not_of("0123456789"), text.size());
  if (digits == 0 || digits > max_digits) return false;
  number = base::leading_number<int>(text);
  text.remove_prefix(digits);
  return true;
}

bool take_character(std::string_view &text, char mark) {
  if (!text.starts_with(mark)) return false;
  text.remove_prefix(1);
  return true;
}

/// Consumes three numbers with `separator` between them. The first has at most `max_digits` digits, the others two.
std::optional<NumberTriple> take_triple(std::string_view &text, char separator, std::size_t max_digits) {
  NumberTriple all;
  const bool good = take_number(text, all.first, max_digits) && take_character(text, separator) &&
                    take_number(text, all.second, 2) && take_character(text, separator) &&
                    take_number(text, all.third, 2);
  return good ? std::optional{all} : std::nullopt;
}

std::optional<chrono::year_month_day> take_date(std::string_view &text) {
  constexpr int this_century = 2000;
  constexpr int shortened = 100;
  const auto numbers = take_triple(text, '-', 4);
  if (!numbers || !take_character(text, ' ')) return std::nullopt;
  const chrono::year_month_day date{
      chrono::year{numbers->first < shortened ? numbers->first + this_century : numbers->first},
      chrono::month{static_cast<unsigned>(numbers->second)}, chrono::day{static_cast<unsigned>(numbers->third)}};
  return date.ok() ? std::optional{date} : std::nullopt;
}

std::optional<chrono::seconds> take_time_of_day(std::string_view &text) {
  const auto numbers = take_triple(text, ':', 2);
  if (!numbers || numbers->first > 23 || numbers->second > 59 || numbers->third > 59) return std::nullopt;
  return chrono::hours{numbers->first} + chrono::minutes{numbers->second} + chrono::seconds{numbers->third};
}

std::tm broken_down(WallTime when, bool utc) {
  const auto count = static_cast<std::time_t>(when.time_since_epoch().count());
  std::tm parts{};
  utc ? gmtime_r(&count, &parts) : localtime_r(&count, &parts);
  return parts;
}

/// Returns `time_of_day` on the day that is `days_later` days after `parts`. mktime() handles daylight saving time.
WallTime at(std::tm parts, int days_later, chrono::seconds time_of_day, bool utc) {
  parts.tm_mday += days_later;
  const chrono::hh_mm_ss clock{time_of_day};
  parts.tm_hour = static_cast<int>(clock.hours().count());
  parts.tm_min = static_cast<int>(clock.minutes().count());
  parts.tm_sec = static_cast<int>(clock.seconds().count());
  parts.tm_isdst = -1;
  return WallTime{chrono::seconds{utc ? timegm(&parts) : std::mktime(&parts)}};
}

std::tm day_of(const chrono::year_month_day &date) {
  std::tm parts{};
  parts.tm_year = static_cast<int>(date.year()) - 1900;
  parts.tm_mon = static_cast<int>(static_cast<unsigned>(date.month())) - 1;
  parts.tm_mday = static_cast<int>(static_cast<unsigned>(date.day()));
  return parts;
}

}  // namespace

std::optional<ReloadTime> parse_reload_time(std::string_view text) {
  text = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
  ReloadTime time;
  if (text.contains('-')) {
    time.date = take_date(text);
    if (!time.date) return std::nullopt;
  }
  const auto time_of_day = take_time_of_day(text);
  if (!time_of_day) return std::nullopt;
  time.time_of_day = *time_of_day;
  time.utc = take_character(text, 'Z');
  return text.empty() ? std::optional{time} : std::nullopt;
}

std::optional<WallTime> next_occurrence(const ReloadTime &time, WallTime now) {
  const auto day = time.date ? day_of(*time.date) : broken_down(now, time.utc);
  const auto when = at(day, 0, time.time_of_day, time.utc);
  if (when > now) return when;
  return time.date ? std::nullopt : std::optional{at(day, 1, time.time_of_day, time.utc)};
}

std::string local_text(WallTime when) {
  const auto parts = broken_down(when, false);
  return base::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}", parts.tm_year + 1900, parts.tm_mon + 1, parts.tm_mday,
                      parts.tm_hour, parts.tm_min, parts.tm_sec);
}

}  // namespace sempervivum::daemon
