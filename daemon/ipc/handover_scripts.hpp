/// The notify scripts that run or wait at a handover, in version 1 of their format.
///
/// The format is that of byte_stream.hpp with numbers of fixed width. Times are nanoseconds of CLOCK_MONOTONIC.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "event/notify_event.hpp"

namespace sempervivum::daemon {

std::string encode_handover_scripts(const std::vector<event::NotifyEvent> &events);

/// Returns the events up to the first one that is damaged.
std::vector<event::NotifyEvent> decode_handover_scripts(std::string_view bytes);

}  // namespace sempervivum::daemon
