/// Formats a status page for Prometheus (text format 0.0.4). The names are those of mehdy/keepalived-exporter, so that
/// its dashboards and alerts keep working. Pure.
#pragma once

#include <string>

#include "daemon/api/page.hpp"

namespace sempervivum::daemon {

inline constexpr const char *metrics_type = "text/plain; version=0.0.4; charset=utf-8";

std::string metrics_text(const StatusPage &page);

/// Returns the metrics for a daemon that does not reply: only `keepalived_up 0`.
std::string metrics_when_down();

}  // namespace sempervivum::daemon
