/// The advert that an instance sends and the one it expects, both derived from its plan. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "vrrp/auth/auth_ah.hpp"
#include "vrrp/packet/advert.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// Returns the advertised VIPs in wire format.
std::vector<std::byte> packed_addresses(const InstancePlan &plan);

/// The results refer to `plan` and to `addresses`, which are its packed_addresses().
Advert advert_of(const InstancePlan &plan, std::span<const std::byte> addresses, base::Priority priority);
Expectation expectation_of(const InstancePlan &plan, std::span<const std::byte> addresses,
                           const base::IpAddress &source);

/// The IP protocol of the instance's adverts.
inline std::uint8_t advert_protocol(const InstancePlan &plan) {
  return plan.auth == AuthType::ah ? ah_protocol : ip_protocol;
}

/// Returns whether a rejected advert may come from keepalived before 1.3.6, which computed the checksum of unicast
/// adverts with the multicast address.
inline bool may_have_old_checksum(const InstancePlan &plan, RejectReason reason) {
  return reason == RejectReason::checksum && plan.unicast() && plan.family == base::Family::ipv4 &&
         plan.router.version == Version::v3 && plan.old_checksum != OldChecksum::never;
}

/// Returns whether it is the form of checksum that the instance does not send. We accept both forms, but its sender
/// may not.
inline bool is_other_checksum(const InstancePlan &plan, std::optional<ChecksumScope> form) {
  return form.value_or(plan.checksum) != plan.checksum;
}
/// Describes that form after the name of the sender, with the remedy.
inline std::string_view other_checksum_text(const InstancePlan &plan) {
  if (plan.checksum == ChecksumScope::with_pseudo_header)
    return "computes its checksum without the pseudo header, and may drop our adverts: set v3_checksum_as_v2";
  return "computes its checksum with the pseudo header, and may drop our adverts: remove v3_checksum_as_v2";
}

/// Returns the first advertised VIP of the plan that another router's advert does not list. An advert that is full at
/// this MTU proves nothing, because its sender may have more VIPs. Excluded VIPs are in no advert.
std::optional<base::IpAddress> missing_vip(const InstancePlan &plan, const AddressList &listed, std::size_t mtu);

}  // namespace sempervivum::vrrp
