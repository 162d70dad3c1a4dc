/// The log lines for the result of a probe, as keepalived writes them for each kind of check. Pure.
#pragma once

#include <string>
#include <string_view>

#include "checkers/engine/checker.hpp"
#include "checkers/plan/plan.hpp"
#include "checkers/service/effect.hpp"

namespace sempervivum::checkers {

struct CheckLocation {
  const CheckPlan &check;
  std::string_view server;
  std::string_view service;
};

/// Logs the first result, every change of state, and the first of consecutive probes that could not run. Other failures
/// are logged only with log_all_failures, and those for lack of resources never.
void log_probe_report(const ProbeReport &report, const CheckLocation &location, Effects &effects);

}  // namespace sempervivum::checkers
