/// Reads the status and the events of a daemon of any release.
///
/// Up to 1.2.0, a fault was only a text, and a problem did not name its instance. The functions here add these members
/// once, from the texts that those releases wrote. No other code of keepalivedctl decides by the daemon's prose.
#pragma once

#include <optional>
#include <string_view>

#include "daemon/api/event.hpp"
#include "daemon/api/page.hpp"

namespace sempervivum::ctl {

/// Returns nothing if the text is not a JSON object.
std::optional<daemon::StatusPage> read_status_page(std::string_view json);

/// Returns nothing for a line that daemon::parse_event() refuses.
std::optional<daemon::EventRecord> read_event(std::string_view line);

}  // namespace sempervivum::ctl
