/// The names of each kind of check. Pure.
#pragma once

#include <string_view>

#include "checkers/plan/plan.hpp"

namespace sempervivum::checkers {

struct ProbeName {
  /// In log lines: "TCP_CHECK".
  std::string_view log;
  /// In mails: "TCP CHECK".
  std::string_view mail;
};

ProbeName probe_name(const Probe &probe);

}  // namespace sempervivum::checkers
