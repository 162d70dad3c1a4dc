/// The VRRP process's side of the lease on its VIPs (lease.hpp).
///
/// The lease follows the master whose backups would take over first, so there are at most two renewals in each of its
/// advert intervals, however many instances there are.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "event/once_per_turn.hpp"
#include "event/timers.hpp"
#include "vrrp/driver/instance_driver.hpp"
#include "vrrp/guard/lease.hpp"

namespace sempervivum::vrrp {

class LeaseHolder {
 public:
  struct Callbacks {
    std::function<std::vector<InstanceDriver *>()> instances;
    /// Is called shortly after a lease was found expired. The parent may have removed VIPs and routes by then.
    std::function<void()> after_expiry;
  };

  LeaseHolder(boost::asio::io_context &io, event::Timers &timers, Lease lease, Callbacks callbacks);

  /// Call it when an instance has changed its state or its plan.
  void on_change() { update_later_.ask(); }
  /// Call it when an instance with this advert interval sends an advert. The first master thus takes the lease before
  /// it sets a VIP.
  void on_advert(base::Duration interval) {
    if (!terms_) update();
    if (terms_ && interval <= terms_->interval) renew_if_due();
  }

 private:
  struct Terms {
    base::Duration interval;
    base::Duration length;
  };

  void update();
  void renew_if_due();
  void renew();

  Lease lease_;
  Callbacks callbacks_;
  /// Empty while no instance is master.
  std::optional<Terms> terms_;
  base::Instant renewed_at_{};
  event::Alarm after_expiry_;
  event::OncePerTurn update_later_;
};

}  // namespace sempervivum::vrrp
