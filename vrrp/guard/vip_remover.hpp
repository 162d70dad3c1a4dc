/// Removes the VIPs of instances on behalf of a VRRP process that cannot, together with their routes and rules.
///
/// It reads the host's addresses, requests the removal of those VIPs that are there, and repeats that until none is
/// left. It gives up only if the kernel refuses a removal for another reason than a shortage. It has sockets only while
/// it works.
///
/// Thread: that of the io_context. It blocks while it reads the addresses from the kernel.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/retry.hpp"
#include "netlink/link_cache.hpp"
#include "netlink/socket.hpp"
#include "vrrp/kernel/resource_batch.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// Returns the instance's VIPs that are on the host and, if there are any, its routes and rules. The address that an
/// address owner had before the daemon ran is not among them, and neither are the host's `only` addresses.
Resources removable_resources(const InstancePlan &instance, const netlink::LinkCache &link_cache,
                              std::span<const PlannedAddress> only);

class VipRemover {
 public:
  struct Callbacks {
    /// Is asked before each attempt. If it returns false, the removal ends.
    std::function<bool()> is_needed;
    /// Is called once for each VIP, before the first attempt to remove it.
    std::function<void(const std::string &instance, const std::string &vip)> removing;
    std::function<void()> done;
  };

  VipRemover(boost::asio::io_context &io, base::Log log, Callbacks callbacks);

  /// Starts from the event loop, after a short delay that lets further instances join the same request.
  void remove(InstancePlan instance);
  /// Removes routes and rules that belong to no instance any more.
  void remove_routing(const Resources &unplanned);

  bool is_idle() const { return instances_.empty() && routing_.empty(); }
  /// Returns whether an attempt has failed, so that a VIP may still be there.
  bool has_failed() const { return has_failed_; }

 private:
  void attempt();
  void on_reply(const ResourceBatch::Subjects &subjects, std::span<const netlink::RequestError> errors);
  void fail(const std::string &reason);
  void finish();

  boost::asio::io_context &io_;
  base::Log log_;
  Callbacks callbacks_;
  std::vector<InstancePlan> instances_;
  Resources routing_;
  /// The VIPs that have been passed to `removing`, and those that the kernel refuses to remove, by describe().
  std::set<std::string> reported_;
  std::set<std::string> refused_;
  bool has_failed_ = false;
  bool awaits_reply_ = false;
  std::optional<netlink::Socket> socket_;
  base::Retry next_attempt_;
};

}  // namespace sempervivum::vrrp
