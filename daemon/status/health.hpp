/// Whether a node is well, judged from its status page (page.hpp). Pure.
///
/// A backup that could take over is healthy; being master is no virtue.
#pragma once

#include <string_view>
#include <vector>

#include "daemon/status/page.hpp"

namespace sempervivum::daemon {

/// "WARNING"
std::string_view to_words(HealthLevel level);

struct Health {
  /// A restart would not help: false only for a process that hangs.
  bool live = true;
  /// It serves, or could take over.
  bool ready = true;
  /// The worst first.
  std::vector<Problem> problems;

  HealthLevel level() const { return problems.empty() ? HealthLevel::ok : problems.front().level; }
};

/// `now` in seconds since 1970.
Health judge_health(const StatusPage &page, double now);

}  // namespace sempervivum::daemon
