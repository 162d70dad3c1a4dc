/// The advert that an instance sends and the one it expects, both derived from its plan. Pure.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "vrrp/plan/plan.hpp"
#include "vrrp/protocol/advert.hpp"

namespace sempervivum::vrrp {

/// The advertised VIPs as they stand in a packet.
std::vector<std::byte> packed_addresses(const InstancePlan &plan);

/// The results refer to `plan` and to `addresses`, which are its packed_addresses().
Advert advert_of(const InstancePlan &plan, std::span<const std::byte> addresses, base::Priority priority);
Expectation expectation_of(const InstancePlan &plan, std::span<const std::byte> addresses,
                           const base::IpAddress &source);

}  // namespace sempervivum::vrrp
