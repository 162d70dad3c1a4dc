#include "vrrp/kernel/host_setup.hpp"

#include <algorithm>
#include <utility>

#include "vrrp/kernel/clean_up.hpp"
#include "vrrp/kernel/primary_address.hpp"
#include "vrrp/kernel/reset_routes.hpp"
#include "vrrp/protocol/messages.hpp"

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
std::vector<netlink::Address> misplaced_addresses(const Plan &plan, const netlink::Picture &picture) {
  std::vector<netlink::Address> found;
  for (const auto &planned : plan.links) {
    const auto *link = picture.link(planned.name);
    if (link == nullptr || link->kind != netlink::Ipvlan::name) continue;
    picture.for_each_address(link->index, [&](const netlink::Address &address) {
      if (has_address(plan, address, planned.base)) found.push_back(address);
    });
  }
  return found;
}

/// The owner of static resources in log messages.
const std::string owner = "static";

}  // namespace

HostSetup::HostSetup(boost::asio::io_context &io, netlink::Socket &socket, netlink::Monitor &monitor,
                     Reconciler &reconciler, event::Timers &timers, base::Log log, std::string memory_file)
    : log_{log},
      socket_{socket},
      monitor_{monitor},
      reconciler_{reconciler},
      settings_{log, std::move(memory_file)},
      static_resources_{reconciler, timers},
      links_{socket, monitor, reconciler, timers, log},
      firewall_{io, monitor, log} {}

void HostSetup::prepare(Plan &plan, std::function<void()> ready) {
  for (const auto &what : plan.left_out) log_.error("{}; left out", what);
  const bool first = !std::exchange(begun_, true);
  const auto left = first ? find_stale_resources(monitor_.picture()) : StaleResources{};
  links_.recognise(left.links);
  links_.resolve_name_conflicts(plan);
  remove_unplanned(left, plan);
  if (first) remove(misplaced_addresses(plan, monitor_.picture()), plan);
  // These routes exist only while ARP is restricted, and must be gone before the sysctls are restored.
  if (first && InterfaceSettings::is_arp_restricted()) remove_stale_reset_routes(log_);
  settings_.share(shared_interfaces());
  settings_.want(wanted_settings(plan));
  if (first) settings_.load_originals();
  settings_.move_rp_filter_to_interfaces(needs_rp_filter_off(plan));
  settings_.save_originals();
  keep_own_addresses(plan);
  static_resources_.want(plan.static_resources);
  if (first && plan.firewall.empty() && !is_vrrp_daemon_running()) firewall_.remove_stale(plan.firewall.table);
  firewall_.want(plan.firewall);
  // The filter must be ready before a VMAC joins a group, or its report would attract the master's traffic.
  const auto end = [this, ready = std::move(ready)] {
    firewall_.flush();
    reconciler_.end_change();
    ready();
  };
  reconciler_.begin_change();
  links_.want(plan.links, end);
}

void HostSetup::settle() {
  links_.drop_others();
  reconciler_.compare();
}

void HostSetup::remove_unplanned(const StaleResources &left, const Plan &plan) {
  links_.remove_unplanned(left.links, plan.links);
  remove(left.addresses, plan);
}

// promote_secondaries is set during each removal, so that the host's own addresses in the same network survive.
void HostSetup::remove(const std::vector<netlink::Address> &left, const Plan &plan) {
  netlink::Batch batch;
  for (const auto &address : left) {
    const auto *link = monitor_.link(address.link);
    if (link == nullptr || has_address(plan, address, link->name)) continue;
    log_.info(messages::left_removed, describe(PlannedAddress{link->name, address}));
    const auto setting = netlink::interface_setting(base::Family::ipv4, link->name, "promote_secondaries");
    const bool promotes = netlink::read_sysctl(setting).value_or(0) != 0;
    const auto promote = [&](std::uint32_t value) {
      if (!promotes)
        netlink::set_link(batch, link->index, {.ipv4 = {{netlink::Ipv4Setting::promote_secondaries, value}}});
    };
    promote(1);
    netlink::remove_address(batch, address);
    promote(0);
  }
  if (!batch.empty()) socket_.send(std::move(batch), {});
}

/// Protects the VIPs of an address owner (priority 255) that the host had before. They stay even when a reload removes
/// them or their instance.
void HostSetup::keep_own_addresses(const Plan &plan) {
  auto own = reconciler_.kept_addresses();
  for (const auto &instance : plan.instances) {
    const bool is_owner = instance.router.priority == base::owner_priority;
    if (!is_owner && own.empty()) continue;
    for (const auto &planned : resolve(instance.resources(), monitor_.picture()).found.addresses) {
      const OwnAddress one{planned};
      if (!is_owner) {
        own.erase(one);
        continue;
      }
      const auto key = planned.address.key();
      const auto *there = monitor_.picture().address(key);
      if (there == nullptr || !is_hosts_own(*there, monitor_.picture()) || reconciler_.holds(key)) continue;
      if (own.insert(one).second)
        log_.info("({}) {} is the host's own address: it is kept in every state", instance.name, describe(planned));
    }
  }
  reconciler_.keep_addresses(std::move(own));
}

/// Returns the interfaces that carry VMACs of another daemon.
std::set<std::string> HostSetup::shared_interfaces() const {
  std::set<std::string> names;
  monitor_.picture().for_each_link([&](const netlink::Link &link) {
    if (link.kind != "macvlan" || !is_virtual_mac(link.address) || links_.is_ours(link)) return;
    const auto *base = monitor_.link(link.lower);
    if (base != nullptr) names.insert(base->name);
  });
  return names;
}

void HostSetup::note(const netlink::Change &change) {
  if (const auto *added = std::get_if<netlink::LinkAdded>(&change)) settings_.renew(added->link.name);
  firewall_.note(change);
  links_.note(change);
}

void HostSetup::release(bool keep) {
  settings_.share(shared_interfaces());
  if (!keep) static_resources_.release();
  links_.release(keep);
  // The filter stays until the kernel has removed the VIPs.
  if (!keep) socket_.send({}, [this](auto) { firewall_.want({}); });
}

StaticResources::StaticResource::StaticResource(Reconciler &reconciler, event::Timers &timers, StaticPlan its_plan)
    : plan{std::move(its_plan)},
      again{timers, [this](base::Instant) { claim.complete(); }},
      claim{reconciler, [this](base::Instant now) { again.arm(now + RestoreLimit::window); },
            OwnedResources::Kind::static_resource} {}

void StaticResources::want(std::vector<StaticPlan> plans) {
  auto before = std::exchange(static_resources_, {});
  for (auto &plan : plans) {
    const auto same = [&](const auto &static_resource) {
      return static_resource && static_resource->plan.group == plan.group;
    };
    const auto at = std::ranges::find_if(before, same);
    if (at == before.end())
      static_resources_.push_back(std::make_unique<StaticResource>(reconciler_, timers_, std::move(plan)));
    else
      static_resources_.emplace_back(std::move(*at))->plan = std::move(plan);
  }
  for (const auto &gone : before)
    if (gone) gone->claim.release(gone->plan.resources, owner);
  for (const auto &static_resource : static_resources_)
    static_resource->claim.hold(static_resource->plan.resources, owner);
}

void StaticResources::look(const std::function<bool(const std::string &instance)> &is_faulted) {
  for (const auto &static_resource : static_resources_)
    if (!static_resource->plan.members.empty())
      static_resource->claim.set_restoring(!std::ranges::all_of(static_resource->plan.members, is_faulted));
}

void StaticResources::release() {
  for (const auto &static_resource : std::exchange(static_resources_, {}))
    static_resource->claim.release(static_resource->plan.resources, owner);
}

}  // namespace sempervivum::vrrp
