#include "base/local_time.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

namespace sempervivum::base {

std::string local_time_text(std::time_t at, std::string_view conversions) {
  return fmt::format(fmt::runtime(fmt::format("{{:{}}}", conversions)), local_time(at));
}

}  // namespace sempervivum::base
