#include "vrrp/kernel/virtual_links.hpp"

#include <linux/rtnetlink.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <utility>

#include "base/format.hpp"
#include "netlink/route.hpp"
#include "netlink/sysctl.hpp"
#include "vrrp/kernel/link_settings.hpp"
#include "vrrp/plan/messages.hpp"
#include "vrrp/plan/virtual_link_plan.hpp"

namespace sempervivum::vrrp {
namespace {

/// How long instances wait for their links at start.
constexpr auto link_ready_timeout = std::chrono::seconds{1};

/// Returns the lower link that a virtual link on `base` gets. The kernel does not stack macvlans and ipvlans, but uses
/// the link below both.
base::InterfaceIndex lowest_link_index(const netlink::Link &base) {
  return netlink::is_macvlan_or_ipvlan(base.kind) ? base.lower : base.index;
}

/// Returns whether the existing link matches the plan.
bool fits(const VirtualLinkPlan &plan, const netlink::Link &link, const netlink::Link &base) {
  const auto same_kind = [&link](const auto &kind) { return link.kind == kind.name && link.detail == kind.mode; };
  const bool same_hardware = plan.hardware.bytes().empty() || plan.hardware == link.address;
  return std::visit(same_kind, plan.kind) && link.lower == lowest_link_index(base) && same_hardware;
}

/// Returns a copy of the base's link-local address for adverts. It is deprecated, so no other traffic selects it.
PlannedAddress link_local_copy(const std::string &interface, const base::IpAddress &address) {
  constexpr std::uint8_t length = 64;
  auto copy = netlink::plain_address({}, address, length);
  copy.scope = RT_SCOPE_LINK;
  copy.preferred = 0;
  return {interface, copy, true};
}

PlannedAddress own_address(const std::string &interface, const netlink::Prefix &prefix) {
  auto address = netlink::plain_address({}, prefix.address, prefix.length);
  address.protocol = netlink::keepalived_protocol;
  return {interface, address, true};
}

/// Each family has a request of its own, because a kernel without IPv6 refuses a request with both as a whole.
void put_settings(netlink::Batch &batch, const netlink::LinkReference &link, const VirtualLinkPlan &plan) {
  auto settings = kind_settings(plan);
  netlink::set_link(batch, link, {.ipv4 = std::move(settings.ipv4)});
  if (settings.addresses) netlink::set_link(batch, link, {.addresses = settings.addresses});
}

bool is_copied(const netlink::Address &address) {
  return address.address.family() == base::Family::ipv6 && address.address.is_link_local() && address.is_usable();
}

}  // namespace

/// A planned link and its state.
struct VirtualLinks::ManagedLink {
  ManagedLink(VirtualLinks &links, VirtualLinkPlan its_plan)
      : plan{std::move(its_plan)},
        retry_alarm{links.timers_, [this, &links](base::Instant) { links.reconcile(*this); }},
        addresses{links.reconciler_, [](base::Instant) {}, OwnedResources::Kind::static_resource} {}

  VirtualLinkPlan plan;
  /// The last known link-local address of the base, if the link has a copy of it.
  std::optional<base::IpAddress> copied;
  bool wanted = true;
  /// The link has been requested and is not up yet.
  bool is_requested = false;
  bool failed = false;
  /// A request has failed for a transient reason. The next retry sets the link up anew.
  bool incomplete = false;
  /// The index of the created or reused link; 0 if there is none.
  base::InterfaceIndex index;
  /// The errno with which the kernel has refused to turn off the generation of IPv6 addresses, or 0.
  int generation_error = 0;
  RestoreLimit limit;
  event::Alarm retry_alarm;
  OwnedResources addresses;
};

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
  for (const auto &[name, managed] : links_)
    if (!managed->plan.configured_name.empty() && managed->plan.configured_name == plan.name &&
        managed->plan.owner == plan.owner)
      return name;
  return std::nullopt;
}

std::string VirtualLinks::free_name(const Plan &plan, const VirtualLinkPlan &link) const {
  const auto owner = std::ranges::find(plan.instances, link.owner, &InstancePlan::name);
  const auto vrid = owner == plan.instances.end() ? base::Vrid{} : owner->router.vrid;
  const auto is_free = [&](const std::string &name) {
    return !std::ranges::contains(plan.links, name, &VirtualLinkPlan::name) && can_take(link, name);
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
    if (link == nullptr) continue;
    if (std::ranges::contains(plans, link->name, &VirtualLinkPlan::name)) continue;
    log_.info(messages::left_removed, "interface " + link->name);
    send_removal({.name = link->name, .index = index});
  }
}

std::pair<const VirtualLinkPlan *, const netlink::Link *> VirtualLinks::find_ready(const std::string &name) const {
  const auto at = links_.find(name);
  const auto *link = at == links_.end() ? nullptr : monitor_.link(at->second->index);
  if (link == nullptr || link->name != name) return {};
  return {&at->second->plan, link};
}

void VirtualLinks::set_wanted(std::vector<VirtualLinkPlan> plans, std::function<void()> ready) {
  ready_ = std::move(ready);
  awaited_.clear();
  remove_conflicting(plans);
  for (const auto &[name, managed] : links_) managed->wanted = false;
  for (auto &plan : plans) {
    auto &managed = links_[plan.name];
    if (!managed && !plan.configured_name.empty())
      log_.warning("({}) interface {} already exists: naming the virtual interface {} instead", plan.owner,
                   plan.configured_name, plan.name);
    if (!managed)
      managed = std::make_unique<ManagedLink>(*this, std::move(plan));
    else if (managed->plan != plan)
      adapt(*managed, std::move(plan));
    managed->wanted = true;
    if (managed->incomplete) retry_.schedule();
    // A link that was set down externally stays down, so it is not waited for.
    const bool was_there = monitor_.link(managed->index) != nullptr;
    reconcile(*managed);
    if (!was_there && !is_settled(*managed)) awaited_.insert(managed->plan.name);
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
void VirtualLinks::adapt(ManagedLink &managed, VirtualLinkPlan plan) {
  managed.plan = std::move(plan);
  managed.copied.reset();
  managed.index = {};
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
  for (const auto &[name, managed] : std::exchange(links_, {}))
    if (!keep) remove(*managed);
}

void VirtualLinks::remove(const ManagedLink &managed) {
  if (managed.index.value() == 0 && !managed.is_requested && !managed.incomplete) return;
  send_removal({.owner = managed.plan.owner, .name = managed.plan.name});
}

/// Creates, replaces or configures the link, as its current state requires.
void VirtualLinks::reconcile(ManagedLink &managed) {
  const auto *base = monitor_.link(managed.plan.base);
  if (base == nullptr || managed.is_requested || managed.incomplete || !managed.wanted) return;
  const auto *link = monitor_.link(managed.plan.name);
  if (link == nullptr) return make(managed);
  if (!fits(managed.plan, *link, *base)) return replace(managed, *link);
  if (link->index == managed.index) return follow_base(managed);
  reuse(managed, *link);
}

// Netlink notifications.

// There may be a thousand links with many notifications each, so an unrelated one must cost a link only a comparison.
void VirtualLinks::on_netlink_change(const netlink::Change &change) {
  if (links_.empty()) return;
  if (const auto *added = std::get_if<netlink::LinkAdded>(&change)) on_link(added->link, false);
  if (const auto *changed = std::get_if<netlink::LinkChanged>(&change)) {
    const auto &[before, after] = *changed;
    on_link(after, false);
    if (before.master != after.master || before.group != after.group)
      for (const auto &[name, managed] : links_)
        if (managed->plan.base == after.name) follow_base(*managed);
  }
  if (const auto *removed = std::get_if<netlink::LinkRemoved>(&change)) {
    on_link(removed->link, true);
    ours_.erase(removed->link.index);
  }
  if (const auto *address = changed_address(change)) on_address(*address);
}

void VirtualLinks::on_link(const netlink::Link &link, bool removed) {
  for (const auto &[name, managed] : links_) {
    if (name != link.name && managed->plan.base != link.name && managed->index != link.index) continue;
    if (removed && managed->index == link.index)
      lost(*managed);
    else if (managed->is_requested && name == link.name && link.has(netlink::LinkFlag::up))
      finish(*managed, link);
    else if (managed->index.value() == 0)
      reconcile(*managed);
    check_ready(*managed);
  }
  notify_if_ready();
}

void VirtualLinks::on_address(const netlink::Address &address) {
  if (!address.address.is_link_local() || address.address.family() != base::Family::ipv6) return;
  const auto *base = monitor_.link(address.link);
  for (const auto &[name, managed] : links_) {
    if (base == nullptr || managed->plan.base != base->name || !managed->plan.copies_link_local) continue;
    if (const auto *link = monitor_.link(managed->index)) hold_addresses(*managed, *link);
  }
}

void VirtualLinks::lost(ManagedLink &managed) {
  const auto now = base::Clock::now();
  managed.index = {};
  if (!managed.wanted || monitor_.link(managed.plan.base) == nullptr) return;
  log_.warning("({}) VMAC interface {} was removed by another process", managed.plan.owner, managed.plan.name);
  if (managed.limit.removed(now) == Restore::put_back)
    reconcile(managed);
  else
    managed.retry_alarm.arm(now + RestoreLimit::window);
}

bool VirtualLinks::is_settled(const ManagedLink &managed) const {
  const auto *base = monitor_.link(managed.plan.base);
  const auto *link = monitor_.link(managed.index);
  return !managed.wanted || managed.failed || base == nullptr || (link != nullptr && (link->is_up() || !base->is_up()));
}

void VirtualLinks::check_ready(const ManagedLink &managed) {
  if (ready_ && is_settled(managed)) awaited_.erase(managed.plan.name);
}

void VirtualLinks::notify_if_ready() {
  if (!ready_ || !awaited_.empty()) return;
  ready_timeout_.cancel();
  std::exchange(ready_, nullptr)();
}

// The requests that create, configure and remove links. Those that fail are repeated.

// A foreign interface may have taken the name since resolve_name_conflicts().
void VirtualLinks::replace(ManagedLink &managed, const netlink::Link &link) {
  if (!is_ours(link)) {
    if (!std::exchange(managed.failed, true))
      log_.error("({}): Error creating VMAC interface: interface {} already exists", managed.plan.owner, link.name);
    return;
  }
  send_removal({.name = link.name, .index = link.index});
  make(managed);
}

void VirtualLinks::make(ManagedLink &managed) {
  const auto &plan = managed.plan;
  const auto *base = monitor_.link(plan.base);
  netlink::Batch batch;
  netlink::make_link(batch, {.name = plan.name, .lower = base->index, .kind = plan.kind, .address = plan.hardware});
  put_settings(batch, plan.name, plan);
  if (const auto inherited = inherited_settings(plan, {}, monitor_.link_cache()))
    netlink::set_link(batch, plan.name, *inherited);
  managed.is_requested = true;
  send(managed, std::move(batch), &VirtualLinks::on_created);
}

void VirtualLinks::on_created(ManagedLink &managed, Errors errors) {
  const auto &plan = managed.plan;
  if (!errors.empty() && errors.front().index == 0) {
    // An attempt whose reply was lost has made the link, and the monitor has learnt of it since.
    const bool has_appeared = errors.front().code == EEXIST && monitor_.link(plan.name) != nullptr;
    if (has_appeared && !std::exchange(managed.failed, true)) return set_up_later(managed, errors.front().message());
    // The base has been deleted while the request waited, and another one may have its name by now.
    if (errors.front().code == ENODEV) return set_up_later(managed, errors.front().message());
    log_.error("({}): Error creating VMAC interface {}: {}", plan.owner, plan.name, errors.front().message());
    managed.is_requested = false;
    managed.failed = true;
    check_ready(managed);
    return notify_if_ready();
  }
  log_.info(messages::vmac_made, plan.owner, plan.name);
  report_refused(managed, errors, 1);
  set_up(managed);
}

/// Configures a link that an earlier run or a failed attempt has left. One that is down must have its settings before
/// it comes up.
void VirtualLinks::reuse(ManagedLink &managed, const netlink::Link &link) {
  netlink::Batch batch;
  put_settings(batch, link.index, managed.plan);
  ours_.insert(link.index);
  managed.is_requested = !link.has(netlink::LinkFlag::up);
  if (managed.is_requested) return send(managed, std::move(batch), &VirtualLinks::on_reused_while_down);
  send(managed, std::move(batch), &VirtualLinks::on_reused);
  configure_ipv6(managed);
  finish(managed, link);
}

void VirtualLinks::on_reused(ManagedLink &managed, Errors errors) { report_refused(managed, errors, 0); }

void VirtualLinks::on_reused_while_down(ManagedLink &managed, Errors errors) {
  on_reused(managed, errors);
  set_up(managed);
}

/// `first` is the position of put_settings() in the batch. EAFNOSUPPORT means that the link has no IPv6 at all.
void VirtualLinks::report_refused(ManagedLink &managed, Errors errors, std::size_t first) {
  managed.generation_error = 0;
  for (const auto &error : errors) {
    if (error.code == ENODEV || error.code == EAFNOSUPPORT) continue;
    log_.warning("({}) the kernel has refused a setting of {}: {}", managed.plan.owner, managed.plan.name,
                 error.message());
    if (error.index == first + 1 && kind_settings(managed.plan).addresses) managed.generation_error = error.code;
  }
}

void VirtualLinks::add_problems(base::Problems &problems) const {
  for (const auto &[name, managed] : links_)
    if (managed->generation_error != 0)
      problems.warn(base::ProblemKind::kernel_error,
                    base::format("cannot turn off the generation of IPv6 addresses on {}: {}", name,
                                 base::errno_text(managed->generation_error)));
}

/// A setting that the kernel has refused for good does not keep the link down.
void VirtualLinks::set_up(ManagedLink &managed) {
  const auto &plan = managed.plan;
  configure_ipv6(managed);
  if (managed.incomplete) return;
  netlink::Batch batch;
  netlink::set_link_up(batch, plan.name, true);
  const auto *base = plan.announces_base ? monitor_.link(plan.base) : nullptr;
  // Setting the base's group again changes nothing but triggers a notification. Some bases, such as bridges, become
  // promiscuous for the virtual link without one.
  if (base != nullptr) netlink::set_link(batch, base->index, {.group = base->group});
  send(managed, std::move(batch), &VirtualLinks::on_set_up);
}

// The notification that the link is up ends the wait. Without this, a link that has vanished would be awaited for ever.
void VirtualLinks::on_set_up(ManagedLink &managed, Errors errors) {
  if (errors.empty() || errors.front().index != 0 || errors.front().code != ENODEV) return;
  set_up_later(managed, errors.front().message());
}

// This must run before the link comes up, or it would generate an address, join groups and accept router adverts.
void VirtualLinks::configure_ipv6(ManagedLink &managed) {
  for (const auto &[path, value, is_essential] : ipv6_sysctls(managed.plan)) {
    if (netlink::read_sysctl(path) == value) continue;
    const auto done = netlink::write_sysctl(path, value);
    if (netlink::failed_transiently(done))
      set_up_later(managed, done.error().message());
    else if (!done && done.error().code != ENOENT)
      log_.warning(messages::setting_failed, done.error().message());
  }
}

/// Completes the setup of a link that is up.
void VirtualLinks::finish(ManagedLink &managed, const netlink::Link &link) {
  managed.index = link.index;
  ours_.insert(link.index);
  managed.is_requested = managed.failed = false;
  follow_base(managed);
  hold_addresses(managed, link);
}

void VirtualLinks::follow_base(const ManagedLink &managed) {
  const auto *link = monitor_.link(managed.index);
  const auto inherited =
      link == nullptr ? std::nullopt : inherited_settings(managed.plan, *link, monitor_.link_cache());
  if (!inherited) return;
  netlink::Batch batch;
  netlink::set_link(batch, link->index, *inherited);
  send(managed, std::move(batch), &VirtualLinks::on_base_followed);
}

void VirtualLinks::on_base_followed(ManagedLink &managed, Errors errors) {
  if (errors.empty() || errors.front().code == ENODEV) return;
  const auto &plan = managed.plan;
  log_.error("({}) cannot give {} the VRF and group of {}: {}", plan.owner, plan.name, plan.base,
             errors.front().message());
}

void VirtualLinks::hold_addresses(ManagedLink &managed, const netlink::Link &link) {
  const auto &plan = managed.plan;
  Resources wanted;
  if (plan.address) wanted.addresses.push_back(own_address(link.name, *plan.address));
  const auto *base = monitor_.link(plan.base);
  const auto *source =
      plan.copies_link_local && base != nullptr ? monitor_.link_cache().first_address(base->index, is_copied) : nullptr;
  if (source != nullptr) managed.copied = source->address;
  // The copy stays if the base loses its address, because adverts are still sent on the virtual link.
  if (managed.copied) wanted.addresses.push_back(link_local_copy(link.name, *managed.copied));
  managed.addresses.hold(wanted, plan.owner);
}

// Replies and retries.

/// Calls `on_reply`, if there is one, unless the link is no longer managed or the requests must be repeated. While
/// a removal has failed, any error may come from the link that is still in the way.
void VirtualLinks::send(const ManagedLink &managed, netlink::Batch batch, OnReply on_reply) {
  socket_.send(std::move(batch), lifeline_.guard([this, name = managed.plan.name, on_reply](Errors errors) {
    const auto at = links_.find(name);
    if (at == links_.end()) return end_retries_if_done();
    const auto passing = std::ranges::find_if(errors, [this](const netlink::RequestError &error) {
      return netlink::is_transient(error.code) || !failed_removals_.empty();
    });
    if (passing != errors.end()) return set_up_later(*at->second, passing->message());
    if (on_reply != nullptr) (this->*on_reply)(*at->second, errors);
    end_retries_if_done();
  }));
}

void VirtualLinks::send_removal(Removal removal) {
  netlink::Batch batch;
  if (removal.index.value() != 0)
    netlink::remove_link(batch, removal.index);
  else
    netlink::remove_link(batch, removal.name);
  socket_.send(std::move(batch), lifeline_.guard([this, removal = std::move(removal)](Errors errors) {
    if (errors.empty() && !removal.owner.empty()) log_.info(messages::vmac_removed, removal.owner, removal.name);
    if (errors.empty() || errors.front().code == ENODEV) return end_retries_if_done();
    const auto failure = "remove interface " + removal.name + ": " + errors.front().message();
    if (!netlink::is_transient(errors.front().code)) return log_.error(messages::setting_failed, failure);
    failed_removals_.push_back(removal);
    repeat_after(failure);
  }));
}

void VirtualLinks::set_up_later(ManagedLink &managed, const std::string &why) {
  managed.incomplete = true;
  repeat_after("set up interface " + managed.plan.name + ": " + why);
}

void VirtualLinks::repeat_after(const std::string &failure) {
  if (!retry_.is_failing()) log_.error("Cannot {}; trying again", failure);
  failure_ = failure;
  retry_.schedule();
}

void VirtualLinks::repeat() {
  for (auto &removal : std::exchange(failed_removals_, {})) {
    const bool is_wanted_again = removal.index.value() == 0
                                     ? links_.contains(removal.name)
                                     : std::ranges::any_of(links_, [&removal](const auto &entry) {
                                         return entry.second->index == removal.index;
                                       });
    if (!is_wanted_again) send_removal(std::move(removal));
  }
  for (const auto &[name, managed] : links_) {
    if (!managed->wanted || !std::exchange(managed->incomplete, false)) continue;
    managed->is_requested = false;
    managed->index = {};
    reconcile(*managed);
  }
  end_retries_if_done();
}

// A reply that is still due may bring another failure, so the retries end only when the socket is idle.
void VirtualLinks::end_retries_if_done() {
  if (!retry_.is_failing() || retry_.is_pending()) return;
  if (socket_.idle()) return retry_.reset();
  retry_.schedule();
}

}  // namespace sempervivum::vrrp
