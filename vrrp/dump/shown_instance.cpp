#include "vrrp/dump/shown_instance.hpp"

#include <algorithm>

#include "vrrp/dump/dump_words.hpp"

namespace sempervivum::vrrp {
namespace {

bool is_filtered(const FirewallPlan &firewall, const base::IpAddress &address) {
  const auto has = [&](const auto &addresses) { return std::ranges::find(addresses, address) != addresses.end(); };
  const auto has_pair = [&](const LinkLocals &pairs) {
    return std::ranges::any_of(pairs, [&](const auto &pair) { return pair.first == address; });
  };
  return has(firewall.addresses4) || has(firewall.addresses6) || has_pair(firewall.link_local) ||
         has_pair(firewall.link_local_names);
}

std::string_view base_of(const std::vector<VirtualLinkPlan> &links, std::string_view interface) {
  const auto at = std::ranges::find(links, interface, &VirtualLinkPlan::name);
  const bool has_mac = at != links.end() && std::holds_alternative<netlink::Macvlan>(at->kind);
  return has_mac ? std::string_view{at->base} : std::string_view{};
}

}  // namespace

// An instance that a reload removes can run for a moment longer than its configuration is kept.
const parser::VrrpInstance &settings_of(const DumpView &view, const Instance &instance) {
  static const parser::VrrpInstance removed;
  const auto at = view.settings.find(instance.plan().name);
  return at == view.settings.end() ? removed : *at->second;
}

const VirtualLinkPlan *own_link(const DumpView &view, const Instance &instance) {
  const auto &settings = settings_of(view, instance);
  if (!settings.use_vmac && !settings.use_ipvlan) return nullptr;
  const auto at = std::ranges::find(view.plan.links, instance.plan().name, &VirtualLinkPlan::owner);
  return at == view.plan.links.end() ? nullptr : &*at;
}

bool accepts(const DumpView &view, const Instance &instance) {
  const auto filtered = [&](const PlannedAddress &planned) {
    return is_filtered(view.plan.firewall, planned.address.address);
  };
  return std::ranges::none_of(instance.plan().addresses, filtered);
}

std::string address_words(const DumpView &view, const Instance &instance, const PlannedAddress &planned) {
  return dump_words(planned, {.base = base_of(view.plan.links, planned.interface),
                              .held = instance.router().state() == State::master,
                              .filtered = is_filtered(view.plan.firewall, planned.address.address)});
}

std::vector<TrackedInterface> tracked_interfaces(const DumpView &view, const Instance &instance) {
  std::vector<TrackedInterface> tracked = instance.plan().interfaces;
  if (const auto *link = own_link(view, instance))
    std::erase_if(tracked, [&](const TrackedInterface &one) { return one.name == link->name; });
  return tracked;
}

}  // namespace sempervivum::vrrp
