#include "vrrp/plan/plan.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "base/format.hpp"
#include "vrrp/auth/auth_ah.hpp"
#include "vrrp/plan/messages.hpp"
#include "vrrp/plan/planned_resources.hpp"
#include "vrrp/plan/planned_tracks.hpp"
#include "vrrp/plan/stop_times.hpp"

namespace sempervivum::vrrp {
namespace {

AnnouncePolicy announce_policy(const parser::VrrpInstance &instance) {
  return {
      .repeat = instance.garp_master_repeat.value(),
      .delay = instance.garp_master_delay.value(),
      .refresh = instance.garp_master_refresh.value(),
      .refresh_repeat = instance.garp_master_refresh_repeat.value(),
      .lower_priority_delay = instance.garp_lower_prio_delay.value(),
      .lower_priority_repeat = instance.garp_lower_prio_repeat.value(),
  };
}

RouterConfig router_config(const parser::VrrpInstance &instance) {
  return {
      .version = *instance.version == parser::VrrpVersion::v2 ? Version::v2 : Version::v3,
      .vrid = instance.virtual_router_id.value(),
      .priority = instance.priority.value(),
      .advert_interval = instance.advert_int.value(),
      .down_timer_adverts = instance.down_timer_adverts.value(),
      .nopreempt = instance.nopreempt,
      .preempt_delay = instance.preempt_delay,
      .lower_priority_no_advert = instance.lower_prio_no_advert.value(),
      .higher_priority_send_advert = instance.higher_prio_send_advert.value(),
      .owner_ignore_adverts = instance.owner_ignore_adverts.value(),
      .owner_starts_as_backup =
          instance.priority == base::owner_priority && instance.state == parser::InitialState::backup,
      .timer_expired_backup = instance.nopreempt && instance.timer_expired_backup.has_value(),
      .rival_priority = base::Priority{instance.timer_expired_backup.value_or(254)},
      .announce = announce_policy(instance),
  };
}

base::IpAddress multicast_group(const parser::VrrpInstance &instance, const parser::GlobalDefs &global) {
  const auto &standard = instance.family == base::Family::ipv4 ? global.vrrp_mcast_group4 : global.vrrp_mcast_group6;
  return instance.mcast_dst_ip.value_or(standard.value());
}

Peer planned_peer(const parser::UnicastPeer &peer) {
  return {peer.address, peer.min_ttl.value_or(0), peer.max_ttl.value_or(255)};
}

bool limits_ttl(const parser::UnicastPeer &peer) { return peer.min_ttl || peer.max_ttl; }

/// Returns the intervals of the garp_groups, followed by the global ones.
std::vector<GarpIntervals> paces(const parser::Config &config) {
  const base::Duration none{0};
  std::vector<GarpIntervals> paces;
  for (const auto &group : config.garp_groups) {
    GarpIntervals pace{group.garp_interval.value_or(none), group.gna_interval.value_or(none), {}};
    for (const auto &interface : group.interfaces) pace.interfaces.push_back(interface.name);
    if (!pace.interfaces.empty()) paces.push_back(std::move(pace));
  }
  const auto &garp = config.global.garp;
  const GarpIntervals all{garp.interval.value_or(none), garp.gna_interval.value_or(none), {}};
  if (all.ipv4 > none || all.ipv6 > none) paces.push_back(all);
  return paces;
}

ReceiveBufferPlan receive_buffer(const parser::VrrpInstance &instance, const parser::GlobalDefs &global) {
  using enum ReceiveBufferPlan::Unit;
  if (instance.kernel_rx_buf_size) return {bytes, *instance.kernel_rx_buf_size};
  if (!global.vrrp_rx_bufs_policy) return {};
  constexpr std::uint32_t default_multiplier = 3;
  const auto &policy = *global.vrrp_rx_bufs_policy;
  if (policy.bytes) return {bytes, *policy.bytes};
  return {policy.mtu ? mtu : advert, global.vrrp_rx_bufs_multiplier.value_or(default_multiplier)};
}

/// keepalived leaves the IPv6 hop limit to the kernel, whose default is 64.
std::uint8_t default_unicast_ttl(base::Family family) { return family == base::Family::ipv4 ? required_ttl : 64; }

/// Plans how the instance sends and receives adverts, except for authentication.
void plan_wire(const parser::VrrpInstance &instance, const parser::GlobalDefs &global, InstancePlan &plan) {
  plan.multicast_group = multicast_group(instance, global);
  const bool unicast = !instance.unicast_peer.empty();
  plan.source = unicast && instance.unicast_src_ip ? instance.unicast_src_ip : instance.mcast_src_ip;
  plan.track_source = instance.track_src_ip;
  for (const auto &peer : instance.unicast_peer) plan.peers.push_back(planned_peer(peer));
  plan.fault_without_peer = instance.unicast_fault_no_peer;
  if (plan.unicast()) plan.ttl = instance.unicast_ttl.value_or(default_unicast_ttl(instance.family));
  plan.check_unicast_source = instance.check_unicast_src || global.vrrp_check_unicast_src ||
                              std::ranges::any_of(instance.unicast_peer, limits_ttl);
  plan.checksum = *instance.v3_checksum_as_v2 ? ChecksumScope::message_only : ChecksumScope::with_pseudo_header;
  plan.old_checksum = instance.old_unicast_checksum;
  plan.receive_buffer = receive_buffer(instance, global);
  plan.skip_check_addresses = *instance.skip_check_adv_addr;
}

/// Returns the bytes that authentication adds to an advert.
/// Plans scripts and resolves commands, remembering which scripts are tracked.
class Planner {
 public:
  Planner(const parser::Config &config, const CommandResolver &resolve, const netlink::IprouteNames &names,
          const parser::KeyFiles &key_files, const HostInterfaces &host)
      : config_{config},
        resolve_{resolve},
        key_files_{key_files},
        host_{host},
        routes_{names},
        links_{config, host},
        membership_{config},
        trackers_{tracker_plan(config)} {
    for (const auto &script : config.scripts) plan_script(script);
  }

  Plan finish() {
    Plan plan;
    plan.static_resources = static_plans(config_, routes_);
    plan.has_notify_fifo = config_.global.notify_fifo.path || config_.global.vrrp_notify_fifo.path;
    plan.repeats_states_at_reload = config_.global.fifo_write_vrrp_states_on_reload;
    for (const auto &instance : config_.instances) plan.instances.push_back(plan_instance(instance));
    for (const auto &group : config_.sync_groups) plan_group(group, plan);
    const auto has_scripts = [](const auto &subject) { return subject.notify.scripts.has_value(); };
    plan.notifies = plan.has_notify_fifo || std::ranges::any_of(plan.instances, has_scripts) ||
                    std::ranges::any_of(plan.groups, has_scripts);
    plan.remarks = std::move(remarks_);
    plan.trackers = std::move(trackers_);
    for (const auto &script : config_.scripts)
      if (tracked_.contains(script.name)) plan.scripts.push_back(scripts_.at(script.name));
    plan.links = links_.links();
    plan.left_out = routes_.left_out();
    plan.startup_delay = config_.global.vrrp_startup_delay.value_or(base::Duration::zero());
    plan.delay_after_boot = config_.global.vrrp_delay_after_boot.value_or(base::Duration::zero());
    plan.logs_unknown_vrids = config_.global.log_unknown_vrids;
    plan.reports_no_local_groups = config_.global.disable_local_igmp;
    plan.paces = paces(config_);
    plan_vip_use(config_, plan);
    plan_firewall(plan);
    return plan;
  }

 private:
  void plan_script(const parser::Script &script) {
    auto command = script.script ? resolve_(*script.script, script.user) : std::nullopt;
    if (!command) return;
    scripts_[script.name] = {
        .name = script.name,
        .command = std::move(*command),
        .interval = script.interval,
        .timeout = script.timeout.value_or(script.interval),
        .rise = script.rise,
        .fall = script.fall,
        .init_fail = script.init_fail,
    };
  }

  InstancePlan plan_instance(const parser::VrrpInstance &instance) {
    InstancePlan plan;
    plan.name = instance.name;
    if (instance.interface) plan.base_interface = *instance.interface;
    if (instance.vrf && !instance.interface) plan.vrf = *instance.vrf;
    const auto link = links_.own_link(instance);
    plan.interface = plan.base_interface;
    if (link && !VirtualLinkPlanner::sends_from_base(instance)) plan.interface = *link;
    plan.family = instance.family;
    plan.router = router_config(instance);
    plan.router.successor_timeout = successor_timeout(instance, config_);
    plan_wire(instance, config_.global, plan);
    plan_auth(instance, plan);
    plan.track_primary = !instance.dont_track_primary;
    plan.fast_takeover = instance.fast_takeover;
    if (instance.use_ipvlan && instance.use_ipvlan->address && !plan.source)
      plan.source = instance.use_ipvlan->address->address;
    const auto interface_for = [&](const parser::VirtualAddress &line) { return links_.interface_for(instance, line); };
    plan.addresses = planned_addresses(instance.virtual_ipaddress, interface_for);
    plan.excluded = planned_addresses(instance.virtual_ipaddress_excluded, interface_for);
    limit_addresses(plan);
    plan_extra(instance, link.value_or(plan.interface.text()), plan);
    plan.promote_secondaries = instance.promote_secondaries;
    plan.routes = routes_.routes(instance.name, instance.virtual_routes);
    plan.rules = routes_.rules(instance.name, instance.virtual_rules);
    plan_tracks(instance, plan);
    plan.notify = notify_plan(instance, config_, resolve_);
    track_resources(plan, link.value_or(""));
    return plan;
  }

  void limit_addresses(InstancePlan &plan) {
    const auto count = plan.addresses.size();
    const auto capacity = plan.advert_capacity(host_.mtu(plan.base_interface));
    if (count <= capacity) return;
    remarks_.push_back(base::format(
        "({}) Number of VIPs ({}) exceeds maximum/space available in packet (max {} addresses) - excess moved to eVIPs",
        plan.name, count, capacity));  // [k]
    for (auto at = capacity; at < count; ++at) plan.excluded.push_back(plan.addresses[at]);
    plan.addresses.resize(capacity);
  }

  /// The interface `own` needs no extra GARPs, because switches see its MAC in every advert.
  void plan_extra(const parser::VrrpInstance &instance, const std::string &own, InstancePlan &plan) const {
    const auto &given = instance.garp_extra_if ? instance.garp_extra_if : config_.global.vrrp_garp_extra_if;
    plan.extra.interval = given ? given->interval.value_or(base::Duration::zero()) : base::Duration::zero();
    if (plan.extra.interval == base::Duration::zero()) return;
    auto &names = plan.extra.interfaces;
    for (const auto &planned : plan.resources().addresses) {
      const auto name = planned.interface.text();
      const bool is_meant = given->all || links_.is_vmac(name);
      if (name != own && is_meant && !std::ranges::contains(names, name)) names.push_back(name);
    }
  }

  void plan_auth(const parser::VrrpInstance &instance, InstancePlan &plan) const {
    auto planned = planned_auth(instance, key_files_);
    plan.auth = planned.type;
    plan.auth_data = planned.password;
    if (planned.hmac) plan.hmac = std::move(*planned.hmac);
    if (!planned.key_problem.empty()) plan.key_problem = std::move(planned.key_problem);
  }

  void plan_tracks(const parser::VrrpInstance &instance, InstancePlan &plan) {
    auto planned = planned_tracks(config_, membership_, instance);
    std::ranges::move(planned.remarks, std::back_inserter(remarks_));
    plan.dropped_trackers = std::move(planned.dropped);
    for (const auto &rule : planned.rules) plan_track(rule, plan);
  }

  void plan_firewall(Plan &plan) const {
    plan.firewall = firewall_plan(config_, plan);
    const auto &given = config_.global.firewall;
    if (!plan.firewall.empty() && !given.nftables && !given.iptables)
      plan.remarks.emplace_back(messages::firewall_chosen);
  }

  void plan_track(const TrackRule &rule, InstancePlan &plan) {
    if (!is_known(rule)) return plan.dropped_trackers.push_back(rule.name);
    if (rule.kind == TrackKind::script) tracked_.insert(rule.name);
    // default_weight is left out, so that spelling out the default is no change for a reload.
    plan.add_tracker({rule.kind, rule.name, rule.weight, rule.reverse});
  }

  bool is_known(const TrackRule &rule) const {
    const auto has = [&](const auto &plans) {
      return std::ranges::any_of(plans, [&](const auto &plan) { return plan.name == rule.name; });
    };
    switch (rule.kind) {
      case TrackKind::script: return scripts_.contains(rule.name);
      case TrackKind::file: return has(trackers_.files);
      case TrackKind::process: return has(trackers_.processes);
      case TrackKind::bfd: return has(trackers_.sessions);
      case TrackKind::interface: break;
    }
    return true;
  }

  void plan_group(const parser::SyncGroup &group, Plan &plan) {
    GroupPlan planned{.name = group.name, .members = membership_.members(group)};
    auto interval = base::Duration::max();
    for (const auto member : planned.members)
      interval = std::min<base::Duration>(interval, config_.instances[member].advert_int.value());
    planned.notify = notify_plan(group, interval, config_, resolve_);
    if (!planned.members.empty()) plan.groups.push_back(std::move(planned));
  }

  const parser::Config &config_;
  const CommandResolver &resolve_;
  const parser::KeyFiles &key_files_;
  const HostInterfaces &host_;
  RoutePlanner routes_;
  VirtualLinkPlanner links_;
  GroupMembership membership_;
  TrackerPlan trackers_;
  std::map<std::string, ScriptPlan> scripts_;
  std::set<std::string> tracked_;
  std::vector<std::string> remarks_;
};

}  // namespace

InstanceKey InstancePlan::key() const {
  return {.vrid = router.vrid,
          .family = family,
          .interface = base_interface.empty() ? interface : base_interface,
          .unicast_source = unicast() ? source : std::nullopt,
          .unicast = unicast(),
          .virtual_link = !base_interface.empty() && interface != base_interface};
}

void set_fast_failover(Plan &plan, std::optional<base::Duration> grace) {
  plan.fast_failover = grace;
  for (auto &instance : plan.instances) instance.router.fast_failover = grace.has_value();
}

bool InstancePlan::awaits_link() const {
  if (await_link == AwaitLink::off || router.priority == base::owner_priority || base_interface.empty()) return false;
  return await_link == AwaitLink::always || router.nopreempt || router.preempt_delay.count() > 0;
}

void InstancePlan::add_tracker(TrackRule rule) {
  const auto position = std::ranges::upper_bound(trackers, rule.kind, {}, &TrackRule::kind);
  trackers.insert(position, std::move(rule));
}

std::span<const TrackRule> InstancePlan::trackers_of(TrackKind kind) const {
  return {std::ranges::lower_bound(trackers, kind, {}, &TrackRule::kind),
          std::ranges::upper_bound(trackers, kind, {}, &TrackRule::kind)};
}

bool InstancePlan::tracks(TrackKind kind, std::string_view object) const {
  const auto all = trackers_of(kind);
  return std::ranges::contains(all, object, &TrackRule::name);
}

std::size_t InstancePlan::advert_capacity(std::size_t mtu) const {
  const std::size_t header = auth == AuthType::ah ? ah_header_size : 0;
  return max_addresses_for_mtu(mtu, router.version, family, hmac || key_problem ? hmac_trailer_size : header);
}

Resources InstancePlan::resources() const {
  auto all = addresses;
  all.append_range(excluded);
  return {std::move(all), routes, rules};
}

void track_resources(InstancePlan &instance, std::string_view own_link) {
  // As in keepalived, dont_track_primary covers the VIPs on the instance's interface, but not its routes and rules.
  const auto routed = tracked_interfaces(Resources{{}, instance.routes, instance.rules});
  for (auto &name : tracked_interfaces(instance.resources())) {
    const bool is_primary = name == instance.interface || name == own_link || name == instance.base_interface;
    const bool is_exempt = is_primary && !std::ranges::contains(routed, name);
    if (instance.track_primary ? name == instance.interface : is_exempt) continue;
    std::erase_if(instance.trackers,
                  [&](const TrackRule &rule) { return rule.kind == TrackKind::interface && rule.name == name; });
    instance.add_tracker({TrackKind::interface, std::move(name)});
  }
}

Plan make_plan(const parser::Config &config, const CommandResolver &resolve, const netlink::IprouteNames &names,
               const parser::KeyFiles &key_files, const HostInterfaces &host) {
  return Planner{config, resolve, names, key_files, host}.finish();
}

const GarpIntervals *intervals_of(const std::vector<GarpIntervals> &all, const std::string &interface) {
  const auto names = [&](const GarpIntervals &one) { return std::ranges::contains(one.interfaces, interface); };
  auto found = std::ranges::find_if(all, names);
  if (found == all.end()) found = std::ranges::find_if(all, [](const auto &one) { return one.interfaces.empty(); });
  return found == all.end() ? nullptr : &*found;
}

}  // namespace sempervivum::vrrp
