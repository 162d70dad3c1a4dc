/// Debounces a boolean: the state of a link under interface_up_down_delays, or of a process under fork_delay and
/// terminate_delay. Pure.
#pragma once

#include <optional>

#include "base/clock.hpp"

namespace sempervivum::vrrp {

class Debounce {
 public:
  /// The first observation counts at once.
  explicit Debounce(bool value) : value_{value} {}

  /// `value` counts after `delay`, unless the opposite is observed before. Returns whether value() changed.
  bool observe(bool value, base::Duration delay, base::Instant now) {
    if (value == value_) {
      deadline_.reset();
      return false;
    }
    if (!deadline_ || delay == base::Duration::zero()) deadline_ = now + delay;
    return delay == base::Duration::zero() && expire(now);
  }

  /// Returns whether value() changed.
  bool expire(base::Instant now) {
    if (!deadline_ || now < *deadline_) return false;
    deadline_.reset();
    value_ = !value_;
    return true;
  }

  bool value() const { return value_; }
  /// When expire() has to be called.
  std::optional<base::Instant> deadline() const { return deadline_; }

 private:
  bool value_;
  std::optional<base::Instant> deadline_;
};

}  // namespace sempervivum::vrrp
