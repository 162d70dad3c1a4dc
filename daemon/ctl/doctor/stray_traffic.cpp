#include "daemon/ctl/doctor/stray_traffic.hpp"

#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "netlink/sysctl.hpp"
#include "vrrp/examination/host_facts.hpp"

namespace sempervivum::ctl {

bool is_lasting(const StrayTraffic &traffic, const vrrp::ExaminedInstance &instance) {
  return traffic.instance == instance.plan.name && traffic.packets > 1 && !instance.changed;
}

std::string stray_traffic_text(const StrayTraffic &traffic) {
  return base::format("{} sends packets for {} to this host, which does not have that VIP; the first came from {}",
                      traffic.sender.to_string(), traffic.vip.to_string(), traffic.source.to_string());
}

StrayTrafficTap::StrayTrafficTap(std::span<const vrrp::ExaminedInstance> instances)
    : vips_{absent_vips(instances)}, tap_{vips_ | std::views::keys | std::ranges::to<std::vector>()} {}

StrayTrafficTap::AbsentVips StrayTrafficTap::absent_vips(std::span<const vrrp::ExaminedInstance> instances) {
  AbsentVips vips;
  for (const auto &instance : instances)
    for (const auto &probe : instance.probes)
      if (!instance.has_any_vip && !vrrp::route_to(probe.address).is_local)
        vips.try_emplace(probe.address, instance.plan.name, probe.link, probe.link_name);
  return vips;
}

std::vector<StrayTraffic> StrayTrafficTap::read() const {
  constexpr std::size_t max_packets = 1000;
  std::map<std::pair<base::IpAddress, base::HardwareAddress>, StrayTraffic> found;
  for (std::size_t count = 0; count < max_packets; ++count) {
    const auto packet = tap_.read();
    if (!packet) break;
    const auto vip = vips_.find(packet->destination);
    if (vip == vips_.end() || packet->link != vip->second.link) continue;
    auto &traffic = found[{vip->first, packet->sender}];
    if (++traffic.packets > 1) continue;
    const auto forwarding =
        netlink::read_sysctl(netlink::interface_setting(vip->first.family(), vip->second.link_name, "forwarding"));
    traffic = {vip->second.instance, vip->first, packet->sender, packet->source, 1, forwarding.value_or(0) != 0};
  }
  return found | std::views::values | std::ranges::to<std::vector>();
}

}  // namespace sempervivum::ctl
