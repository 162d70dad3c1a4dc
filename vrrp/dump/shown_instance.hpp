/// What several dumps say of an instance beyond what it knows itself.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "vrrp/dump_view.hpp"

namespace sempervivum::vrrp {

/// What an instance runs by; all defaults for one that a reload is about to remove.
const parser::VrrpInstance &settings_of(const DumpView &view, const InstanceDriver &instance);
/// Its virtual interface, if it has one; null if not.
const VirtualLinkPlan *own_link(const DumpView &view, const Instance &instance);
/// The interface that its adverts use: its virtual one, or else the configured one. Empty if it has none.
std::string shown_interface(const DumpView &view, const Instance &instance);
/// The interface that a macvlan or ipvlan interface sits on; null for any other.
const netlink::Link *lower_link(const DumpView &view, std::string_view interface);
/// Whether it is configured to accept packets for its addresses.
bool accepts(const parser::VrrpInstance &settings);
/// keepalived's wantstate: the configured state until the first election, then the actual one.
State wanted_state(const DumpView &view, const Instance &instance);
/// The state that it is configured to start in. In a sync group that is MASTER only if all members are owners.
State configured_state(const DumpView &view, const Instance &instance);
/// Some of its addresses, as all dumps have them. `with_state`: also whether they are set.
std::vector<std::string> address_words(const DumpView &view, const Instance &instance,
                                       const std::vector<PlannedAddress> &addresses, bool with_state);
/// Its virtual routes, likewise.
std::vector<std::string> virtual_route_words(const DumpView &view, const Instance &instance, bool with_state);
/// The lines of its own track_interface that count.
std::vector<TrackedInterface> tracked_interfaces(const DumpView &view, const Instance &instance);
/// Those of `planned` that `lines` name: an instance's own, without those of its sync group.
std::vector<TrackedScript> own_tracks(const std::vector<TrackedScript> &planned,
                                      const std::vector<parser::Track> &lines);
/// Null for an instance outside any sync group.
const parser::SyncGroup *group_settings(const DumpView &view, const GroupDriver *group);

}  // namespace sempervivum::vrrp
