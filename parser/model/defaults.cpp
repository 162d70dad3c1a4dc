#include "parser/model/defaults.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "parser/model/route_faults.hpp"

namespace sempervivum::parser {

namespace {

using std::chrono::microseconds;

template <class T, class Value>
void set_if_unset(std::optional<T> &member, Value value) {
  if (!member) member = static_cast<T>(value);
}

void resolve(GarpDefaults &garp) {
  set_if_unset(garp.master_delay, std::chrono::seconds{5});
  set_if_unset(garp.master_repeat, 5U);
  set_if_unset(garp.master_refresh, std::chrono::seconds{0});
  set_if_unset(garp.master_refresh_repeat, 1U);
  set_if_unset(garp.lower_prio_delay, *garp.master_delay);
  set_if_unset(garp.lower_prio_repeat, *garp.master_repeat);
  set_if_unset(garp.interval, std::chrono::seconds{0});
  set_if_unset(garp.gna_interval, std::chrono::seconds{0});
  garp.master_repeat = std::max(*garp.master_repeat, 1U);
  garp.master_refresh_repeat = std::max(*garp.master_refresh_repeat, 1U);
}

/// Applies vrrp_min_garp to the values that are not set explicitly.
void apply_min_garp(GarpDefaults &garp) {
  set_if_unset(garp.master_delay, std::chrono::seconds{0});
  set_if_unset(garp.master_repeat, 1U);
  set_if_unset(garp.master_refresh, std::chrono::seconds{0});
}

void resolve(GlobalDefs &global) {
  if (global.vrrp_min_garp) apply_min_garp(global.garp);
  resolve(global.garp);
  set_if_unset(global.vrrp_down_timer_adverts, 3U);
  global.vrrp_mcast_group4 = global_group(global, base::Family::ipv4);
  global.vrrp_mcast_group6 = global_group(global, base::Family::ipv6);
}

/// The BFD sessions that were accepted so far.
class RunningSessions {
 public:
  std::optional<std::string> conflict_with(const BfdInstance &session) const {
    if (!session.neighbor_ip) return "has no neighbor_ip";
    if (session.source_ip && session.source_ip->family() != session.neighbor_ip->family())
      return "has addresses of different families";
    if (names_.contains(session.name)) return "is already defined";
    const auto [first, last] = by_neighbour_.equal_range(*session.neighbor_ip);
    for (auto at = first; at != last; ++at) {
      const auto &other = *at->second;
      const bool same_end =
          other.multihop == session.multihop && other.neighbor_interface == session.neighbor_interface;
      const bool same_source = !other.source_ip || !session.source_ip || other.source_ip == session.source_ip;
      if (same_end && same_source) return "has the neighbor_ip of " + other.name;
    }
    return std::nullopt;
  }

  void add(const BfdInstance &session) {
    names_.insert(session.name);
    by_neighbour_.emplace(*session.neighbor_ip, &session);
  }

 private:
  std::set<std::string_view> names_;
  std::multimap<base::IpAddress, const BfdInstance *> by_neighbour_;
};

/// Removes invalid sessions. Of two sessions with the same neighbour and the same or an unset source address, the
/// second is removed.
void resolve(std::vector<BfdInstance> &sessions) {
  std::vector<BfdInstance> kept;
  const auto faults = bfd_session_errors(sessions);
  for (std::size_t at = 0; at < sessions.size(); ++at)
    if (!faults[at]) kept.push_back(std::move(sessions[at]));
  sessions = std::move(kept);
}

/// Removes the options that an address cannot have.
void resolve(std::vector<VirtualAddress> &addresses) {
  for (auto &address : addresses) {
    const bool ipv6 = address.prefix.address.family() == base::Family::ipv6;
    if (ipv6 || address.peer) address.brd.reset();
    if (!ipv6) continue;
    address.label.reset();
    address.scope.reset();
  }
}

/// Drops invalid tunnel options but keeps the forwarding method.
void resolve(std::optional<ForwardingMethod> &method) {
  if (!method || error_of(*method).empty()) return;
  const auto kind = method->kind;
  method.emplace().kind = kind;
}

void resolve(VirtualServer &server) {
  // A later lb_algo has replaced the scheduler that these flags were for.
  if (server.lb_algo != Scheduler::sh) server.flags.sh_port = server.flags.sh_fallback = false;
  if (server.lb_algo != Scheduler::mh) server.flags.mh_port = server.flags.mh_fallback = false;
  resolve(server.lb_kind);
  resolve(server.sorry_server_lvs_method);
  for (auto &real : server.real_server) resolve(real.lvs_method);
}

void clamp(Weight &weight) { weight.value = std::clamp(weight.value, -253, 253); }

/// Removes each block or line that follows a complete one of its name. keepalived's search finds only the first.
template <class Named, class IsComplete>
void keep_first(std::vector<Named> &objects, IsComplete is_complete) {
  std::set<std::string, std::less<>> seen;
  std::erase_if(objects, [&](const Named &object) { return is_complete(object) && !seen.insert(object.name).second; });
}

template <class Named>
void keep_first(std::vector<Named> &objects) {
  keep_first(objects, [](const Named &) { return true; });
}

void resolve(std::vector<Script> &scripts) {
  std::erase_if(scripts, [](const Script &script) { return !script.script; });
  keep_first(scripts);
  for (auto &script : scripts) {
    set_if_unset(script.timeout, script.interval);
    clamp(script.weight);
  }
}

/// Names and where they are defined.
using Definitions = std::map<std::string, SourceSpan, std::less<>>;

/// The names trackers and groups may refer to.
struct KnownNames {
  /// The BFD sessions that report to VRRP.
  Definitions sessions;
  Definitions scripts;
  Definitions files;
  Definitions processes;
  Definitions instances;

  explicit KnownNames(const Config &config) {
    for (const auto &session : config.bfd_instances)
      if (session.vrrp || !session.checker) sessions.emplace(session.name, session.span);
    for (const auto &script : config.scripts) scripts.emplace(script.name, script.span);
    for (const auto &file : config.track_files) files.emplace(file.name, file.span);
    for (const auto &process : config.track_processes) processes.emplace(process.name, process.span);
    for (const auto &instance : config.instances) instances.emplace(instance.name, instance.span);
  }
};

/// Removes references to trackers that are undefined or defined later in the file. keepalived ignores forward
/// references, so accepting them would change the meaning of existing files.
void keep_defined(std::vector<Track> &tracks, const Definitions &known) {
  std::erase_if(tracks, [&](const Track &track) {
    const auto found = known.find(track.name);
    if (found == known.end()) return true;
    return found->second.is_set() && track.span.is_set() && found->second.line > track.span.line;
  });
}

template <class Tracker>
void resolve_tracks(const KnownNames &known, Tracker &tracker) {
  keep_defined(tracker.track_script, known.scripts);
  keep_defined(tracker.track_file, known.files);
  keep_defined(tracker.track_process, known.processes);
  keep_defined(tracker.track_bfd, known.sessions);
  for (auto *tracks : {&tracker.track_interface, &tracker.track_script, &tracker.track_file, &tracker.track_process,
                       &tracker.track_bfd})
    if (tracks->size() > 1) keep_first(*tracks);
  for (auto *tracks : {&tracker.track_script, &tracker.track_interface, &tracker.track_bfd})
    for (auto &track : *tracks)
      if (track.weight) clamp(*track.weight);
}

void resolve_garp(const GarpDefaults &garp, VrrpInstance &instance) {
  set_if_unset(instance.garp_master_delay, *garp.master_delay);
  set_if_unset(instance.garp_master_repeat, *garp.master_repeat);
  set_if_unset(instance.garp_master_refresh, *garp.master_refresh);
  set_if_unset(instance.garp_master_refresh_repeat, *garp.master_refresh_repeat);
  set_if_unset(instance.garp_lower_prio_delay, *garp.lower_prio_delay);
  set_if_unset(instance.garp_lower_prio_repeat, *garp.lower_prio_repeat);
  instance.garp_master_repeat = std::max(*instance.garp_master_repeat, 1U);
  instance.garp_master_refresh_repeat = std::max(*instance.garp_master_refresh_repeat, 1U);
}

void inherit_global_flags(const GlobalDefs &global, VrrpInstance &instance) {
  set_if_unset(instance.down_timer_adverts, *global.vrrp_down_timer_adverts);
  set_if_unset(instance.lower_prio_no_advert, global.vrrp_lower_prio_no_advert);
  set_if_unset(instance.higher_prio_send_advert, global.vrrp_higher_prio_send_advert);
  set_if_unset(instance.owner_ignore_adverts, global.vrrp_owner_ignore_adverts);
  set_if_unset(instance.v3_checksum_as_v2, global.v3_checksum_as_v2);
  set_if_unset(instance.skip_check_adv_addr, global.vrrp_skip_check_adv_addr);
  set_if_unset(instance.strict_mode, global.vrrp_strict);
  set_if_unset(instance.smtp_alert, global.smtp_alert_vrrp.value_or(global.smtp_alert.value_or(false)));
  set_if_unset(instance.notify_priority_changes, global.vrrp_notify_priority_changes);
  instance.check_unicast_src = instance.check_unicast_src || global.vrrp_check_unicast_src;
}

/// `state MASTER` alone implies 255, and 255 alone implies MASTER.
void resolve_state(VrrpInstance &instance) {
  const bool owner = is_owner(instance);
  set_if_unset(instance.priority, owner ? base::owner_priority : base::Priority{100});
  set_if_unset(instance.state, owner ? InitialState::master : InitialState::backup);
  if (*instance.strict_mode) instance.state = owner ? InitialState::master : InitialState::backup;
}

void resolve_strict(VrrpInstance &instance) {
  if (!*instance.strict_mode) return;
  instance.authentication.reset();
  instance.down_timer_adverts = 3;
  instance.lower_prio_no_advert = true;
  instance.higher_prio_send_advert = false;
  instance.owner_ignore_adverts = true;
  instance.preempt_delay = {};
  instance.garp_lower_prio_delay = std::chrono::seconds{0};
  instance.garp_lower_prio_repeat = 0;
}

void resolve_authentication(VrrpInstance &instance) {
  auto &authentication = instance.authentication;
  if (!authentication) return;
  const bool usable = authentication->type && !authentication->password.empty();
  const bool ipv6_ah = instance.family == base::Family::ipv6 && authentication->type == AuthType::ah;
  if (!usable || ipv6_ah || instance.version == VrrpVersion::v3) return authentication.reset();
  if (authentication->password.size() > 8) authentication->password.resize(8);
}

void resolve(const Config &config, const KnownNames &known, VrrpInstance &instance) {
  instance.family = deduced_family(instance);
  instance.version = deduced_version(config, instance);
  const auto family = instance.family;
  std::erase_if(instance.virtual_ipaddress,
                [=](const VirtualAddress &address) { return address.prefix.address.family() != family; });
  std::erase_if(instance.unicast_peer, [=](const UnicastPeer &peer) { return peer.address.family() != family; });
  for (auto *source : {&instance.unicast_src_ip, &instance.mcast_src_ip, &instance.mcast_dst_ip})
    if (*source && (*source)->family() != family) source->reset();
  if (instance.mcast_dst_ip && !is_advert_group(*instance.mcast_dst_ip)) instance.mcast_dst_ip.reset();
  if (auto &ipvlan = instance.use_ipvlan; ipvlan && ipvlan->address && ipvlan->address->address.family() != family)
    ipvlan->address.reset();
  resolve(instance.virtual_ipaddress);
  resolve(instance.virtual_ipaddress_excluded);
  remove_invalid(instance.virtual_routes);
  remove_invalid(instance.virtual_rules);
  instance.advert_int = rounded_interval(instance.advert_int.value_or(std::chrono::seconds{1}), *instance.version);
  resolve_garp(config.global.garp, instance);
  inherit_global_flags(config.global, instance);
  resolve_state(instance);
  resolve_strict(instance);
  resolve_authentication(instance);
  if (is_owner(instance)) instance.nopreempt = false;
  const bool preempts = instance.state == InitialState::backup && !instance.nopreempt;
  if (!preempts) instance.preempt_delay = {};
  if (instance.state == InitialState::master) instance.nopreempt = false;
  resolve_tracks(known, instance);
}

void resolve(const Config &config, const KnownNames &known, SyncGroup &group) {
  std::erase_if(group.group, [&](const NameReference &member) { return !known.instances.contains(member.name); });
  set_if_unset(group.smtp_alert, config.global.smtp_alert_vrrp.value_or(config.global.smtp_alert.value_or(false)));
  resolve_tracks(known, group);
}

}  // namespace

base::Family mark_family(const VirtualServer &server) {
  if (server.ip_family) return *server.ip_family;
  return server.real_server.empty() ? base::Family::ipv4 : server.real_server.front().service.address.family();
}

base::Family deduced_family(const VrrpInstance &instance) {
  if (!instance.virtual_ipaddress.empty()) return instance.virtual_ipaddress.front().prefix.address.family();
  if (instance.unicast_src_ip) return instance.unicast_src_ip->family();
  if (!instance.unicast_peer.empty()) return instance.unicast_peer.front().address.family();
  if (instance.mcast_src_ip) return instance.mcast_src_ip->family();
  return instance.native_ipv6 ? base::Family::ipv6 : base::Family::ipv4;
}

VrrpVersion deduced_version(const Config &config, const VrrpInstance &instance) {
  const bool ipv6 = deduced_family(instance) == base::Family::ipv6;
  if (ipv6 && (!instance.version || is_strict(config, instance))) return VrrpVersion::v3;
  return instance.version.value_or(config.global.vrrp_version);
}

base::Duration rounded_interval(base::Duration interval, VrrpVersion version) {
  const bool whole_seconds = version == VrrpVersion::v2;
  const base::Duration step = base::Centiseconds{whole_seconds ? 100 : 1};
  const base::Duration max_interval = base::Centiseconds{whole_seconds ? 25500 : 4095};
  const auto steps = (interval + step / 2) / step;
  return std::clamp<base::Duration>(steps * step, step, max_interval);
}

std::vector<std::optional<std::string>> bfd_session_errors(std::span<const BfdInstance> sessions) {
  std::vector<std::optional<std::string>> faults;
  RunningSessions running;
  for (const auto &session : sessions)
    if (!faults.emplace_back(running.conflict_with(session))) running.add(session);
  return faults;
}

std::string_view error_of(const ForwardingMethod &method) {
  using Tunnel = ForwardingMethod::Tunnel;
  using Checksum = ForwardingMethod::Checksum;
  const auto tunnel = method.type.value_or(Tunnel::ipip);
  const auto checksum = method.checksum.value_or(Checksum::nocsum);
  if (tunnel == Tunnel::gue) return method.port ? std::string_view{} : "`type gue` needs a port";
  if (method.port) return "only `type gue` has a port";
  if (checksum == Checksum::remcsum) return "only `type gue` has `remcsum`";
  return tunnel == Tunnel::ipip && checksum == Checksum::csum ? "an IPIP tunnel has no checksum" : std::string_view{};
}

bool is_advert_group(const base::IpAddress &address) {
  if (!address.is_multicast()) return false;
  return address.family() == base::Family::ipv4 || (address.bytes()[1] & std::byte{0x0f}) == std::byte{2};
}

base::IpAddress global_group(const GlobalDefs &global, base::Family family) {
  const bool ipv4 = family == base::Family::ipv4;
  const auto &given = ipv4 ? global.vrrp_mcast_group4 : global.vrrp_mcast_group6;
  return given ? *given : *base::IpAddress::parse(ipv4 ? "224.0.0.18" : "ff02::12");
}

bool is_owner(const VrrpInstance &instance) {
  if (instance.priority) return *instance.priority == base::owner_priority;
  return instance.state == InitialState::master;
}

bool is_strict(const Config &config, const VrrpInstance &instance) {
  return instance.strict_mode.value_or(config.global.vrrp_strict);
}

std::optional<LvsSyncDaemon> sync_daemon_setting(const Config &config) {
  if (config.global.lvs_sync_daemon) return config.global.lvs_sync_daemon;
  for (const auto &instance : config.instances) {
    if (!instance.lvs_sync_daemon_interface) continue;
    LvsSyncDaemon setting;
    setting.interface = *instance.lvs_sync_daemon_interface;
    setting.instance = instance.name;
    setting.id = 0;
    return setting;
  }
  return std::nullopt;
}

bool has_own_target(const SmtpCheck &check) {
  const auto &own = check.connection;
  return check.hosts.empty() || own.connect_ip || own.connect_port || own.bindto || own.bind_port || own.bind_if ||
         own.fwmark.value_or(0) != 0 || own.timing.connect_timeout;
}

void resolve_defaults(Config &config) {
  resolve(config.global);
  resolve(config.scripts);
  keep_first(config.track_files, [](const TrackFile &file) { return file.file.has_value(); });
  keep_first(config.track_processes, [](const TrackProcess &process) { return !process.process.empty(); });
  resolve(config.bfd_instances);
  resolve(config.static_addresses);
  remove_invalid(config.static_routes);
  remove_invalid(config.static_rules);
  for (auto &server : config.virtual_servers) resolve(server);
  const KnownNames known{config};
  for (auto &instance : config.instances) resolve(config, known, instance);
  for (auto &group : config.sync_groups) resolve(config, known, group);
}

}  // namespace sempervivum::parser
