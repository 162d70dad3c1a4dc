/// Plans the checks of one real server, as part of make_plan(). Pure.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/plan/plan.hpp"

namespace sempervivum::checkers {

inline constexpr base::Duration default_delay_loop = std::chrono::seconds{60};
inline constexpr base::Duration default_connect_timeout = std::chrono::seconds{5};

/// What a real server's checks inherit.
struct CheckContext {
  const parser::Config &config;
  const parser::VirtualServer &service;
  const parser::RealServer &server;
  /// The default for connect_port.
  std::uint16_t port = 0;
  const ResolveCommand &resolve;
};

/// Returns the default delay_before_retry of this kind of check, or nothing if that is delay_loop.
std::optional<base::Duration> default_retry_delay(const Probe &probe);

std::vector<CheckPlan> plan_checks(const CheckContext &context);

}  // namespace sempervivum::checkers
