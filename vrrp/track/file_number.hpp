/// Converts the number in a tracked file to its effect on an instance. Pure.
#pragma once

#include <string_view>

#include "vrrp/driver/tracking.hpp"

namespace sempervivum::vrrp {

/// Number times weight is added to the priority; a product of -254 or less is a fault. With weight 0, any number but 0
/// is a fault, or with `reverse` only 0.
Track file_track(std::string_view name, int weight, bool reverse, int number);

}  // namespace sempervivum::vrrp
