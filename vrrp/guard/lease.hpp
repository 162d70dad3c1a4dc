/// The lease on the VIPs: a kernel timer that the VRRP process shares with its parent.
///
/// A master renews the lease when it sends an advert. The timer therefore expires, and wakes the parent, only when the
/// adverts have stopped for so long that a backup takes over. While the VRRP process is healthy, neither process wakes
/// for the lease.
#pragma once

#include <cstdint>

#include "base/clock.hpp"
#include "base/fd.hpp"
#include "base/system_error.hpp"

namespace sempervivum::vrrp {

class Lease {
 public:
  enum class State : std::uint8_t {
    /// No instance is master.
    unused,
    held,
    expired
  };

  /// Returns the timer of a new, unused lease. It becomes readable when the lease expires.
  static base::SystemResult<base::UniqueFd> create_timer();

  /// Without a timer the lease is always unused.
  explicit Lease(base::Fd timer) : timer_{timer} {}

  State state() const;
  /// Each returns the state before the call.
  State renew(base::Duration length) const;
  State give_up() const;
  /// Makes the timer unreadable until the lease expires again.
  void acknowledge_expiry() const;

 private:
  base::Fd timer_;
};

}  // namespace sempervivum::vrrp
