/// Keeps the sysctls that VMACs need: those of each VMAC, the ARP settings of its base, and all/rp_filter.
///
/// udev applies sysctl.d to each new interface, and `sysctl --system` applies it to all of them. The kernel reports a
/// change of rp_filter, but of none of the other settings. So a VMAC is checked after each notification about it and at
/// a reload, and a few VMACs are checked in turn by a timer. The timer runs often only for a minute after such an
/// event, because a check would otherwise cost an idle daemon more CPU time than its adverts.
///
/// A setting that another program changes very often is left to that program for the rest of a minute. Such a setting
/// is a problem for `health`, and so is one that cannot be written.
///
/// Thread: the protocol thread only.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/interface_name.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "event/timers.hpp"
#include "netlink/monitor.hpp"
#include "vrrp/kernel/interface_settings.hpp"
#include "vrrp/kernel/link_settings.hpp"
#include "vrrp/kernel/virtual_links.hpp"

namespace sempervivum::vrrp {

class SettingsWatch {
 public:
  SettingsWatch(netlink::Monitor &monitor, event::Timers &timers, const VirtualLinks &links,
                InterfaceSettings &settings, base::Log log);

  /// Replaces the watched links, and checks all of them soon. Without a VMAC the watch never wakes the process.
  void set_wanted(const std::vector<VirtualLinkPlan> &plans);
  /// Changes accept_local of the instance's IPv4 VMACs at once (link_settings.hpp), and keeps the new value.
  void set_resigning(const std::string &instance, bool is_resigning);
  /// Must be called for every change.
  void on_netlink_change(const netlink::Change &change);
  void add_problems(base::Problems &problems) const;

 private:
  /// A sysctl that has had another value lately.
  struct Deviation {
    /// The beginning of the minute in which `restores` are counted.
    base::Instant since{};
    unsigned restores = 0;
    /// Why the sysctl still has another value; empty if it has ours.
    std::string problem{};
  };

  void on_settings_change(base::InterfaceIndex link);
  void check_soon(const base::InterfaceName &name);
  void on_alarm(base::Instant now);
  void choose_next_in_turn();
  void check(const base::InterfaceName &name, base::Instant now);
  bool is_ipv6_switch_deliberate(const VirtualLinkPlan &plan, const netlink::Link &link) const;
  void keep(const LinkSysctl &wanted, base::Instant now);
  void keep_on_host(const std::string &path, base::Instant now);
  bool may_restore(const std::string &path, std::int64_t found, base::Instant now);
  void end_problem(const std::string &path);

  netlink::Monitor &monitor_;
  const VirtualLinks &links_;
  InterfaceSettings &settings_;
  base::Log log_;
  std::set<base::InterfaceName> watched_;
  std::set<base::InterfaceName> due_;
  /// The names of the IPv4 VMACs, by the name of their instance.
  std::multimap<std::string, base::InterfaceName> ipv4_vmacs_;
  /// The instances with such a VMAC that wait for a successor.
  std::set<std::string> resigning_;
  /// The VMAC whose turn was last.
  base::InterfaceName last_in_turn_;
  /// The end of the frequent checks.
  base::Instant alert_until_{};
  std::map<std::string, Deviation> deviations_;
  event::Alarm alarm_;
  netlink::Subscription subscription_;
};

}  // namespace sempervivum::vrrp
