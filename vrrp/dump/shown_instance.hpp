/// Derives the properties of an instance that several dumps show and that the instance does not store.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "vrrp/engine/dump_view.hpp"

namespace sempervivum::vrrp {

/// Returns the instance's configuration, or the defaults if a reload is about to remove the instance.
const parser::VrrpInstance &settings_of(const DumpView &view, const InstanceDriver &instance);
/// Returns the instance's VMAC or ipvlan, or null.
const VirtualLinkPlan *own_link(const DumpView &view, const Instance &instance);
/// Returns the instance's virtual link, or else its configured interface. The name is empty if it has neither.
std::string shown_interface(const DumpView &view, const Instance &instance);
/// Returns the base of a macvlan or ipvlan interface, or null for any other interface.
const netlink::Link *lower_link(const DumpView &view, std::string_view interface);
/// Returns whether the instance is configured to accept packets for its VIPs.
bool accepts(const parser::VrrpInstance &settings);
/// Returns keepalived's wantstate: the configured state until the first election, then the actual one.
State wanted_state(const DumpView &view, const Instance &instance);
/// Returns the configured initial state. In a sync group it is MASTER only if all members are address owners.
State configured_state(const DumpView &view, const Instance &instance);
/// Formats VIPs of the instance. With `with_state` the texts also show whether they are set.
std::vector<std::string> address_texts(const DumpView &view, const Instance &instance,
                                       const std::vector<PlannedAddress> &addresses, bool with_state);
/// Formats the virtual routes of the instance in the same way.
std::vector<std::string> virtual_route_texts(const DumpView &view, const Instance &instance, bool with_state);
/// Returns the lines of the instance's own track_interface block that have an effect.
std::vector<TrackRule> tracked_interfaces(const DumpView &view, const Instance &instance);
/// Returns the trackers of `planned` that `lines` name, such as an instance's own without those of its sync group.
std::vector<TrackRule> own_tracks(std::span<const TrackRule> planned, const std::vector<parser::Track> &lines);
/// Returns null for an instance that is in no sync group.
const parser::SyncGroup *group_settings(const DumpView &view, const GroupDriver *group);

}  // namespace sempervivum::vrrp
