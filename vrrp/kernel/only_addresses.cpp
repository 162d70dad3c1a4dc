#include "vrrp/kernel/only_addresses.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/format.hpp"
#include "vrrp/kernel/primary_address.hpp"

namespace sempervivum::vrrp {
namespace {

using InstancePlans = std::span<const InstancePlan *const>;

template <class Visit>
void for_each_vip(const InstancePlan &instance, const Visit &visit) {
  std::ranges::for_each(instance.addresses, visit);
  std::ranges::for_each(instance.excluded, visit);
}

/// The interfaces and families for which an instance needs an address of the host.
std::set<std::pair<base::InterfaceName, base::Family>> source_interfaces(InstancePlans instances) {
  std::set<std::pair<base::InterfaceName, base::Family>> found;
  for (const auto *instance : instances) {
    if (!instance->source) {
      found.emplace(instance->base_interface, instance->family);
      continue;
    }
    for_each_vip(*instance, [&](const PlannedAddress &vip) {
      if (vip.address.address == instance->source) found.emplace(vip.interface, instance->family);
    });
  }
  return found;
}

/// The unmarked addresses of one interface, each with the VIP that would remove it, or null.
class UnmarkedAddresses {
 public:
  UnmarkedAddresses(const netlink::Link &link, const netlink::LinkCache &link_cache)
      : link_{link.index}, link_cache_{link_cache} {
    link_cache.for_each_address(link_, [this](const netlink::Address &address) {
      if (!is_marked_virtual(address)) vips_.emplace(address.key(), nullptr);
    });
  }

  void record(const PlannedAddress &vip) {
    auto key = vip.address.key();
    key.link = link_;
    if (const auto found = vips_.find(key); found != vips_.end()) found->second = &vip;
  }

  /// A daemon adds its IPv6 VIPs with `nodad`, and many routers have no other global address. So a global IPv6 address
  /// counts only if it lacks that flag, and the host has no IPv4 address there either.
  void add_only(base::Family family, std::vector<PlannedAddress> &found) const {
    const auto is_ipv4 = [](const netlink::Address &one) { return one.address.family() == base::Family::ipv4; };
    const auto is_link_local = [&](const netlink::Address &one) {
      return !is_ipv4(one) && one.address.is_link_local();
    };
    const auto is_routable = [&](const netlink::Address &one) {
      return !is_link_local(one) && (is_ipv4(one) || !one.has(netlink::AddressFlag::nodad) || !is_vip(one));
    };
    if (family == base::Family::ipv4) return add_first(is_ipv4, found);
    add_first(is_link_local, found);
    if (first(is_ipv4) == nullptr) add_first(is_routable, found);
  }

 private:
  bool is_vip(const netlink::Address &address) const { return vips_.at(address.key()) != nullptr; }

  const netlink::Address *first(const auto &is_of_kind) const {
    return link_cache_.first_address(link_,
                                     [&](const auto &one) { return !is_marked_virtual(one) && is_of_kind(one); });
  }

  /// Adds the first address of a kind if all of that kind are VIPs.
  void add_first(const auto &is_of_kind, std::vector<PlannedAddress> &found) const {
    const auto *address = first(is_of_kind);
    if (address == nullptr || first([&](const auto &one) { return is_of_kind(one) && !is_vip(one); }) != nullptr)
      return;
    found.emplace_back(*vips_.at(address->key())).address.link = link_;
  }

  base::InterfaceIndex link_;
  const netlink::LinkCache &link_cache_;
  std::map<netlink::AddressKey, const PlannedAddress *> vips_;
};

}  // namespace

std::vector<PlannedAddress> only_addresses(InstancePlans instances, const netlink::LinkCache &link_cache) {
  const auto sources = source_interfaces(instances);
  std::map<base::InterfaceName, UnmarkedAddresses> interfaces;
  link_cache.for_each_link([&](const netlink::Link &link) {
    if (sources.contains({link.name, base::Family::ipv4}) || sources.contains({link.name, base::Family::ipv6}))
      interfaces.try_emplace(link.name, link, link_cache);
  });
  for (const auto *instance : instances) {
    if (instance->router.priority == base::owner_priority) continue;
    for_each_vip(*instance, [&](const PlannedAddress &vip) {
      if (const auto at = interfaces.find(vip.interface); at != interfaces.end()) at->second.record(vip);
    });
  }
  std::vector<PlannedAddress> found;
  for (const auto &[name, family] : sources)
    if (const auto at = interfaces.find(name); at != interfaces.end()) at->second.add_only(family, found);
  return found;
}

std::vector<PlannedAddress> only_addresses(std::span<const InstancePlan> instances,
                                           const netlink::LinkCache &link_cache) {
  std::vector<const InstancePlan *> all;
  for (const auto &instance : instances) all.push_back(&instance);
  return only_addresses(all, link_cache);
}

std::optional<Fault> only_address_fault(const InstancePlan &instance, std::span<const PlannedAddress> only) {
  for (const auto &address : only) {
    const auto is_it = [wanted = OwnAddress{address}](const PlannedAddress &vip) { return OwnAddress{vip} == wanted; };
    if (std::ranges::any_of(instance.addresses, is_it) || std::ranges::any_of(instance.excluded, is_it))
      return Fault{FaultReason::no_source_address,
                   base::format("the VIP {} is the only address of {}", address.address.address.to_string(),
                                address.interface.view())};
  }
  return std::nullopt;
}

}  // namespace sempervivum::vrrp
