/// A status page as Prometheus reads it: text format 0.0.4, under the names that
/// mehdy/keepalived-exporter has given them, so that its dashboards and alerts go on. Pure.
#pragma once

#include <string>

#include "daemon/api/page.hpp"

namespace sempervivum::daemon {

inline constexpr const char *metrics_type = "text/plain; version=0.0.4; charset=utf-8";

std::string metrics_text(const StatusPage &page);

/// What is to be said when nobody answers.
std::string metrics_of_nobody();

}  // namespace sempervivum::daemon
