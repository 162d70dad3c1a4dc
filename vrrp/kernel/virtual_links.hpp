/// The virtual MACs and ipvlans of our instances: made before the instances run,
/// made again when they disappear, removed when nobody needs them.
///
/// One that an earlier life left behind is taken over if it is what is wanted, and
/// replaced or removed if it is not. Another's interface is never touched. A link that somebody else deletes comes back
/// at once, but after a while only if that happens too often (restore_limit.hpp); it comes back too when its base
/// interface does. Each link follows its base interface into and out of a VRF and an interface group.
///
/// Thread: the protocol thread only.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "event/timers.hpp"
#include "netlink/monitor.hpp"
#include "netlink/socket.hpp"
#include "vrrp/kernel/reconciler.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/plan/virtual_link_plan.hpp"

namespace sempervivum::vrrp {

class VirtualLinks {
 public:
  VirtualLinks(netlink::Socket &socket, netlink::Monitor &monitor, Reconciler &reconciler, event::Timers &timers,
               base::Log log);
  VirtualLinks(const VirtualLinks &) = delete;
  VirtualLinks &operator=(const VirtualLinks &) = delete;
  ~VirtualLinks();

  /// Gives those links another name whose own is that of somebody else's interface: an
  /// address would be on that one, without virtual MAC.
  void settle_names(Plan &plan);
  /// An earlier run has left these: whoever wants their names may have them.
  void recognise(const std::set<base::InterfaceIndex> &left) { ours_.insert(left.begin(), left.end()); }
  /// Those of them that `plans` do not name are removed; the others may be taken over or replaced.
  void clear_up(const std::set<base::InterfaceIndex> &left, const std::vector<VirtualLinkPlan> &plans);
  /// Whether we made it, or an earlier run did.
  bool is_ours(const netlink::Link &link) const { return ours_.contains(link.index); }
  /// Makes those of `plans` that are missing; others stay until drop_others(), if they
  /// can be beside these.
  /// `ready` is called once all are there, or cannot be, or a second has passed;
  /// within the call if nothing has to be waited for. It replaces an earlier one.
  void want(std::vector<VirtualLinkPlan> plans, std::function<void()> ready);
  void drop_others();
  /// To be told of every change.
  void note(const netlink::Change &change);
  /// Removes them; with `keep` only forgets them.
  void release(bool keep);

 private:
  struct Holding;

  bool can_take(const VirtualLinkPlan &plan, const std::string &name) const;
  std::optional<std::string> name_before(const VirtualLinkPlan &plan) const;
  std::string free_name(const Plan &plan, const VirtualLinkPlan &link) const;
  void make_room(const std::vector<VirtualLinkPlan> &plans);
  void adapt(Holding &holding, VirtualLinkPlan plan);
  void settle_ipv6(const VirtualLinkPlan &plan);
  void make(Holding &holding);
  void replace(Holding &holding, const netlink::Link &link);
  void finish(Holding &holding, const netlink::Link &link);
  void set_up(const std::string &name, std::span<const netlink::RequestError> errors);
  void follow_base(const Holding &holding);
  void hold_addresses(Holding &holding, const netlink::Link &link);
  void look(Holding &holding);
  void lost(Holding &holding);
  void remove(const Holding &holding);
  void note_link(const netlink::Link &link, bool removed);
  void note_address(const netlink::Address &address);
  bool is_settled(const Holding &holding) const;
  void settle(const Holding &holding);
  void tell_if_ready();

  netlink::Socket &socket_;
  netlink::Monitor &monitor_;
  Reconciler &reconciler_;
  event::Timers &timers_;
  base::Log log_;
  /// By name.
  std::map<std::string, std::unique_ptr<Holding>> links_;
  std::set<base::InterfaceIndex> ours_;
  std::function<void()> ready_;
  /// Names of those that `ready_` waits for.
  std::set<std::string> awaited_;
  event::Alarm impatience_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::vrrp
