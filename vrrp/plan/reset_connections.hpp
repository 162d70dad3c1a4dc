/// The values of the option --reset-connections.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace sempervivum::vrrp {

/// The moves after which connections are reset. `automatic` is after `keepalivedctl failover` and `maintenance on`.
enum class ResetConnections : std::uint8_t { automatic, always, off };

/// Reads the value of the option.
constexpr std::optional<ResetConnections> parse_reset_connections(std::string_view value) {
  if (value == "auto") return ResetConnections::automatic;
  if (value == "always") return ResetConnections::always;
  if (value == "never") return ResetConnections::off;
  return std::nullopt;
}

}  // namespace sempervivum::vrrp
