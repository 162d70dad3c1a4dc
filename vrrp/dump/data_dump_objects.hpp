/// Writes the sections of keepalived.data other than the instances: groups, trackers, interfaces and counters.
#pragma once

#include <string_view>
#include <vector>

#include "vrrp/dump/dump_page.hpp"
#include "vrrp/engine/dump_view.hpp"
#include "vrrp/plan/notify_plan.hpp"

namespace sempervivum::vrrp {

/// Writes static_ipaddress, static_routes and static_rules.
void write_static_resources(DumpPage &page, const DumpView &view);
void write_sockets(DumpPage &page, const DumpView &view);
/// Writes the sync groups and all tracked objects.
void write_objects(DumpPage &page, const DumpView &view);
/// Writes garp_group, vrrp_garp_interval and vrrp_gna_interval.
void write_garp_delays(DumpPage &page, const DumpView &view);
void write_interfaces(DumpPage &page, const DumpView &view);

/// Writes a list of trackers, with `comma` between each name and its weight.
void write_tracks(DumpPage &page, std::string_view title, const std::vector<TrackRule> &tracks, std::string_view comma);

/// Writes a line for each configured notify script.
void write_scripts(DumpPage &page, const NotifyPlan &notify);

/// Writes the counters and fault reasons of each instance. keepalived's dump lacks this section, so it comes last,
/// where existing parsers can ignore it.
void write_counters(DumpPage &page, const DumpView &view);

}  // namespace sempervivum::vrrp
