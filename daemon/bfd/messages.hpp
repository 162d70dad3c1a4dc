/// The BFD log messages that are keepalived's, marked [k]. They must not change, because monitoring matches on them.
#pragma once

#include <string_view>

namespace sempervivum::bfd::messages {

using Text = std::string_view;

inline constexpr Text entering = "({}) Entering {} state";  // [k]
inline constexpr Text entering_down =
    "({}) Entering Down state (Local diagnostic - {}, Remote diagnostic - {})";      // [k]
inline constexpr Text expired = "({}) Expired after {} ms ({} usec overdue)";        // [k]
inline constexpr Text detection_time = "{:{}} Detection time is {} us (was {} us)";  // [k]
inline constexpr Text polling = "({}) Starting poll sequence";                       // [k] -D
inline constexpr Text bogus = "Discarding bogus packet from [{}]:{}";                // [k] -D
inline constexpr Text unfit = "Discarding packet from [{}]:{} ({})";                 // [k] -D
inline constexpr Text not_sent = "({}) Error sending packet ({})";                   // [k] its beginning

}  // namespace sempervivum::bfd::messages
