/// Random numbers for discriminators and source ports.
#pragma once

#include <cstdint>
#include <exception>
#include <random>

#include "base/clock.hpp"

namespace sempervivum::bfd {

/// Falls back on the clock if the system's source fails, which may need a descriptor.
inline std::uint32_t random_number() try {
  return static_cast<std::uint32_t>(std::random_device{}());
} catch (const std::exception &) {
  return static_cast<std::uint32_t>(base::Clock::now().time_since_epoch().count());
}

}  // namespace sempervivum::bfd
