/// Why the verdict of a check does not yet say how the check fares. A reload keeps the verdict of an edited check, so
/// the verdict alone does not show whether the edit works.
#pragma once

#include <cstdint>

#include "base/describe.hpp"

namespace sempervivum::base {

/// The names are JSON values.
///
///   untried       The check has not run with its present settings.
///   contradicted  The last run contradicts the verdict, and `rise`, `fall` or `retry` is not yet reached.
///   suspended     ha_suspend keeps the check from running on this host.
BOOST_DEFINE_FIXED_ENUM_CLASS(Unsettled, std::uint8_t, untried, contradicted, suspended)

}  // namespace sempervivum::base
