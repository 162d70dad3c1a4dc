/// The limit of --fast-failover that the daemon applies and --check reports.
#pragma once

#include <chrono>

namespace sempervivum::parser {

/// A closed port does not run a script with a longer interval, because such a script is probably expensive.
inline constexpr std::chrono::seconds max_early_interval{60};

}  // namespace sempervivum::parser
