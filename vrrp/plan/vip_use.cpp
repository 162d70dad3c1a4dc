#include "vrrp/plan/vip_use.hpp"

#include <algorithm>
#include <set>

#include "parser/model/defaults.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {
namespace {

std::set<base::IpAddress> service_addresses(const parser::Config &config) {
  std::set<base::IpAddress> addresses;
  for (const auto &server : config.virtual_servers)
    if (server.service.kind == parser::Service::Kind::address) addresses.insert(server.service.address);
  return addresses;
}

/// Strict mode follows RFC 9568: a master that is not the owner accepts nothing, unless version 3 has `accept`.
VipTraffic vip_traffic(const parser::VrrpInstance &instance, const InstancePlan &plan,
                       const std::set<base::IpAddress> &services) {
  if (parser::is_owner(instance) || (plan.addresses.empty() && plan.excluded.empty())) return VipTraffic::accepted;
  if (instance.no_accept) return VipTraffic::refused;
  if (!instance.strict_mode.value_or(false) || (instance.version == parser::VrrpVersion::v3 && instance.accept))
    return VipTraffic::accepted;
  const auto is_service = [&](const PlannedAddress &vip) { return services.contains(vip.address.address); };
  const bool serves = !instance.track_script.empty() || !instance.track_process.empty() ||
                      std::ranges::any_of(plan.addresses, is_service) || std::ranges::any_of(plan.excluded, is_service);
  return serves ? VipTraffic::service_blocked : VipTraffic::dropped;
}

std::optional<WithoutVip> why_without_vip(const parser::VrrpInstance &instance, const InstancePlan &plan,
                                          bool is_followed) {
  if (!plan.addresses.empty() || !plan.excluded.empty()) return std::nullopt;
  if (instance.no_virtual_ipaddress) return WithoutVip::declared;
  const bool has_effect = is_followed || plan.notify.scripts.has_value() || !plan.routes.empty() || !plan.rules.empty();
  return has_effect ? WithoutVip::implied : WithoutVip::unexplained;
}

}  // namespace

void plan_vip_use(const parser::Config &config, Plan &plan) {
  const auto services = service_addresses(config);
  std::set<std::size_t> grouped;
  for (const auto &group : plan.groups) grouped.insert_range(group.members);
  for (std::size_t at = 0; at < plan.instances.size(); ++at) {
    const auto &given = config.instances[at];
    auto &instance = plan.instances[at];
    instance.vip_use = {vip_traffic(given, instance, services),
                        why_without_vip(given, instance, plan.has_notify_fifo || grouped.contains(at))};
  }
}

}  // namespace sempervivum::vrrp
