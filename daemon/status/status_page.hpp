/// Assembles the status page from the reports of the processes. Pure.
#pragma once

#include <string>

#include "base/clock.hpp"
#include "daemon/status/collector.hpp"

namespace sempervivum::daemon {

struct PageContext {
  /// The host's name.
  std::string node;
  base::Instant now{};
  /// The same moment in seconds since 1970.
  double time = 0;
};

/// The page omits the instances or services of a process that does not reply, and marks it as silent.
StatusPage status_page(const Reports &reports, const PageContext &site);

}  // namespace sempervivum::daemon
