/// Compares what one node has sent for a virtual router with what another has heard at the same time. Pure.
///
/// The network is blamed only if the adverts were seen to leave, were addressed to the receiver, and nothing that
/// either node knows explains their loss.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "daemon/ctl/doctor/report.hpp"

namespace sempervivum::ctl {

/// One node's instance of a virtual router.
struct RouterMember {
  std::string_view node;
  const DoctorReport *report = nullptr;
  const AdvertReport *adverts = nullptr;

  /// Returns the node's own finding of this kind about the instance, or null.
  const Cause *find(vrrp::FindingKind kind) const;
  bool has(vrrp::FindingKind kind) const { return find(kind) != nullptr; }
};

/// Returns the findings about the paths from each master to the other members.
std::vector<Cause> path_findings(std::span<const RouterMember> members);

}  // namespace sempervivum::ctl
