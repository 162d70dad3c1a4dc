/// The notify scripts that run or wait at a handover, in version 2 of their format. It differs from version 1 only in
/// the events without scripts. These come last, because a reader of version 1 stops at the first of them.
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
