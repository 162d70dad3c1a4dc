/// The part of VirtualLinks that its source files share.
#pragma once

#include <optional>
#include <utility>

#include "vrrp/kernel/virtual_links.hpp"

namespace sempervivum::vrrp {

/// A planned link and its state.
struct VirtualLinks::ManagedLink {
  ManagedLink(VirtualLinks &links, VirtualLinkPlan its_plan)
      : plan{std::move(its_plan)},
        retry_alarm{links.timers_, [this, &links](base::Instant) { links.reconcile(*this); }},
        addresses{links.reconciler_, [](base::Instant) {}, OwnedResources::Kind::static_resource} {}

  VirtualLinkPlan plan;
  /// The last known link-local address of the base, if the link has a copy of it.
  std::optional<base::IpAddress> copied;
  bool wanted = true;
  /// The link has been requested and is not up yet.
  bool is_requested = false;
  bool failed = false;
  /// A request has failed for a transient reason. The next retry sets the link up anew.
  bool incomplete = false;
  /// The index of the created or reused link; 0 if there is none.
  base::InterfaceIndex index;
  RestoreLimit limit;
  event::Alarm retry_alarm;
  OwnedResources addresses;
};

}  // namespace sempervivum::vrrp
