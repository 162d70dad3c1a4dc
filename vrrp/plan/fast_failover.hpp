/// The value of the option --fast-failover: how long a port may be closed before the track scripts are run.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "base/clock.hpp"
#include "base/seconds.hpp"

namespace sempervivum::vrrp {

/// What parse_fast_failover() accepts, for error messages.
inline constexpr std::string_view fast_failover_values = "a number of seconds from 0 to 10";

/// An empty value is 0.25 s, which most restarts of a service stay below.
inline std::optional<base::Duration> parse_fast_failover(std::string_view value) {
  if (value.empty()) return std::chrono::milliseconds{250};
  return base::parse_seconds(value, std::chrono::seconds{10});
}

}  // namespace sempervivum::vrrp
