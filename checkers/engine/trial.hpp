/// Runs one check of a real server once and records the exchange (keepalivedctl try). It uses the same probe as the
/// daemon, for each url in turn until one fails.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/script.hpp"
#include "checkers/plan/plan.hpp"
#include "checkers/probes/probe.hpp"

namespace sempervivum::checkers {

struct Trial {
  struct Line {
    /// True if we sent it, false if the server did.
    bool ours = false;
    /// The raw bytes, or a description of what cannot be shown.
    std::string bytes;
  };
  std::vector<Line> dialogue;
  Outcome outcome;
  /// Without the pauses between urls.
  base::Duration taken{0};
};

/// Blocks until the check ends. `pages` must already be configured.
Trial try_check(const CheckPlan &plan, base::ScriptRunner &runner, boost::asio::io_context &loop, PageFetcher &pages);

}  // namespace sempervivum::checkers
