#include "vrrp/kernel/virtual_links.hpp"

#include <algorithm>
#include <utility>

#include "vrrp/kernel/managed_link.hpp"
#include "vrrp/plan/virtual_link_plan.hpp"
#include "vrrp/protocol/messages.hpp"

namespace sempervivum::vrrp {
namespace {

/// How long instances wait for their links at start.
constexpr auto link_ready_timeout = std::chrono::seconds{1};

/// Returns the lower link that a virtual link on `base` gets. The kernel does not stack macvlans and ipvlans, but uses
/// the link below both.
base::InterfaceIndex lowest_link_index(const netlink::Link &base) {
  return base.kind == "macvlan" || base.kind == "ipvlan" ? base.lower : base.index;
}

/// Returns whether the link has the mode that keepalived uses. One with another mode was made by an administrator.
bool has_keepalived_mode(const netlink::Link &link) {
  return link.kind == netlink::Ipvlan::name || link.detail == netlink::Macvlan{}.mode;
}

/// Returns whether the existing link matches the plan.
bool fits(const VirtualLinkPlan &plan, const netlink::Link &link, const netlink::Link &base) {
  const auto same_kind = [&link](const auto &kind) { return link.kind == kind.name && link.detail == kind.mode; };
  const bool same_hardware = plan.hardware.bytes().empty() || plan.hardware == link.address;
  return std::visit(same_kind, plan.kind) && link.lower == lowest_link_index(base) && same_hardware;
}

}  // namespace

VirtualLinks::VirtualLinks(boost::asio::io_context &io, netlink::Socket &socket, netlink::Monitor &monitor,
                           Reconciler &reconciler, event::Timers &timers, base::Log log)
    : socket_{socket},
      monitor_{monitor},
      reconciler_{reconciler},
      timers_{timers},
      log_{log},
      ready_timeout_{timers,
                     [this](base::Instant) {
                       if (ready_) std::exchange(ready_, nullptr)();
                     }},
      retry_{io, [this] { repeat(); }} {}

VirtualLinks::~VirtualLinks() = default;

// Names.

bool VirtualLinks::can_take(const VirtualLinkPlan &plan, const std::string &name) const {
  const auto held = links_.find(name);
  if (held != links_.end() && monitor_.link(held->second->index) != nullptr) return true;
  const auto *link = monitor_.link(name);
  const auto *base = monitor_.link(plan.base);
  return link == nullptr || is_ours(*link) || (base != nullptr && fits(plan, *link, *base));
}

/// Returns the substitute name that the link already has because its configured name was taken. The link keeps it.
std::optional<std::string> VirtualLinks::name_before(const VirtualLinkPlan &plan) const {
  for (const auto &[name, holding] : links_)
    if (!holding->plan.configured_name.empty() && holding->plan.configured_name == plan.name &&
        holding->plan.owner == plan.owner)
      return name;
  return std::nullopt;
}

std::string VirtualLinks::free_name(const Plan &plan, const VirtualLinkPlan &link) const {
  const auto owner = std::ranges::find(plan.instances, link.owner, &InstancePlan::name);
  const auto vrid = owner == plan.instances.end() ? base::Vrid{} : owner->router.vrid;
  const auto is_free = [&](const std::string &name) {
    return std::ranges::find(plan.links, name, &VirtualLinkPlan::name) == plan.links.end() && can_take(link, name);
  };
  auto name = link_name(default_link_prefix, "", vrid);
  for (unsigned number = 1; !is_free(name); ++number)
    name = link_name(default_link_prefix, std::to_string(number), vrid);
  return name;
}

void VirtualLinks::resolve_name_conflicts(Plan &plan) {
  for (std::size_t at = 0; at < plan.links.size(); ++at) {
    const auto name = plan.links[at].name;
    const auto before = name_before(plan.links[at]);
    if (!before && can_take(plan.links[at], name)) continue;
    const auto other = before ? *before : free_name(plan, plan.links[at]);
    plan.links[at].configured_name = name;
    rename_link(plan, plan.links[at].owner, name, other);
  }
}

void VirtualLinks::remove_unplanned(const std::set<base::InterfaceIndex> &left,
                                    const std::vector<VirtualLinkPlan> &plans) {
  for (const auto index : left) {
    const auto *link = monitor_.link(index);
    if (link == nullptr || !has_keepalived_mode(*link)) continue;
    if (std::ranges::find(plans, link->name, &VirtualLinkPlan::name) != plans.end()) continue;
    log_.info(messages::left_removed, "interface " + link->name);
    send_removal({.name = link->name, .index = index});
  }
}

void VirtualLinks::want(std::vector<VirtualLinkPlan> plans, std::function<void()> ready) {
  ready_ = std::move(ready);
  awaited_.clear();
  remove_conflicting(plans);
  for (const auto &[name, holding] : links_) holding->wanted = false;
  for (auto &plan : plans) {
    auto &holding = links_[plan.name];
    if (!holding && !plan.configured_name.empty())
      log_.warning("({}) interface {} already exists: naming the virtual interface {} instead", plan.owner,
                   plan.configured_name, plan.name);
    if (!holding)
      holding = std::make_unique<ManagedLink>(*this, std::move(plan));
    else if (holding->plan != plan)
      adapt(*holding, std::move(plan));
    holding->wanted = true;
    if (holding->incomplete) retry_.schedule();
    // A link that was set down externally stays down, so it is not waited for.
    const bool was_there = monitor_.link(holding->index) != nullptr;
    reconcile(*holding);
    if (!was_there && !is_settled(*holding)) awaited_.insert(holding->plan.name);
  }
  if (ready_) ready_timeout_.arm(base::Clock::now() + link_ready_timeout);
  notify_if_ready();
}

// The kernel refuses two links with the same MAC on a base, so conflicting links cannot wait for drop_others().
void VirtualLinks::remove_conflicting(const std::vector<VirtualLinkPlan> &plans) {
  std::erase_if(links_, [&](const auto &entry) {
    const bool in_the_way = conflicts_with(entry.second->plan, plans);
    if (in_the_way) remove(*entry.second);
    return in_the_way;
  });
}

/// Applies new settings to a link, which reconcile() then treats like one from an earlier run.
void VirtualLinks::adapt(ManagedLink &holding, VirtualLinkPlan plan) {
  holding.plan = std::move(plan);
  holding.copied.reset();
  holding.index = {};
}

void VirtualLinks::drop_others() {
  std::erase_if(links_, [this](const auto &entry) {
    if (!entry.second->wanted) remove(*entry.second);
    return !entry.second->wanted;
  });
}

void VirtualLinks::release(bool keep) {
  ready_ = nullptr;
  ready_timeout_.cancel();
  for (const auto &[name, holding] : std::exchange(links_, {}))
    if (!keep) remove(*holding);
}

void VirtualLinks::remove(const ManagedLink &holding) {
  if (holding.index.value() == 0 && !holding.asked && !holding.incomplete) return;
  send_removal({.owner = holding.plan.owner, .name = holding.plan.name});
}

/// Creates, replaces or configures the link, as its current state requires.
void VirtualLinks::reconcile(ManagedLink &holding) {
  const auto *base = monitor_.link(holding.plan.base);
  if (base == nullptr || holding.asked || holding.incomplete || !holding.wanted) return;
  const auto *link = monitor_.link(holding.plan.name);
  if (link == nullptr) return make(holding);
  if (!fits(holding.plan, *link, *base)) return replace(holding, *link);
  if (link->index == holding.index) return follow_base(holding);
  reuse(holding, *link);
}

// Netlink notifications.

// There may be a thousand links with many notifications each, so an unrelated one must cost a link only a comparison.
void VirtualLinks::note(const netlink::Change &change) {
  if (links_.empty()) return;
  if (const auto *added = std::get_if<netlink::LinkAdded>(&change)) note_link(added->link, false);
  if (const auto *changed = std::get_if<netlink::LinkChanged>(&change)) {
    const auto &[before, after] = *changed;
    note_link(after, false);
    if (before.master != after.master || before.group != after.group)
      for (const auto &[name, holding] : links_)
        if (holding->plan.base == after.name) follow_base(*holding);
  }
  if (const auto *removed = std::get_if<netlink::LinkRemoved>(&change)) {
    note_link(removed->link, true);
    ours_.erase(removed->link.index);
  }
  if (const auto *address = changed_address(change)) note_address(*address);
}

void VirtualLinks::note_link(const netlink::Link &link, bool removed) {
  for (const auto &[name, holding] : links_) {
    if (name != link.name && holding->plan.base != link.name && holding->index != link.index) continue;
    if (removed && holding->index == link.index)
      lost(*holding);
    else if (holding->asked && name == link.name && link.has(netlink::LinkFlag::up))
      finish(*holding, link);
    else if (holding->index.value() == 0)
      reconcile(*holding);
    settle(*holding);
  }
  notify_if_ready();
}

void VirtualLinks::note_address(const netlink::Address &address) {
  if (!address.address.is_link_local() || address.address.family() != base::Family::ipv6) return;
  const auto *base = monitor_.link(address.link);
  for (const auto &[name, holding] : links_) {
    if (base == nullptr || holding->plan.base != base->name || !holding->plan.copies_link_local) continue;
    if (const auto *link = monitor_.link(holding->index)) hold_addresses(*holding, *link);
  }
}

void VirtualLinks::lost(ManagedLink &holding) {
  const auto now = base::Clock::now();
  holding.index = {};
  if (!holding.wanted || monitor_.link(holding.plan.base) == nullptr) return;
  log_.warning("({}) VMAC interface {} was removed by another process", holding.plan.owner, holding.plan.name);
  if (holding.limit.removed(now) == Restore::put_back)
    reconcile(holding);
  else
    holding.again.arm(now + RestoreLimit::window);
}

bool VirtualLinks::is_settled(const ManagedLink &holding) const {
  const auto *base = monitor_.link(holding.plan.base);
  const auto *link = monitor_.link(holding.index);
  return !holding.wanted || holding.failed || base == nullptr || (link != nullptr && (link->is_up() || !base->is_up()));
}

void VirtualLinks::settle(const ManagedLink &holding) {
  if (ready_ && is_settled(holding)) awaited_.erase(holding.plan.name);
}

void VirtualLinks::notify_if_ready() {
  if (!ready_ || !awaited_.empty()) return;
  ready_timeout_.cancel();
  std::exchange(ready_, nullptr)();
}

}  // namespace sempervivum::vrrp
