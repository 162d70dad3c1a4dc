/// The values of the option --await-link.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace sempervivum::vrrp {

/// The instances that wait until their link passes packets. `nopreempt` includes those with preempt_delay.
enum class AwaitLink : std::uint8_t { off, nopreempt, always };

inline constexpr auto default_await_link = AwaitLink::nopreempt;

/// Reads the value of the option, which may be empty.
constexpr std::optional<AwaitLink> parse_await_link(std::string_view value) {
  if (value.empty() || value == "nopreempt") return AwaitLink::nopreempt;
  if (value == "always") return AwaitLink::always;
  if (value == "off") return AwaitLink::off;
  return std::nullopt;
}

}  // namespace sempervivum::vrrp
