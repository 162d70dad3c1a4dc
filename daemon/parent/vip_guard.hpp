/// Removes the VIPs of a VRRP process that cannot do so itself, so that two nodes do not answer for one address.
///
/// The lease on the VIPs (vrrp/guard/lease.hpp) expires when the backups are about to take over. If the VRRP process
/// has died and no new one has started by then, the guard removes all its VIPs. If the process has stalled, the guard
/// removes only the VIPs that another node advertises, so that a master without a backup keeps serving. If the stall
/// goes on after that, or the other node stops advertising, the guard kills the process, because only a new one could
/// take the VIPs back.
///
/// With --dont-release-vrrp the guard does nothing.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/descriptor.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "daemon/api/page.hpp"
#include "daemon/parent/children.hpp"
#include "vrrp/guard/lease.hpp"
#include "vrrp/guard/takeover_listener.hpp"
#include "vrrp/guard/vip_remover.hpp"

namespace sempervivum::daemon {

/// Returns the resources of a configuration, for a process that only removes them.
vrrp::Plan plan_without_scripts(const Configuration &configuration);

class VipGuard {
 public:
  struct Callbacks {
    /// Is called for the event history when a VIP of the instance is removed.
    std::function<void(const std::string &instance, const std::string &text)> removing;
    std::function<void()> idle;
  };

  /// `vrrp` is the VRRP child, and `lease` the timer that it shares with this process.
  VipGuard(boost::asio::io_context &io, const Options &options, base::Log log, const Configurations &configurations,
           const Child &vrrp, base::Fd lease, Callbacks callbacks);

  /// A VRRP process has applied its configuration, and with that has taken over what its predecessor left.
  /// If a reload came between them, the guard removes the routes and rules that only the predecessor knew.
  void on_started();
  /// The VRRP process has ended without an orderly stop. `had_started` says whether its startup was complete.
  void on_crash(bool had_started);
  /// The VRRP process keeps its VIPs for a successor.
  void on_handover();

  /// Call it when the daemon stops and no child runs any more. The daemon may exit once the guard is idle.
  void release();
  bool is_idle() const { return remover_.is_idle() && routing_remover_.is_idle(); }
  /// Returns whether a VRRP process has crashed, and no other has cleaned up after it.
  bool has_crashed() const { return !crashed_.empty(); }

  /// Returns a problem while a VIP cannot be removed.
  std::vector<Problem> problems() const;

 private:
  using ConfigurationSet = std::set<std::shared_ptr<Configuration>>;

  void wait_for_expiry();
  void check_lease();
  void on_stall_check();
  bool is_removal_needed() const;
  void on_removing(const std::string &instance, const std::string &vip);
  ConfigurationSet configurations_in_use() const;

  boost::asio::io_context &io_;
  bool enabled_;
  base::Log log_;
  const Configurations &configurations_;
  const Child &vrrp_;
  Callbacks callbacks_;
  vrrp::Lease lease_;
  base::Descriptor lease_timer_;
  /// The configurations whose VIPs a crashed process may have left.
  ConfigurationSet crashed_;
  bool releases_ = false;
  /// Exists while the VRRP process is stalled.
  std::optional<vrrp::TakeoverListener> listener_;
  /// The number of checks of this stall since another node has taken over.
  std::optional<int> checks_since_takeover_;
  boost::asio::steady_timer stall_timer_;
  vrrp::VipRemover remover_;
  /// Works while the lease is held, too.
  vrrp::VipRemover routing_remover_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
