#include "vrrp/driver/plan_advert.hpp"

#include <chrono>

namespace sempervivum::vrrp {
namespace {

base::Centiseconds wire_interval(const InstancePlan &plan) {
  return std::chrono::duration_cast<base::Centiseconds>(plan.router.advert_interval);
}

}  // namespace

std::vector<std::byte> packed_addresses(const InstancePlan &plan) {
  std::vector<std::byte> packed;
  for (const auto &planned : plan.addresses) {
    const auto octets = planned.address.address.bytes();
    packed.append_range(octets);
  }
  return packed;
}

Advert advert_of(const InstancePlan &plan, std::span<const std::byte> addresses, base::Priority priority) {
  return {
      .version = plan.router.version,
      .vrid = plan.router.vrid,
      .priority = priority,
      .interval = wire_interval(plan),
      .auth = plan.auth,
      .auth_data = plan.auth == AuthType::pass ? plan.auth_data : AuthData{},
      .addresses = {plan.family, addresses},
  };
}

Expectation expectation_of(const InstancePlan &plan, std::span<const std::byte> addresses,
                           const base::IpAddress &source) {
  return {
      .version = plan.router.version,
      .family = plan.family,
      .interval = wire_interval(plan),
      .auth = plan.auth,
      .auth_data = plan.auth_data,
      .authenticated = plan.auth == AuthType::ah,
      .own_address = source,
      .unicast = plan.unicast(),
      .peers = plan.check_unicast_source ? std::span<const Peer>{plan.peers} : std::span<const Peer>{},
      .addresses = {plan.family, addresses},
  };
}

std::optional<base::IpAddress> missing_vip(const InstancePlan &plan, const AddressList &listed, std::size_t mtu) {
  if (listed.size() == plan.advert_capacity(mtu)) return std::nullopt;
  for (const auto &vip : plan.addresses)
    if (!listed.contains(vip.address.address)) return vip.address.address;
  return std::nullopt;
}

}  // namespace sempervivum::vrrp
