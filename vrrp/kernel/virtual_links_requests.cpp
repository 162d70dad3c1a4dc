// Sends the requests that create, configure and remove links, and repeats those that fail; see virtual_links.hpp.
#include <linux/rtnetlink.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "netlink/route.hpp"
#include "netlink/sysctl.hpp"
#include "vrrp/kernel/link_settings.hpp"
#include "vrrp/kernel/managed_link.hpp"
#include "vrrp/protocol/messages.hpp"

namespace sempervivum::vrrp {
namespace {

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

bool is_copied(const netlink::Address &address) {
  return address.address.family() == base::Family::ipv6 && address.address.is_link_local() && address.is_usable();
}

}  // namespace

// A foreign interface may have taken the name since resolve_name_conflicts().
void VirtualLinks::replace(ManagedLink &holding, const netlink::Link &link) {
  if (!is_ours(link)) {
    if (!std::exchange(holding.failed, true))
      log_.error("({}): Error creating VMAC interface: interface {} already exists", holding.plan.owner, link.name);
    return;
  }
  send_removal({.name = link.name, .index = link.index});
  make(holding);
}

void VirtualLinks::make(ManagedLink &holding) {
  const auto &plan = holding.plan;
  const auto *base = monitor_.link(plan.base);
  netlink::Batch batch;
  netlink::make_link(batch, {.name = plan.name, .lower = base->index, .kind = plan.kind, .address = plan.hardware});
  netlink::set_link(batch, plan.name, kind_settings(plan));
  if (const auto inherited = inherited_settings(plan, {}, monitor_.picture()))
    netlink::set_link(batch, plan.name, *inherited);
  holding.asked = true;
  send(holding, std::move(batch), &VirtualLinks::on_made);
}

void VirtualLinks::on_made(ManagedLink &holding, Errors errors) {
  const auto &plan = holding.plan;
  if (!errors.empty() && errors.front().index == 0) {
    // An attempt whose reply was lost has made the link, and the monitor has learnt of it since.
    const bool has_appeared = errors.front().code == EEXIST && monitor_.link(plan.name) != nullptr;
    if (has_appeared && !std::exchange(holding.failed, true)) return set_up_later(holding, errors.front().message());
    // The base has been deleted while the request waited, and another one may have its name by now.
    if (errors.front().code == ENODEV) return set_up_later(holding, errors.front().message());
    log_.error("({}): Error creating VMAC interface {}: {}", plan.owner, plan.name, errors.front().message());
    holding.asked = false;
    holding.failed = true;
    settle(holding);
    return notify_if_ready();
  }
  log_.info(messages::vmac_made, plan.owner, plan.name);
  set_up(holding, {});
}

/// Configures a link that an earlier run or a failed attempt has left. One that is down must have its settings before
/// it comes up.
void VirtualLinks::reuse(ManagedLink &holding, const netlink::Link &link) {
  netlink::Batch batch;
  netlink::set_link(batch, link.index, kind_settings(holding.plan));
  ours_.insert(link.index);
  holding.asked = !link.has(netlink::LinkFlag::up);
  if (holding.asked) return send(holding, std::move(batch), &VirtualLinks::set_up);
  send(holding, std::move(batch), nullptr);
  settle_ipv6(holding);
  finish(holding, link);
}

/// A setting that the kernel has refused for good does not keep the link down.
void VirtualLinks::set_up(ManagedLink &holding, Errors) {
  const auto &plan = holding.plan;
  settle_ipv6(holding);
  if (holding.incomplete) return;
  netlink::Batch batch;
  netlink::set_link_up(batch, plan.name, true);
  const auto *base = plan.announces_base ? monitor_.link(plan.base) : nullptr;
  // Setting the base's group again changes nothing but triggers a notification. Some bases, such as bridges, become
  // promiscuous for the virtual link without one.
  if (base != nullptr) netlink::set_link(batch, base->index, {.group = base->group});
  send(holding, std::move(batch), &VirtualLinks::on_set_up);
}

// The notification that the link is up ends the wait. Without this, a link that has vanished would be awaited for ever.
void VirtualLinks::on_set_up(ManagedLink &holding, Errors errors) {
  if (errors.empty() || errors.front().index != 0 || errors.front().code != ENODEV) return;
  set_up_later(holding, errors.front().message());
}

// This must run before the link comes up, or it would generate an address, join groups and accept router adverts.
void VirtualLinks::settle_ipv6(ManagedLink &holding) {
  const auto &plan = holding.plan;
  const auto set = [&](const char *setting, std::int64_t value) {
    const auto done = netlink::write_sysctl(netlink::interface_setting(base::Family::ipv6, plan.name, setting), value);
    if (netlink::failed_transiently(done))
      set_up_later(holding, done.error().message());
    else if (!done && done.error().code != ENOENT)
      log_.warning(messages::setting_failed, done.error().message());
  };
  set("disable_ipv6", plan.ipv6 ? 0 : 1);
  if (plan.copies_link_local) set("accept_ra", 0);
}

/// Completes the setup of a link that is up.
void VirtualLinks::finish(ManagedLink &holding, const netlink::Link &link) {
  holding.index = link.index;
  ours_.insert(link.index);
  holding.asked = holding.failed = false;
  follow_base(holding);
  hold_addresses(holding, link);
}

void VirtualLinks::follow_base(const ManagedLink &holding) {
  const auto *link = monitor_.link(holding.index);
  const auto inherited = link == nullptr ? std::nullopt : inherited_settings(holding.plan, *link, monitor_.picture());
  if (!inherited) return;
  netlink::Batch batch;
  netlink::set_link(batch, link->index, *inherited);
  send(holding, std::move(batch), &VirtualLinks::on_base_followed);
}

void VirtualLinks::on_base_followed(ManagedLink &holding, Errors errors) {
  if (errors.empty() || errors.front().code == ENODEV) return;
  const auto &plan = holding.plan;
  log_.error("({}) cannot give {} the VRF and group of {}: {}", plan.owner, plan.name, plan.base,
             errors.front().message());
}

void VirtualLinks::hold_addresses(ManagedLink &holding, const netlink::Link &link) {
  const auto &plan = holding.plan;
  Resources wanted;
  if (plan.address) wanted.addresses.push_back(own_address(link.name, *plan.address));
  const auto *base = monitor_.link(plan.base);
  const auto *source =
      plan.copies_link_local && base != nullptr ? monitor_.picture().first_address(base->index, is_copied) : nullptr;
  if (source != nullptr) holding.copied = source->address;
  // The copy stays if the base loses its address, because adverts are still sent on the virtual link.
  if (holding.copied) wanted.addresses.push_back(link_local_copy(link.name, *holding.copied));
  holding.addresses.hold(wanted, plan.owner);
}

// Replies and retries.

/// Calls `on_reply`, if there is one, unless the link is no longer managed or the requests must be repeated. While
/// a removal has failed, any error may come from the link that is still in the way.
void VirtualLinks::send(const ManagedLink &holding, netlink::Batch batch, OnReply on_reply) {
  socket_.send(std::move(batch), lifeline_.guard([this, name = holding.plan.name, on_reply](Errors errors) {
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

void VirtualLinks::set_up_later(ManagedLink &holding, const std::string &why) {
  holding.incomplete = true;
  repeat_after("set up interface " + holding.plan.name + ": " + why);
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
  for (const auto &[name, holding] : links_) {
    if (!holding->wanted || !std::exchange(holding->incomplete, false)) continue;
    holding->asked = false;
    holding->index = {};
    reconcile(*holding);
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
