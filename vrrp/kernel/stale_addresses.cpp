#include "vrrp/kernel/stale_addresses.hpp"

#include <linux/netlink.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <utility>

#include "netlink/sysctl.hpp"
#include "netlink/transient.hpp"
#include "vrrp/kernel/primary_address.hpp"
#include "vrrp/plan/messages.hpp"

namespace sempervivum::vrrp {
namespace {

/// Returns whether the plan has the address on this interface, as a VIP or as a static address.
bool has_address(const Plan &plan, const netlink::Address &address, std::string_view interface) {
  const auto is_it = [&](const PlannedAddress &planned) {
    return planned.interface == interface && planned.address.address == address.address &&
           planned.address.prefix_length == address.prefix_length;
  };
  const auto is_among = [&](const auto &addresses) { return std::ranges::any_of(addresses, is_it); };
  return std::ranges::any_of(
             plan.instances,
             [&](const InstancePlan &one) { return is_among(one.addresses) || is_among(one.excluded); }) ||
         std::ranges::any_of(plan.static_resources,
                             [&](const StaticPlan &one) { return is_among(one.resources.addresses); });
}

/// Returns the VIPs that are on an ipvlan although the plan has them on its base. Earlier releases put them there.
std::vector<netlink::Address> misplaced_addresses(const Plan &plan, const netlink::LinkCache &link_cache) {
  std::vector<netlink::Address> found;
  for (const auto &planned : plan.links) {
    const auto *link = link_cache.link(planned.name);
    if (link == nullptr || link->kind != netlink::Ipvlan::name) continue;
    link_cache.for_each_address(link->index, [&](const netlink::Address &address) {
      if (has_address(plan, address, planned.base)) found.push_back(address);
    });
  }
  return found;
}

/// Returns whether the daemon sets the address as the link's own, and not as a VIP.
bool is_link_address(const VirtualLinkPlan &planned, netlink::Address address, const netlink::LinkCache &link_cache) {
  if (planned.address && planned.address->address == address.address) return true;
  const auto *base = link_cache.link(planned.base);
  if (!planned.copies_link_local || base == nullptr) return false;
  address.link = base->index;
  return address.address.is_link_local() && link_cache.address(address.key()) != nullptr;
}

/// Returns the VIPs on those of `links` that the plan goes on using. The others disappear with their links.
std::vector<netlink::Address> vips_on_reused_links(const std::set<base::InterfaceIndex> &links, const Plan &plan,
                                                   const netlink::LinkCache &link_cache) {
  std::vector<netlink::Address> found;
  for (const auto &planned : plan.links) {
    const auto *link = link_cache.link(planned.name);
    if (link == nullptr || !links.contains(link->index)) continue;
    link_cache.for_each_address(link->index, [&](const netlink::Address &address) {
      const bool is_misplaced = link->kind == netlink::Ipvlan::name && has_address(plan, address, planned.base);
      if (is_marked_virtual(address) && !is_misplaced && !is_link_address(planned, address, link_cache))
        found.push_back(address);
    });
  }
  return found;
}

}  // namespace

base::SystemResult<void> StaleAddresses::remove(const StaleResources &stale, const Plan &plan,
                                                const netlink::LinkCache &link_cache) {
  auto left = stale.addresses;
  std::ranges::copy(vips_on_reused_links(stale.links, plan, link_cache), std::back_inserter(left));
  std::ranges::copy(misplaced_addresses(plan, link_cache), std::back_inserter(left));
  for (const auto &address : left) {
    const auto *link = link_cache.link(address.link);
    if (link == nullptr || has_address(plan, address, link->name)) continue;
    if (auto removed = remove_one(address, *link); !removed) return removed;
  }
  for (auto link = promoting_.begin(); link != promoting_.end(); link = promoting_.erase(link))
    if (auto cleared = set_promotion(*link, false); netlink::failed_transiently(cleared)) return cleared;
  channel_.reset();
  return {};
}

base::SystemResult<void> StaleAddresses::remove_one(const netlink::Address &address, const netlink::Link &link) {
  const auto promotes =
      netlink::read_sysctl(netlink::interface_setting(base::Family::ipv4, link.name, "promote_secondaries"));
  if (netlink::failed_transiently(promotes)) return std::unexpected(promotes.error());
  if (promotes.value_or(0) == 0) {
    promoting_.insert(link.index);
    if (auto set = set_promotion(link.index, true); netlink::failed_transiently(set)) return set;
  }
  netlink::Batch batch;
  netlink::remove_address(batch, address);
  auto removed = request(std::move(batch));
  if (netlink::failed_transiently(removed)) return removed;
  const auto what = describe(PlannedAddress{link.name, address});
  if (removed)
    log_.info(messages::left_removed, what);
  else if (removed.error().code != EADDRNOTAVAIL && removed.error().code != ENODEV)
    log_.error("Cannot remove {} that an earlier run has left: {}", what, base::errno_text(removed.error().code));
  return {};
}

base::SystemResult<void> StaleAddresses::set_promotion(base::InterfaceIndex link, bool promotes) {
  netlink::Batch batch;
  netlink::set_link(batch, link, {.ipv4 = {{netlink::Ipv4Setting::promote_secondaries, promotes ? 1U : 0U}}});
  return request(std::move(batch));
}

base::SystemResult<void> StaleAddresses::request(netlink::Batch batch) {
  constexpr int buffer_bytes = 1 << 16;
  if (!channel_) {
    auto opened = netlink::Channel::open(NETLINK_ROUTE, buffer_bytes);
    if (!opened) return std::unexpected(opened.error());
    channel_ = std::move(*opened);
  }
  return netlink::request_and_wait(*channel_, std::move(batch), [](const netlink::Message &) {});
}

}  // namespace sempervivum::vrrp
