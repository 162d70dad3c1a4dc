/// The kinds of object that an instance can track.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/describe.hpp"

namespace sempervivum::vrrp {

/// The order is that of an instance's trackers in its status. The names are JSON values.
enum class TrackKind : std::uint8_t { script, interface, file, process, bfd };
BOOST_DESCRIBE_ENUM(TrackKind, script, interface, file, process, bfd)
inline constexpr std::size_t track_kind_count = 5;

}  // namespace sempervivum::vrrp
