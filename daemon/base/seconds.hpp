/// Reads a time in seconds from the value of an option.
#pragma once

#include <charconv>
#include <chrono>
#include <optional>
#include <string_view>
#include <system_error>

#include "base/clock.hpp"

namespace sempervivum::base {

/// Returns nothing unless the whole text is a decimal number from 0 to `longest`.
inline std::optional<Duration> parse_seconds(std::string_view text, Duration longest) {
  double seconds = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), seconds);
  const bool is_number = error == std::errc{} && end == text.data() + text.size();
  const bool is_in_range = seconds >= 0 && seconds <= in_seconds(longest);
  if (!is_number || !is_in_range) return std::nullopt;
  return std::chrono::round<Duration>(std::chrono::duration<double>{seconds});
}

}  // namespace sempervivum::base
