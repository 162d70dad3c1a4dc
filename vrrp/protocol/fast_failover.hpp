/// The value of the option --fast-failover: how long a port may be closed before the track scripts are run.
#pragma once

#include <charconv>
#include <chrono>
#include <optional>
#include <string_view>
#include <system_error>

#include "base/clock.hpp"

namespace sempervivum::vrrp {

/// What parse_fast_failover() accepts, for error messages.
inline constexpr std::string_view fast_failover_values = "a number of seconds from 0 to 10";

/// An empty value is 0.25 s, which most restarts of a service stay below.
inline std::optional<base::Duration> parse_fast_failover(std::string_view value) {
  if (value.empty()) return std::chrono::milliseconds{250};
  double seconds = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), seconds);
  const bool is_valid = error == std::errc{} && end == value.data() + value.size() && seconds >= 0 && seconds <= 10;
  if (!is_valid) return std::nullopt;
  return std::chrono::round<base::Duration>(std::chrono::duration<double>{seconds});
}

}  // namespace sempervivum::vrrp
