/// Limits a log message to one line a minute, and counts the suppressed lines.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "base/clock.hpp"

namespace sempervivum::base {

class LineLimit {
 public:
  /// Returns the number of lines suppressed since the last admitted one, or nothing if this line is suppressed too.
  std::optional<std::uint64_t> admit(Instant now) {
    if (last_ && now - *last_ < period) {
      ++suppressed_;
      return std::nullopt;
    }
    last_ = now;
    return std::exchange(suppressed_, 0);
  }

  static constexpr Duration period = std::chrono::minutes{1};

 private:
  std::optional<Instant> last_;
  std::uint64_t suppressed_ = 0;
};

}  // namespace sempervivum::base
