/// The parent's two scripts, for which it waits outside its event loop.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "base/clock.hpp"
#include "base/log.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/parent/start_delay.hpp"

namespace sempervivum::daemon {

inline constexpr std::chrono::seconds default_script_timeout{10};

/// Runs startup_script or shutdown_script and waits for it.
///
/// At its timeout (10 s by default) the script gets SIGTERM, and SIGKILL two seconds later. A start that fails for a
/// shortage is repeated for as long as the timeout. A failure is logged. A SIGTERM to the parent ends the wait, but not
/// the script. Returns the cause if not even the event loop for the wait could be created.
[[nodiscard]] Shortage run_and_wait(std::string_view what, const parser::OptionalCommand &script,
                                    const std::optional<base::Duration> &timeout, const Configuration &configuration,
                                    base::Log log);

}  // namespace sempervivum::daemon
