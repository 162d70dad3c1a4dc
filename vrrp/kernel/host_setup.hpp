/// Sets up what the instances need on the host in any state: virtual links, the packet filter, sysctls and static
/// resources. Whatever a shortage prevents is repeated until it holds.
///
/// Thread: the protocol thread only.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
#include "event/once_per_turn.hpp"
#include "event/timers.hpp"
#include "netlink/monitor.hpp"
#include "netlink/socket.hpp"
#include "vrrp/kernel/clean_up.hpp"
#include "vrrp/kernel/firewall.hpp"
#include "vrrp/kernel/interface_settings.hpp"
#include "vrrp/kernel/reconciler.hpp"
#include "vrrp/kernel/settings_watch.hpp"
#include "vrrp/kernel/shared_networks.hpp"
#include "vrrp/kernel/stale_addresses.hpp"
#include "vrrp/kernel/virtual_links.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/plan/planned_resources.hpp"

namespace sempervivum::vrrp {

/// Maintains static_ipaddress, static_routes and static_rules for as long as the daemon runs.
///
/// A resource that is removed externally is restored at once, or after a delay if that happens too often
/// (restore_limit.hpp). A resource with a track_group is not restored while all instances of that group are in fault.
///
/// Thread: the protocol thread only.
class StaticResources {
 public:
  StaticResources(Reconciler &reconciler, event::Timers &timers) : reconciler_{reconciler}, timers_{timers} {}

  /// Replaces the set of static resources.
  void set_wanted(std::vector<StaticPlan> plans);
  /// Re-evaluates the track groups. Call it when an instance's state may have changed.
  void update_track_groups(const std::function<bool(const std::string &instance)> &is_faulted);
  /// Returns whether `link_cache` has every static address whose interface is up.
  bool has_addresses(const netlink::LinkCache &link_cache) const;
  /// Adds those that are not set: "static route 192.0.2.0/24 via 10.0.0.1: Network is unreachable".
  void add_problems(base::Problems &problems) const;
  void release();

 private:
  struct StaticResource {
    StaticResource(Reconciler &reconciler, event::Timers &timers, StaticPlan plan);

    StaticPlan plan;
    event::Alarm retry_alarm;
    OwnedResources owned;
  };

  Reconciler &reconciler_;
  event::Timers &timers_;
  std::vector<std::unique_ptr<StaticResource>> static_resources_;
};

class HostSetup {
 public:
  HostSetup(boost::asio::io_context &io, netlink::Socket &socket, netlink::Monitor &monitor, Reconciler &reconciler,
            event::Timers &timers, base::Log log, const std::string &memory_file = {});

  /// Makes prepare() leave the addresses and links of an earlier run, even if the plan lacks them (option -V).
  void keep_leftovers() { keeps_leftovers_ = true; }
  /// Sets up what `plan` needs and then calls `ready`, at once if there is nothing to wait for. A later call replaces a
  /// pending one. A virtual link whose name is taken is renamed in `plan`. The first call also removes what a killed
  /// daemon has left, unless the plan has it; during a shortage it waits until that is possible. `plan` must stay valid
  /// for as long as `ready` exists.
  void prepare(Plan &plan, std::function<void()> ready);
  /// Call it once the instances match the plan. It removes unused virtual links and sets missing resources.
  void finish_plan();
  /// Must be called for every change, before the instances are notified.
  void on_netlink_change(const netlink::Change &change);
  /// Call it when an instance's state may have changed.
  void update_track_groups(const std::function<bool(const std::string &instance)> &is_faulted) {
    static_resources_.update_track_groups(is_faulted);
  }
  /// The VIPs that are the host's only address (only_addresses.hpp). They are kept, and their instances must not run.
  std::span<const PlannedAddress> only_addresses() const { return only_addresses_; }
  /// Call it with the running instances when the host's addresses have changed, before their health is evaluated.
  void update_only_addresses(std::span<const InstancePlan *const> instances);
  /// Takes over the sysctls of the previous process in a handover; `originals` is empty if that has failed.
  void inherit_settings(const std::map<std::string, std::int64_t> &originals);
  InterfaceSettings &settings() { return settings_; }
  const InterfaceSettings &settings() const { return settings_; }
  SettingsWatch &settings_watch() { return settings_watch_; }
  /// Undoes the setup when the daemon stops. With `keep` only the sysctls are restored. `done` is called from the event
  /// loop once the kernel has confirmed this and all of the reconciler's removals. It waits for the end of a shortage.
  void release(bool keep, std::function<void()> done);
  bool is_released() const { return is_released_; }
  /// Adds the changes that are being retried, the reconciler's included.
  void add_problems(base::Problems &problems) const;

 private:
  void start();
  base::SystemResult<void> remove_leftovers(Plan &plan);
  void apply_pending_plan();
  void await_static_addresses();
  void check_static_addresses();
  void finish_preparing();
  void abandon_start();
  void await_replies();
  void continue_release();
  void keep_own_addresses(const Plan &plan);
  void keep_only_addresses(std::vector<PlannedAddress> found, std::set<OwnAddress> kept);
  void promote_on(const std::set<base::InterfaceName> &interfaces);
  std::set<std::string> shared_interfaces() const;

  base::Log log_;
  netlink::Socket &socket_;
  netlink::Monitor &monitor_;
  Reconciler &reconciler_;
  bool begun_ = false;
  /// The first plan is being set up, and no other daemon runs, so those of its VIPs that exist are leftovers.
  bool is_alone_at_start_ = false;
  bool keeps_leftovers_ = false;
  bool keeps_at_release_ = false;
  bool is_released_ = false;
  bool awaits_static_addresses_ = false;
  /// The plan that `ready_` waits for.
  Plan *pending_plan_ = nullptr;
  Plan no_plan_;
  std::function<void()> ready_;
  std::function<void()> released_;
  std::string start_failure_;
  std::set<base::InterfaceIndex> stale_links_;
  std::vector<PlannedAddress> only_addresses_;
  StaleAddresses stale_addresses_;
  SharedNetworks shared_networks_;
  InterfaceSettings settings_;
  StaticResources static_resources_;
  VirtualLinks links_;
  SettingsWatch settings_watch_;
  Firewall firewall_;
  base::Retry start_retry_;
  base::Retry release_retry_;
  event::Alarm static_timeout_;
  event::OncePerTurn check_static_later_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::vrrp
