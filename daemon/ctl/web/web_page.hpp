/// Renders the page that `keepalivedctl metrics --listen` serves at `/`. Pure except for the time zone.
///
/// Anybody who reaches the port can read it. So it shows names, addresses, numbers and states, and none of the daemon's
/// free texts except those that problems.hpp lets pass.
#pragma once

#include <span>
#include <string_view>

#include "daemon/api/event.hpp"
#include "daemon/api/http_server.hpp"
#include "daemon/api/page.hpp"
#include "daemon/ctl/common/client.hpp"

namespace sempervivum::ctl::web {

/// Shows the node at `page.time`. The HTTP status is 503 if one of its processes hangs.
daemon::HttpAnswer render_page(const daemon::StatusPage &page, std::span<const daemon::EventRecord> events);

/// Says with status 503 that the daemon has given no status. `now` is in seconds since 1970.
daemon::HttpAnswer render_absence(std::string_view node, Reply::Kind reply, double now);

}  // namespace sempervivum::ctl::web
