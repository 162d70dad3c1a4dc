/// The parts of keepalived.data that are not instances: groups, trackers, interfaces, counters.
#pragma once

#include <string_view>
#include <vector>

#include "vrrp/dump/dump_page.hpp"
#include "vrrp/dump_view.hpp"
#include "vrrp/plan/notify_plan.hpp"

namespace sempervivum::vrrp {

/// static_ipaddress, static_routes and static_rules.
void write_static_resources(DumpPage &page, const DumpView &view);
void write_sockets(DumpPage &page, const DumpView &view);
/// Sync groups and everything that is tracked.
void write_objects(DumpPage &page, const DumpView &view);
/// garp_group, vrrp_garp_interval and vrrp_gna_interval.
void write_garp_delays(DumpPage &page, const DumpView &view);
void write_interfaces(DumpPage &page, const DumpView &view);

/// A list of what is tracked; `comma` stands between a name and its weight.
void write_tracks(DumpPage &page, std::string_view title, const std::vector<TrackedScript> &tracks,
                  std::string_view comma);

/// The lines of all notify scripts there are.
void write_scripts(DumpPage &page, const NotifyPlan &notify);

/// What each instance has counted and why it is in fault, which keepalived's dump has not: a section at the end, so
/// that whoever reads its dumps need not know of it.
void write_counters(DumpPage &page, const DumpView &view);

}  // namespace sempervivum::vrrp
