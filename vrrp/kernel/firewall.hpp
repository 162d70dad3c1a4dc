/// Keeps our nftables tables in line with the plan.
///
/// Each change replaces the tables in one transaction, so no packet sees an intermediate state. That happens at start,
/// at a reload and when an interface of the plan appears, but never during a failover.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <optional>
#include <string>

#include "base/log.hpp"
#include "event/once_per_turn.hpp"
#include "netlink/monitor.hpp"
#include "netlink/packet_filter.hpp"
#include "vrrp/kernel/firewall_rules.hpp"

namespace sempervivum::vrrp {

class Firewall {
 public:
  Firewall(boost::asio::io_context &io, const netlink::Monitor &monitor, base::Log log);

  /// Installs the plan's tables before it returns; an empty plan removes ours. A failure is logged.
  /// The same plan is installed again only if the ruleset has changed since, for example by `nft flush ruleset`.
  void want(FirewallPlan plan);
  /// Removes the tables of that name if they filter VIPs, as those of a daemon that was killed do.
  void remove_stale(const std::string &table);
  /// Must be called for every change, because the sets hold interface indexes. They are updated in the next turn.
  void note(const netlink::Change &change);
  /// Updates the sets now if an interface has appeared.
  void flush();

 private:
  void apply();
  base::SystemResult<void> commit(VmacRules vmac_rules);

  const netlink::Monitor &monitor_;
  base::Log log_;
  netlink::FilterSocket socket_;
  FirewallPlan plan_;
  /// The name of the tables that we have installed; empty if there are none.
  std::string installed_table_;
  /// The generation of the ruleset that the commit of plan_ made; nothing if it failed.
  std::optional<std::uint32_t> generation_;
  VmacRules vmac_rules_ = VmacRules::all;
  bool has_new_interface_ = false;
  event::OncePerTurn flush_later_;
};

}  // namespace sempervivum::vrrp
