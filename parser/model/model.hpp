/// The typed configuration: plain values, no behaviour.
///
/// load() fills it from text. Members are named after their keywords. An empty `std::optional` means "not set". Members
/// marked "set by load()" are filled in by resolve_defaults() and always have a value. All durations are
/// base::Duration. Equality ignores source spans, so that a reload compares settings and not their positions.
#pragma once

#include "parser/model/checker.hpp"
#include "parser/model/common.hpp"
#include "parser/model/global.hpp"
#include "parser/model/route.hpp"
#include "parser/model/vrrp.hpp"

namespace sempervivum::parser {

struct Config {
  GlobalDefs global;
  std::vector<Script> scripts;           // vrrp_script
  std::vector<VrrpInstance> instances;   // vrrp_instance
  std::vector<SyncGroup> sync_groups;    // vrrp_sync_group
  std::vector<TrackGroup> track_groups;  // track_group
  std::vector<TrackFile> track_files;    // track_file, vrrp_track_file
  std::vector<TrackProcess> track_processes;
  std::vector<GarpGroup> garp_groups;
  std::vector<StaticAddress> static_addresses;   // static_ipaddress
  std::vector<InterfaceDelay> interface_delays;  // interface_up_down_delays
  std::vector<LinkbeatInterface> linkbeat_interfaces;

  std::vector<Route> static_routes;
  std::vector<Rule> static_rules;
  std::vector<BfdInstance> bfd_instances;
  std::optional<SslSettings> ssl;  // SSL
  std::vector<VirtualServerGroup> virtual_server_groups;
  std::vector<VirtualServer> virtual_servers;

  /// net_namespace, instance, ... outside any block.
  ProcessSettings process;

  bool operator==(const Config &) const = default;
};

/// Returns null if there is no script with that name.
const Script *find_script(const Config &config, std::string_view name);
const VrrpInstance *find_instance(const Config &config, std::string_view name);

/// Returns the VIPs of the instance, with the excluded ones last.
std::vector<const VirtualAddress *> all_addresses(const VrrpInstance &instance);

}  // namespace sempervivum::parser
