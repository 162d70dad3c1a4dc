/// Keeps our nftables tables in line with the plan.
///
/// The tables are replaced in one transaction, so no packet sees an intermediate state. That happens at start, at a
/// reload, when an interface of the plan or a VMAC's source address appears, and when another program has changed them
/// (netlink/own_tables.hpp). A failover changes only the sets: a VIP enters its set before it is added to its
/// interface, and leaves the set after it is gone from there. A transaction that fails for a shortage is repeated until
/// it succeeds.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <set>
#include <string>

#include "base/log.hpp"
#include "base/retry.hpp"
#include "event/once_per_turn.hpp"
#include "netlink/monitor.hpp"
#include "netlink/own_tables.hpp"
#include "vrrp/kernel/firewall_rules.hpp"
#include "vrrp/plan/resources.hpp"

namespace sempervivum::vrrp {

class Firewall {
 public:
  /// `runtime_file` tells this daemon's tables from those of another.
  Firewall(boost::asio::io_context &io, const netlink::Monitor &monitor, base::Log log,
           const std::string &runtime_file = {});

  /// Installs the plan's tables before it returns; an empty plan removes ours. A failure is logged.
  /// The same plan is installed again only if another program has changed the tables.
  void set_wanted(FirewallPlan plan);
  /// Removes the tables of that name if they filter VIPs or VMACs, as those of a daemon that was killed do. Beside
  /// another daemon it removes only those that an earlier process of this one has made.
  void remove_stale(const std::string &table, bool is_alone);
  /// Must be called for every change, because the sets hold interface indexes. They are updated in the next turn.
  void on_netlink_change(const netlink::Change &change);
  /// Must be called before the kernel is asked to remove and add these resources.
  void on_request(const Resources &removed, const Resources &added);
  /// Updates the sets now if they lack an element.
  void flush();

  /// Returns whether no change is being retried.
  bool idle() const { return !retry_.is_failing(); }
  /// Describes the failure that is being retried; empty if there is none.
  std::string failure() const { return idle() ? std::string{} : "set the nftables rules: " + failure_; }
  /// Why the kernel has refused to filter VIPs in a way that is not retried; empty if it has not. A VMAC works without
  /// its rules, so their refusal is only logged.
  std::string refusal() const { return idle() && !plan_.vips.empty() ? failure_ : std::string{}; }

 private:
  void apply();
  base::SystemResult<void> install();
  bool must_block(const FilteredVip &vip) const;
  void unblock_released();
  void write_tables(netlink::Batch &batch, const netlink::FilterTarget &target) const;

  const netlink::Monitor &monitor_;
  base::Log log_;
  netlink::OwnTables tables_;
  FirewallPlan plan_;
  /// The VIPs of plan_ that have been requested and not released since. The monitor may not know them yet.
  std::set<FilteredVip> requested_;
  /// The VIPs that the sets have.
  FilteredVips blocked_;
  /// Why the last apply() has failed; empty after a success.
  std::string failure_;
  VmacRules vmac_rules_ = VmacRules::all;
  /// The sets lack the element of a new interface, or of a new link-local address below a VMAC.
  bool has_new_interface_ = false;
  bool has_new_source_ = false;
  event::OncePerTurn flush_later_;
  event::OncePerTurn unblock_later_;
  base::Retry retry_;
};

}  // namespace sempervivum::vrrp
