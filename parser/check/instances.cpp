// Checks the identity, timing and state of each vrrp_instance, and finds duplicate VRIDs.

#include <algorithm>
#include <bitset>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/model/defaults.hpp"

namespace sempervivum::parser {

namespace {

std::string in_seconds(base::Duration duration) {
  return write_decimal(std::chrono::duration_cast<std::chrono::microseconds>(duration).count(), 6);
}

/// A line in track_interface does not undo dont_track_primary, and an empty block is a finding of its own.
std::string own_interface_advice(const VrrpInstance &instance) {
  const std::string_view what = instance.track_interface.size() == 1 ? "the `track_interface` block" : "it";
  return instance.dont_track_primary
             ? base::format("remove {}, and `dont_track_primary` too if the interface is to be tracked", what)
             : base::format("remove {}: an instance always tracks its own interface", what);
}

/// Whether only strict mode keeps a password out of the adverts.
bool has_suppressed_password(const Config &config, const VrrpInstance &instance) {
  const auto &authentication = instance.authentication;
  return authentication && authentication->type && !authentication->password.empty() && is_strict(config, instance) &&
         deduced_version(config, instance) == VrrpVersion::v2;
}

/// Returns the lowest ID that no instance has.
unsigned unused_router_id(const Config &config) {
  std::bitset<256> used;
  for (const auto &instance : config.instances)
    if (instance.virtual_router_id) used.set(instance.virtual_router_id->value());
  unsigned id = 1;
  while (id + 1 < used.size() && used.test(id)) ++id;
  return id;
}

class InstanceCheck {
 public:
  InstanceCheck(const Config &config, const VrrpInstance &instance, const SettingLocator &locator,
                const HostFacts *host, Diagnostics &diagnostics)
      : config_{config}, instance_{instance}, locator_{locator}, host_{host}, diagnostics_{diagnostics} {}

  /// `unused_id` is suggested if the instance has no VRID.
  void run(unsigned unused_id) {
    identity(unused_id);
    loopback();
    version();
    interval();
    state();
    priority();
    strict();
    unicast();
    garp_repeats();
    addresses();
    peers();
    tracked_interfaces();
  }

 private:
  /// Adds a finding at the value of `keyword`, or at the instance if it lacks that keyword.
  Finding &add(FindingId id, std::string_view keyword, std::string message, std::string help = {}) {
    return diagnostics_.add(id, locator_.of(instance_.span, keyword), base::format("({}) {}", instance_.name, message),
                            std::move(help));
  }

  /// Below priority 255 the trackers with a weight begin to count.
  Cautions cautions_of_lower_priority() const {
    const bool tracks = !instance_.track_script.empty() || !instance_.track_process.empty() ||
                        !instance_.track_file.empty() || !instance_.track_bfd.empty() ||
                        !instance_.track_interface.empty();
    return {.checks = is_owner(instance_) && tracks};
  }

  void identity(unsigned unused_id) {
    if (!instance_.virtual_router_id)
      missing(
          FindingId::no_virtual_router_id, "virtual_router_id", "the virtual router ID is not set",
          base::format("add a line such as `virtual_router_id {}`, with the same ID (1..255) on all nodes", unused_id));
    if (!instance_.interface && !instance_.unicast_src_ip)
      missing(FindingId::no_interface, "interface", "no interface is named", "add a line such as `interface eth0`");
  }

  void loopback() {
    if (instance_.interface == "lo")
      add(FindingId::loopback_interface, "interface", "VRRP does not work on the loopback interface",
          "name the interface that leads to the other nodes");
  }

  Finding &missing(FindingId id, std::string_view keyword, std::string message, std::string help) {
    const bool implied = is_already_reported(config_, instance_, keyword, diagnostics_);
    auto &finding =
        diagnostics_.add(id, instance_.span, base::format("({}) {}", instance_.name, message), std::move(help));
    finding.implied = implied;
    return finding;
  }

  void version() {
    const bool ipv6 = deduced_family(instance_) == base::Family::ipv6;
    if (!ipv6 || instance_.version != VrrpVersion::v2) return;
    if (is_strict(config_, instance_))
      add(FindingId::version_conflict, "version", "in strict mode IPv6 needs VRRP version 3, which is used");
    else
      add(FindingId::old_version, "version", "VRRP version 2 is not defined for IPv6; only keepalived understands it",
          "use `version 3`");
  }

  void interval() {
    if (!instance_.advert_int) return;
    const auto wanted = *instance_.advert_int;
    const auto version = deduced_version(config_, instance_);
    const auto used = rounded_interval(wanted, version);
    if (used == wanted) return;
    const bool limited = version == VrrpVersion::v3 && wanted > used;
    add(limited ? FindingId::advert_interval_range : FindingId::advert_interval_rounded, "advert_int",
        base::format("advert_int {} becomes {} in VRRP version {}", in_seconds(wanted), in_seconds(used),
                     std::to_underlying(version)),
        version == VrrpVersion::v2
            ? base::format("write `advert_int {}`; only `version 3`, on all nodes, has fractions of a second",
                           in_seconds(used))
            : base::format("write `advert_int {}`: version 3 has hundredths of a second up to 40.95",
                           in_seconds(used)));
  }

  void state() {
    const bool master = instance_.state == InitialState::master;
    const bool owner = is_owner(instance_);
    const bool delayed = instance_.preempt_delay > base::Duration::zero();
    if (instance_.nopreempt && (master || owner))
      add(FindingId::preempt_with_master, "nopreempt", "nopreempt has no effect with `state MASTER` or priority 255",
          "use `state BACKUP` and a priority below 255 on all nodes")
          .cautions = cautions_of_lower_priority();
    if (delayed && (master || (owner && !instance_.state)))
      add(FindingId::preempt_delay_ignored, "preempt_delay", "preempt_delay has no effect in initial state MASTER",
          instance_.nopreempt ? "remove it: with nopreempt it has no effect in `state BACKUP` either"
          : owner             ? "use `state BACKUP` and a priority below 255 on all nodes"
                              : "use `state BACKUP` on all nodes")
          .cautions = cautions_of_lower_priority();
    else if (delayed && instance_.nopreempt)
      add(FindingId::preempt_delay_ignored, "preempt_delay", "preempt_delay has no effect with nopreempt",
          "remove one of the two");
    if (master && !owner && instance_.authentication && instance_.authentication->type == AuthType::ah)
      add(FindingId::ah_with_master, "authentication/auth_type",
          "auth_type AH cannot be used with `state MASTER`; BACKUP is used", "use `state BACKUP`");
  }

  void priority() {
    if (instance_.state == InitialState::master && !instance_.priority)
      missing(FindingId::owner_priority, "priority",
              "`state MASTER` without a priority means priority 255, the address owner's",
              "set a priority from 1 to 254")
          .cautions = cautions_of_lower_priority();
    else if (instance_.priority == base::owner_priority && host_ != nullptr && !owns_addresses())
      add(FindingId::owner_priority, "priority",
          "priority 255 is for the router that owns the virtual addresses itself",
          "set a priority from 1 to 254 unless the addresses are configured on this host anyway")
          .cautions = cautions_of_lower_priority();
  }

  bool is_own(const base::IpAddress &address) const {
    return instance_.unicast_src_ip == address || (host_ != nullptr && host_->has_address(address));
  }

  bool owns_addresses() const {
    return !instance_.virtual_ipaddress.empty() &&
           std::ranges::all_of(instance_.virtual_ipaddress, [this](const VirtualAddress &virtual_address) {
             return host_->has_address(virtual_address.prefix.address);
           });
  }

  void strict() {
    if (!is_strict(config_, instance_)) return;
    const bool owner = is_owner(instance_);
    const bool master = instance_.state == InitialState::master;
    const auto &global = config_.global;
    const auto adverts = instance_.down_timer_adverts.value_or(global.vrrp_down_timer_adverts.value_or(3));
    const bool repeats = instance_.garp_lower_prio_repeat.value_or(0) != 0 ||
                         instance_.garp_lower_prio_delay.value_or(base::Duration::zero()) != base::Duration::zero();
    const auto refuse = [this](bool given, std::string_view keyword, std::string_view what) {
      if (given) add(FindingId::strict_mode, keyword, base::format("in strict mode {}", what));
    };
    refuse(instance_.state && instance_.priority && owner != master, "state",
           owner ? "priority 255 requires `state MASTER`, so the instance starts as master"
                 : "`state MASTER` requires priority 255, so the instance starts as backup");
    refuse(instance_.authentication && instance_.authentication->type, "authentication",
           "there is no authentication; it is ignored");
    refuse(instance_.preempt_delay > base::Duration::zero(), "preempt_delay",
           "there is no preempt_delay; it is ignored");
    refuse(repeats, "garp_lower_prio_repeat",
           "garp_lower_prio_delay and garp_lower_prio_repeat must be 0, so 0 is used");
    refuse(adverts != 3, "down_timer_adverts", "down_timer_adverts must be 3, so 3 is used");
    refuse(instance_.lower_prio_no_advert == false, "lower_prio_no_advert",
           "adverts of lower priority are never answered");
    refuse(instance_.higher_prio_send_advert == true, "higher_prio_send_advert",
           "adverts of higher priority are never answered");
    refuse(instance_.use_vmac && instance_.vmac_xmit_base, "vmac_xmit_base", "adverts come from the virtual MAC");
    refuse(instance_.use_vmac && instance_.use_vmac->address, "use_vmac",
           "the VMAC must have the standard MAC address");
    const auto *first = instance_.virtual_ipaddress.empty() ? nullptr : &instance_.virtual_ipaddress.front();
    if (first != nullptr && first->prefix.address.family() == base::Family::ipv6 &&
        !first->prefix.address.is_link_local())
      diagnostics_.add(FindingId::strict_mode, first->span,
                       "in strict mode the first IPv6 virtual address must be link-local");
    if (instance_.accept && deduced_version(config_, instance_) != VrrpVersion::v3 && !owner)
      add(FindingId::strict_mode, "accept", "in strict mode `accept` has no effect in VRRP version 2");
    if (has_strictly_blocked_vips(config_, instance_)) unreachable(instance_.virtual_ipaddress.front());
  }

  /// With the global vrrp_strict this is shown once, however many instances there are.
  void unreachable(const VirtualAddress &first) {
    const bool reported = config_.global.vrrp_strict && diagnostics_.seen(FindingId::strict_unreachable);
    const bool has_password = !reported && strict_mode_hides_password();
    const bool may_accept = deduced_version(config_, instance_) == VrrpVersion::v3;
    auto &finding = diagnostics_.add(
        FindingId::strict_unreachable, first.span,
        base::format("({}) {} will not answer: strict mode drops packets to virtual addresses", instance_.name,
                     first.prefix.address.to_string()),
        base::format("remove {}{}{}", strict_keywords(), has_password ? ", which turns the password on" : "",
                     may_accept ? "; or add `accept`" : ""));
    finding.cautions = Cautions{.adverts = has_password};
    finding.implied = finding.implied || reported;
  }

  /// The removal of vrrp_strict concerns all instances.
  bool strict_mode_hides_password() const {
    const auto hides = [this](const VrrpInstance &one) { return has_suppressed_password(config_, one); };
    return config_.global.vrrp_strict ? std::ranges::any_of(config_.instances, hides) : hides(instance_);
  }

  std::string_view strict_keywords() const {
    if (!instance_.strict_mode) return "vrrp_strict";
    return config_.global.vrrp_strict ? "strict_mode and vrrp_strict" : "strict_mode";
  }

  /// The daemon adds a static address itself.
  bool is_foreign(const base::IpAddress &source) const {
    const auto is_source = [&](const StaticAddress &address) { return address.prefix.address == source; };
    return host_ != nullptr && std::ranges::none_of(config_.static_addresses, is_source) && !host_->is_local(source) &&
           !host_->allows_nonlocal_bind(source.family());
  }

  void unicast() {
    const bool settings = instance_.unicast_src_ip || instance_.unicast_ttl || instance_.check_unicast_src ||
                          instance_.old_unicast_checksum != OldUnicastChecksum::automatic;
    const bool may_lack_peers = instance_.unicast_fault_no_peer && !instance_.unicast_ttl;
    if (settings && instance_.unicast_peer.empty() && !may_lack_peers)
      missing(FindingId::unicast_without_peers, "unicast_peer",
              "unicast settings without unicast peers: multicast is used",
              "add a `unicast_peer` block, or remove these settings to keep multicast");
    if (!instance_.unicast_peer.empty() && instance_.unicast_src_ip && is_foreign(*instance_.unicast_src_ip))
      add(FindingId::foreign_source, "unicast_src_ip",
          base::format("{} is not an address of this host; an instance that starts without it is in FAULT state",
                       instance_.unicast_src_ip->to_string()),
          "name an address of this node, not of its peer");
    if (!instance_.unicast_peer.empty() && instance_.mcast_dst_ip)
      add(FindingId::ignored_setting, "mcast_dst_ip", "mcast_dst_ip has no effect with unicast peers");
  }

  void peers() {
    const bool has_empty_list = instance_.unicast_peer.empty() && !instance_.unicast_fault_no_peer &&
                                locator_.of(instance_.span, "unicast_peer").line != instance_.span.line;
    if (has_empty_list)
      diagnostics_
          .add(FindingId::empty_list, locator_.of(instance_.span, "unicast_peer"),
               "`unicast_peer` has nothing in it, so adverts are sent by multicast")
          .implied = is_already_reported(config_, instance_, "unicast_peer", diagnostics_);
    const bool has_other_peer =
        !std::ranges::all_of(instance_.unicast_peer, [this](const auto &peer) { return is_own(peer.address); });
    for (const auto &peer : instance_.unicast_peer) {
      if (is_own(peer.address))
        diagnostics_
            .add(FindingId::own_address_as_peer, peer.span,
                 base::format("{} is this node's own address", peer.address.to_string()),
                 "list only the other nodes' addresses")
            .lower_to_note_if(has_other_peer);
      if (peer.min_ttl.value_or(0) > peer.max_ttl.value_or(255))
        diagnostics_.add(FindingId::doubtful_value, peer.span,
                         "min_ttl is above max_ttl, so all adverts of this peer are dropped");
    }
  }

  void garp_repeats() {
    if (instance_.garp_master_repeat == 0U || instance_.garp_master_refresh_repeat == 0U)
      add(FindingId::zero_repeat,
          instance_.garp_master_repeat == 0U ? "garp_master_repeat" : "garp_master_refresh_repeat",
          "garp_master_repeat and garp_master_refresh_repeat must be at least 1", "write 1");
  }

  void addresses() {
    const auto family = deduced_family(instance_);
    const auto fits = [&](const std::optional<base::IpAddress> &address, std::string_view keyword) {
      const bool other = address && address->family() != family;
      if (other)
        add(FindingId::address_family, keyword,
            base::format("{} has a different address family from the virtual addresses and is ignored", keyword));
      return address && !other;
    };
    fits(instance_.unicast_src_ip, "unicast_src_ip");
    fits(instance_.mcast_src_ip, "mcast_src_ip");
    if (fits(instance_.mcast_dst_ip, "mcast_dst_ip") && !is_advert_group(*instance_.mcast_dst_ip))
      add(instance_.mcast_dst_ip->is_multicast() ? FindingId::ignored_setting : FindingId::bad_value, "mcast_dst_ip",
          base::format("mcast_dst_ip is not a {}multicast address and is ignored",
                       family == base::Family::ipv6 ? "link-local " : ""))
          .cautions = advert_caution;
    if (instance_.native_ipv6 && family == base::Family::ipv4)
      add(FindingId::address_family, "native_ipv6", "native_ipv6 cannot be used with IPv4 addresses");
  }

  void tracked_interfaces() {
    for (const auto &track : instance_.track_interface)
      if (track.name == instance_.interface)
        diagnostics_
            .add(FindingId::own_interface_tracked, track.span,
                 base::format("({}) {} is the instance's own interface{}", instance_.name, track.name,
                              instance_.dont_track_primary ? ", so this line is ignored" : " and tracked anyway"),
                 own_interface_advice(instance_))
            .lower_to_note_if(!instance_.dont_track_primary && track.weight.value_or(Weight{}) == Weight{});
  }

  const Config &config_;
  const VrrpInstance &instance_;
  const SettingLocator &locator_;
  const HostFacts *host_;
  Diagnostics &diagnostics_;
};

/// Identifies the adverts that an instance receives: by each peer for unicast, and by the group for multicast.
using WireKey = std::tuple<std::string_view, base::Vrid, base::Family, bool, std::optional<base::IpAddress>>;

class VridCheck {
 public:
  VridCheck(const GlobalDefs &global, Diagnostics &diagnostics) : global_{global}, diagnostics_{diagnostics} {}

  void run(const VrrpInstance &instance) {
    const bool unicast = !instance.unicast_peer.empty();
    const VrrpInstance *other = nullptr;
    const auto check_source = [&](const std::optional<base::IpAddress> &source) {
      const WireKey key{*instance.interface, *instance.virtual_router_id, deduced_family(instance), unicast, source};
      auto &earlier = users_[key];
      // Report the earliest conflicting instance, whichever peer it shares. An instance may list a peer twice.
      const auto rival = std::ranges::find_if(earlier, [&](const VrrpInstance *one) {
        return one != &instance && !(unicast && have_different_sources(*one, instance));
      });
      if (rival == earlier.end())
        earlier.push_back(&instance);
      else if (!other || *rival < other)
        other = *rival;
    };
    if (!unicast) check_source(instance.mcast_dst_ip.value_or(global_group(global_, deduced_family(instance))));
    for (const auto &peer : instance.unicast_peer) check_source(peer.address);
    if (other) report_duplicate(instance, *other);
  }

 private:
  static bool have_different_sources(const VrrpInstance &one, const VrrpInstance &other) {
    return one.unicast_src_ip && other.unicast_src_ip && one.unicast_src_ip != other.unicast_src_ip;
  }

  void report_duplicate(const VrrpInstance &instance, const VrrpInstance &other) {
    auto &finding =
        diagnostics_.add(FindingId::duplicate_vrid, instance.span,
                         base::format("({}) virtual_router_id {} is already used on {} by {}", instance.name,
                                      instance.virtual_router_id->value(), *instance.interface, other.name),
                         "each virtual router on a network needs an ID of its own");
    finding.related.push_back({other.span, "the other one is here"});
  }

  const GlobalDefs &global_;
  Diagnostics &diagnostics_;
  std::map<WireKey, std::vector<const VrrpInstance *>> users_;
};

}  // namespace

bool is_already_reported(const Config &config, const VrrpInstance &instance, std::string_view keyword,
                         const Diagnostics &diagnostics) {
  const bool last = &instance == &config.instances.back();
  const auto *next = last ? nullptr : &instance + 1;
  return diagnostics.explained(keyword, instance.span.line, next ? next->span.line : UINT32_MAX);
}

bool has_strictly_blocked_vips(const Config &config, const VrrpInstance &instance) {
  const bool accepts = instance.accept && deduced_version(config, instance) == VrrpVersion::v3;
  return is_strict(config, instance) && !accepts && !is_owner(instance) && !instance.no_accept &&
         !instance.virtual_ipaddress.empty();
}

void check_instances(const Config &config, const SettingLocator &locator, const HostFacts *host,
                     Diagnostics &diagnostics) {
  const auto unused_id = unused_router_id(config);
  for (const auto &instance : config.instances)
    InstanceCheck{config, instance, locator, host, diagnostics}.run(unused_id);
}

void check_vrids(const Config &config, Diagnostics &diagnostics) {
  VridCheck check{config.global, diagnostics};
  for (const auto &instance : config.instances)
    if (instance.virtual_router_id && instance.interface) check.run(instance);
}

}  // namespace sempervivum::parser
