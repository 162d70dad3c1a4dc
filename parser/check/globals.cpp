// Checks for settings of global_defs that are out of range, contradict each other or name an undefined instance.

#include <utility>

#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/model/defaults.hpp"

namespace sempervivum::parser {

namespace {

void check_global_limits(const GlobalDefs &global, Diagnostics &diagnostics) {
  if (global.garp.master_repeat == 0U || global.garp.master_refresh_repeat == 0U)
    diagnostics.add(FindingId::zero_repeat, {},
                    "vrrp_garp_master_repeat and vrrp_garp_master_refresh_repeat must be at least 1");
  if (global.smtp_connect_timeout == base::Duration::zero())
    diagnostics.add(FindingId::limited_value, {}, "smtp_connect_timeout must be at least 1");
  for (const auto *tuning : {&global.vrrp_tuning, &global.checker_tuning, &global.bfd_tuning})
    if (tuning->rt_priority && (*tuning->rt_priority < 1 || *tuning->rt_priority > 99))
      diagnostics.add(FindingId::limited_value, {},
                      base::format("a realtime priority must be within 1..99, not {}", *tuning->rt_priority));
}

/// There is one synchronisation of IPVS. global_defs sets it, or else the first instance that has the keyword.
void check_sync_interfaces(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics) {
  bool is_set = config.global.lvs_sync_daemon.has_value();
  for (const auto &instance : config.instances)
    if (instance.lvs_sync_daemon_interface && std::exchange(is_set, true))
      diagnostics.add(
          FindingId::ignored_setting, locator.of(instance.span, "lvs_sync_daemon_interface"),
          base::format("({}) this is ignored, because another line sets the synchronisation", instance.name),
          "remove the line");
}

}  // namespace

void check_globals(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics) {
  const auto &global = config.global;
  check_global_limits(global, diagnostics);
  if (global.vrrp_mcast_group6 && !is_advert_group(*global.vrrp_mcast_group6))
    diagnostics.add(FindingId::doubtful_value, locator.anywhere("global_defs", "vrrp_mcast_group6"),
                    "the multicast group of IPv6 adverts is not link-local", "use a group that begins with ff02");
  const auto &policy = global.vrrp_rx_bufs_policy;
  if (policy && int{policy->mtu} + int{policy->advert} + int{policy->bytes.has_value()} > 1)
    diagnostics.add(FindingId::ignored_setting, locator.anywhere("global_defs", "vrrp_rx_bufs_policy"),
                    "vrrp_rx_bufs_policy takes only one of MTU, ADVERT and a number of bytes");
  check_sync_interfaces(config, locator, diagnostics);
  const auto &sync = global.lvs_sync_daemon;
  if (sync && !sync->instance.empty() && find_instance(config, sync->instance) == nullptr)
    diagnostics.add(FindingId::ignored_value, locator.anywhere("global_defs", "lvs_sync_daemon"),
                    base::format("lvs_sync_daemon: there is no vrrp_instance `{}`", sync->instance));
}

}  // namespace sempervivum::parser
