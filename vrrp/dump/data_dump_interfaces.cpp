// Writes the host's interfaces and their GARP intervals for keepalived.data.
#include <net/if_arp.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/wall_time.hpp"
#include "netlink/sysctl.hpp"
#include "parser/model/defaults.hpp"
#include "vrrp/dump/data_dump_objects.hpp"
#include "vrrp/dump/dump_text.hpp"
#include "vrrp/dump/shown_instance.hpp"

namespace sempervivum::vrrp {
namespace {

using netlink::LinkFlag;

/// The weight by which keepalived marks the interface of an instance with dont_track_primary.
constexpr int untracked_weight = 255;

/// Returns the interface below a macvlan or ipvlan, or else the interface itself.
std::string physical_interface(const DumpView &view, std::string_view interface) {
  const auto *lower = lower_link(view, interface);
  return lower != nullptr ? lower->name : std::string{interface};
}

/// A garp_group, which has a number, or one interface with the global intervals.
struct GarpDelay {
  int group = 0;
  GarpIntervals pace;
};

std::vector<GarpDelay> garp_delays(const DumpView &view) {
  std::vector<GarpDelay> delays;
  std::set<std::string> known;
  for (const auto &pace : view.plan.paces) {
    known.insert_range(pace.interfaces);
    if (!pace.interfaces.empty()) {
      delays.push_back({static_cast<int>(delays.size()) + 1, pace});
      continue;
    }
    const auto add = [&](std::string_view interface) {
      const auto name = physical_interface(view, interface);
      if (!name.empty() && known.insert(name).second) delays.push_back({0, {pace.ipv4, pace.ipv6, {name}}});
    };
    for (const auto &instance : view.instances) {
      add(instance->plan().interface.view());
      for (const auto &planned : instance->plan().resources().addresses) add(planned.interface.view());
    }
  }
  return delays;
}

bool is_paced(const GarpDelay &delay, const std::string &interface) {
  return std::ranges::contains(delay.pace.interfaces, interface);
}

std::string running_text(const netlink::Link &link) {
  return base::format("{}UP, {}RUNNING", link.has(LinkFlag::up) ? "" : "not ",
                      link.has(LinkFlag::running) ? "" : "not ");
}

std::string link_state(const netlink::Link &link, const netlink::Link *lower) {
  auto words = running_text(link);
  if (!link.has(LinkFlag::broadcast)) words += ", no broadcast";
  if (link.has(LinkFlag::loopback)) words += ", loopback";
  if (link.has(LinkFlag::point_to_point)) words += ", point to point";
  if (link.has(LinkFlag::no_arp)) words += ", no arp";
  if (!link.has(LinkFlag::multicast)) words += ", no multicast";
  if (lower != nullptr && !lower->has(LinkFlag::up)) words += ", master down";
  return words;
}

std::string hardware_text(std::uint16_t type) {
  switch (type) {
    case ARPHRD_LOOPBACK: return "LOOPBACK";
    case ARPHRD_ETHER: return "ETHERNET";
    case ARPHRD_INFINIBAND: return "INFINIBAND";
    default: return base::format("UNKNOWN ({})", type);
  }
}

std::string_view macvlan_mode_name(std::uint32_t mode) {
  switch (mode) {
    case MACVLAN_MODE_PRIVATE: return "private";
    case MACVLAN_MODE_VEPA: return "vepa";
    case MACVLAN_MODE_BRIDGE: return "bridge";
    case MACVLAN_MODE_PASSTHRU: return "passthru";
    case MACVLAN_MODE_SOURCE: return "source";
    default: return "unknown";
  }
}

std::string_view ipvlan_mode_name(std::uint32_t mode) {
  if (mode == IPVLAN_MODE_L2) return "L2";
  return mode == IPVLAN_MODE_L3 ? "L3" : "L3S";
}

/// How the instances use an interface.
struct InterfaceUse {
  struct User {
    std::string instance;
    int weight = 0;
    bool reverse = false;
  };

  /// The instances that track the interface.
  std::vector<User> users;
  const VirtualLinkPlan *ours = nullptr;
  /// The interface is the base of one of our virtual links.
  bool is_base = false;
  unsigned ipv4_vmacs = 0;
  unsigned promoters = 0;
  /// The time of the last IPv6 announcement on the interface, in seconds since 1970; 0 means never.
  double announced = 0;
};

class InterfacePages {
 public:
  InterfacePages(DumpPage &page, const DumpView &view)
      : page_{page}, view_{view}, delays_{garp_delays(view)}, originals_{view.sysctls.originals()} {
    for (const auto &link : view.plan.links) {
      uses_[link.name].ours = &link;
      uses_[link.base].is_base = true;
      if (link.family == base::Family::ipv4 && std::holds_alternative<netlink::Macvlan>(link.kind))
        ++uses_[link.base].ipv4_vmacs;
    }
    for (const auto &instance : view.instances) add_instance(*instance);
    for (const auto &instance : view.instances)
      for (const auto &track : instance->plan().trackers_of(TrackKind::interface)) add_user(*instance, track);
    for (const auto &plan : view.plan.static_resources)
      for (const auto &planned : plan.resources.addresses) virtual_addresses_.insert(planned.address.address);
  }

  void write(const netlink::Link &link) {
    const auto &use = uses_[link.name];
    const auto *lower = lower_link(view_, link.name);
    page_.line(" Name = {}", link.name);
    page_.line("   index = {}", link.index.value());
    write_addresses(link, base::Family::ipv4, "IPv4");
    write_addresses(link, base::Family::ipv6, "IPv6");
    if (link.hardware_type != ARPHRD_LOOPBACK && !link.address.to_string().empty()) {
      page_.line("   MAC = {}", link.address.to_string());
      page_.line("   MAC broadcast = {}", link.broadcast.to_string());
    }
    page_.line("   State = {}", link_state(link, lower));
    write_debouncing(link, lower);
    if (lower != nullptr) write_virtual_kind(link, *lower, use);
    if (use.ours != nullptr)
      page_.line("   I/f created by keepalived");
    else if (view_.config.global.dynamic_interfaces == parser::DynamicInterfaces::allow_if_changes &&
             !link.kind.empty())
      page_.line("   Interface type/base can be changed");
    page_.line("   MTU = {}", link.mtu);
    page_.line("   HW Type = {}", hardware_text(link.hardware_type));
    page_.line("   NIC netlink status update");
    write_vrf(link);
    write_pace(link);
    write_sysctls(link, use);
    if (!use.users.empty()) page_.line("   Tracking VRRP instances :");
    for (const auto &[name, weight, reverse] : use.users)
      page_.line("     {}, weight {}{}", name, weight, reverse ? " reverse" : "");
  }

 private:
  void add_user(const Instance &instance, const TrackRule &track) {
    if (!listed_.emplace(&instance, track.name).second) return;
    uses_[track.name].users.push_back({instance.plan().name, track.weight, track.reverse});
  }

  /// keepalived ignores the weighted interfaces of an address owner, but lists the owner with them.
  void add_ignored_tracks(const Instance &instance) {
    const auto &settings = settings_of(view_, instance);
    if (!parser::is_owner(settings)) return;
    for (const auto &line : settings.track_interface)
      if (line.weight && line.weight->value != 0)
        add_user(instance, {TrackKind::interface, line.name, line.weight->value, line.weight->reverse});
  }

  /// Interfaces that only the sync group tracks are added later, because keepalived lists them last.
  void add_instance(const Instance &instance) {
    const auto &plan = instance.plan();
    const auto *group = group_settings(view_, instance.group());
    for (const auto &name : {plan.base_interface.text(), shown_interface(view_, instance)}) {
      const bool is_tracked = plan.track_primary || plan.tracks(TrackKind::interface, name);
      add_user(instance, {TrackKind::interface, name, is_tracked ? 0 : untracked_weight, false});
    }
    for (const auto &track : plan.trackers_of(TrackKind::interface))
      if (group == nullptr || own_tracks({&track, 1}, group->track_interface).empty()) add_user(instance, track);
    add_ignored_tracks(instance);
    if (plan.promote_secondaries && own_link(view_, instance) == nullptr) ++uses_[plan.interface.text()].promoters;
    for (const auto &planned : plan.resources().addresses) {
      virtual_addresses_.insert(planned.address.address);
      if (planned.address.address.family() == base::Family::ipv6 && instance.history().mastered_by())
        uses_[physical_interface(view_, planned.interface.view())].announced = instance.last_transition();
    }
  }

  /// Writes the host's own addresses. For IPv6 these are only the link-local ones, which adverts may come from.
  void write_addresses(const netlink::Link &link, base::Family family, std::string_view title) {
    const auto is_own = [&](const netlink::Address &one) {
      return one.address.family() == family && (family == base::Family::ipv4 || one.address.is_link_local()) &&
             !virtual_addresses_.contains(one.address);
    };
    const auto *first = view_.link_cache.first_address(link.index, is_own);
    page_.line("   {} address = {}", title, first == nullptr ? "(none)" : first->address.to_string());
    bool titled = false;
    view_.link_cache.for_each_address(link.index, [&](const netlink::Address &one) {
      if (&one == first || !is_own(one)) return;
      if (!std::exchange(titled, true)) page_.line("   Additional {} addresses :", title);
      page_.line("     {}", one.address.to_string());
    });
  }

  void write_debouncing(const netlink::Link &link, const netlink::Link *lower) {
    const auto &delays = view_.plan.trackers.delays;
    auto given = std::ranges::find(delays, link.name, &LinkDelay::interface);
    if (given == delays.end() && lower != nullptr)
      given = std::ranges::find(delays, lower->name, &LinkDelay::interface);
    const auto delay = given == delays.end() ? LinkDelay{} : *given;
    page_.line("   Seen up = {}", link.is_up() ? 1 : 0);
    page_.line("   Delayed state change running = {}", true_false(view_.trackers.is_up(link) != link.is_up()));
    page_.line("   Up debounce timer = {}us", delay.up / std::chrono::microseconds{1});
    page_.line("   Down debounce timer = {}us", delay.down / std::chrono::microseconds{1});
  }

  void write_virtual_kind(const netlink::Link &link, const netlink::Link &lower, const InterfaceUse &use) {
    const auto *ipvlan = use.ours == nullptr ? nullptr : std::get_if<netlink::Ipvlan>(&use.ours->kind);
    const auto kind = link.kind == netlink::Macvlan::name
                          ? base::format("VMAC type {}", macvlan_mode_name(link.detail))
                          : base::format("IPVLAN type {} {}", ipvlan_mode_name(link.detail),
                                         dump_text(ipvlan == nullptr ? netlink::Ipvlan{} : *ipvlan));
    page_.line("   {}, underlying interface = {}, state = {}", kind, lower.name, running_text(lower));
  }

  void write_vrf(const netlink::Link &link) {
    const auto *master = view_.link_cache.link(link.master);
    if (link.kind == "vrf") return page_.line("   VRF master table {}", link.detail);
    if (master != nullptr && master->kind == "vrf") page_.line("   VRF slave of {}", master->name);
  }

  void write_pace(const netlink::Link &link) {
    const auto delay = std::ranges::find_if(delays_, [&](const GarpDelay &one) { return is_paced(one, link.name); });
    if (delay == delays_.end()) return;
    constexpr std::chrono::milliseconds unit{1};
    if (delay->pace.ipv4.count() > 0) page_.line("   Gratuitous ARP interval {}ms", delay->pace.ipv4 / unit);
    if (delay->pace.ipv6.count() > 0) page_.line("   Gratuitous NA interval {}ms", delay->pace.ipv6 / unit);
    if (delay->group != 0) page_.line("   Gratuitous ARP aggregation group {}", delay->group);
  }

  /// Returns the current value of an IPv4 sysctl.
  std::int64_t present(std::string_view interface, std::string_view setting) {
    const auto path = netlink::interface_setting(base::Family::ipv4, interface, setting);
    const auto [known, is_new] = read_.try_emplace(path, 0);
    if (is_new) known->second = netlink::read_sysctl(path).value_or(0);
    return known->second;
  }

  /// Returns the value of an IPv4 sysctl before we changed it.
  std::int64_t original(std::string_view interface, std::string_view setting) {
    const auto known = originals_.find(netlink::interface_setting(base::Family::ipv4, interface, setting));
    return known != originals_.end() ? known->second : present(interface, setting);
  }

  /// keepalived takes its "original" values from the last netlink message for the link, so they include its changes.
  void write_sysctls(const netlink::Link &link, const InterfaceUse &use) {
    // Our virtual links of one family have the same settings, so only one of them is read.
    const auto &name =
        use.ours == nullptr ? link.name : samples_.try_emplace(use.ours->family, link.name).first->second;
    const bool was_ready = original(name, "arp_ignore") == 1 && original(name, "arp_filter") == 1;
    const auto promoted = original(name, "promote_secondaries");
    page_.line("   Reset ARP config counter {}", was_ready ? 0 : use.ipv4_vmacs);
    // keepalived 2.2.7 leaves the default on an IPv6 VMAC.
    const bool is_ours_for_ipv6 = use.ours != nullptr && use.ours->family == base::Family::ipv6;
    page_.line("   Original arp_ignore {}", present(is_ours_for_ipv6 ? "default" : name, "arp_ignore"));
    page_.line("   Original arp_filter {}", present(name, "arp_filter"));
    const auto promoters = promoted != 0 ? 0 : use.promoters;
    const bool has_changed = promoters > 0 && page_.shows_state();
    if (use.ours != nullptr || use.is_base || has_changed) page_.line("   rp_filter {}", original(name, "rp_filter"));
    page_.line("   Original promote_secondaries {}", has_changed ? 1 : promoted);
    page_.line("   Reset promote_secondaries counter {}", promoters);
    if (use.announced <= 0 || !page_.shows_state()) return;
    const auto forwards = netlink::read_sysctl(netlink::interface_setting(base::Family::ipv6, link.name, "forwarding"));
    page_.line("   {}IPv6 forwarding. Last checked {}", forwards.value_or(0) != 0 ? "" : "Not ",
               stamp_text(use.announced, StampForm::fraction_after_year));
  }

  DumpPage &page_;
  const DumpView &view_;
  std::vector<GarpDelay> delays_;
  /// Sysctl values by path: the originals of those that we changed, and those read for this dump.
  std::map<std::string, std::int64_t> originals_;
  std::map<std::string, std::int64_t> read_;
  std::map<base::Family, std::string> samples_;
  std::map<std::string, InterfaceUse> uses_;
  std::set<std::pair<const Instance *, std::string>> listed_;
  std::set<base::IpAddress> virtual_addresses_;
};

}  // namespace

void write_garp_delays(DumpPage &page, const DumpView &view) {
  const auto delays = garp_delays(view);
  if (!delays.empty()) page.section("Gratuitous ARP delays");
  const auto write = [&](std::string_view kind, base::Duration interval) {
    if (interval.count() == 0) return;
    page.line(" {} interval = {:g}", kind, base::in_seconds(interval));
    // The pacer's next slot is at most one interval away.
    page.line(" {} next time {}", kind,
              stamp_text(base::wall_time(base::Clock::now() + interval), StampForm::without_year));
  };
  for (const auto &delay : delays) {
    page.section(base::format("GARP delay group {}", delay.group));
    write("GARP", delay.pace.ipv4);
    write("GNA", delay.pace.ipv6);
    page.line(" Interfaces");
    view.link_cache.for_each_link([&](const netlink::Link &link) {
      if (is_paced(delay, link.name)) page.line("  {}", link.name);
    });
  }
}

void write_interfaces(DumpPage &page, const DumpView &view) {
  page.section("Interfaces");
  InterfacePages pages{page, view};
  view.link_cache.for_each_link([&](const netlink::Link &link) { pages.write(link); });
}

}  // namespace sempervivum::vrrp
