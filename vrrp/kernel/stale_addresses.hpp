/// Removes the addresses that an earlier run has left and that the plan does not have.
///
/// promote_secondaries is set meanwhile, so that the host's own addresses in the same network survive. It is set
/// through netlink, because /proc/sys may be read-only. The calls block, and are meant for the start.
#pragma once

#include <optional>
#include <set>

#include "base/log.hpp"
#include "base/system_error.hpp"
#include "netlink/channel.hpp"
#include "netlink/link_cache.hpp"
#include "vrrp/kernel/clean_up.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

class StaleAddresses {
 public:
  explicit StaleAddresses(base::Log log) : log_{log} {}

  /// Removes the stale addresses that `plan` does not have, also from links that it goes on using, and the VIPs that
  /// earlier releases put on an ipvlan instead of its base. Fails only with a transient error; the call must then be
  /// repeated.
  base::SystemResult<void> remove(const StaleResources &stale, const Plan &plan, const netlink::LinkCache &link_cache);

 private:
  base::SystemResult<void> remove_one(const netlink::Address &address, const netlink::Link &link);
  base::SystemResult<void> set_promotion(base::InterfaceIndex link, bool promotes);
  base::SystemResult<void> request(netlink::Batch batch);

  base::Log log_;
  std::optional<netlink::Channel> channel_;
  /// The links on which promote_secondaries must be cleared again.
  std::set<base::InterfaceIndex> promoting_;
};

}  // namespace sempervivum::vrrp
