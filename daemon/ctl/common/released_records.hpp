/// Reads the events that any release has stored.
///
/// Up to 1.2.0, a fault was only a text. Its reasons are added once, from the texts that those releases wrote. No other
/// code of keepalivedctl decides by the daemon's prose.
#pragma once

#include <optional>
#include <string_view>

#include "daemon/api/event.hpp"

namespace sempervivum::ctl {

/// Returns nothing for a line that daemon::parse_event() refuses.
std::optional<daemon::EventRecord> read_event(std::string_view line);

}  // namespace sempervivum::ctl
