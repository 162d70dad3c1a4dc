/// Sets the sysctls that the instances need, and restores them afterwards.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/log.hpp"
#include "netlink/sysctl.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// Values by path below /proc/sys/net.
using WantedSettings = std::map<std::string, std::int64_t>;

/// Returns the sysctls that the plan needs.
///
/// promote_secondaries is set on each interface with an IPv4 address of ours that is not a /32, and where an instance
/// configures it. Other addresses in that network, including the host's own, then survive the removal of the primary.
/// The base of an IPv4 VMAC gets arp_ignore and arp_filter, so that it answers only for its own addresses.
/// disable_local_igmp turns off IGMP reports for the groups 224.0.0.x.
WantedSettings wanted_settings(const Plan &plan);
/// Returns whether the plan has an IPv4 VMAC, which needs rp_filter off.
bool needs_rp_filter_off(const Plan &plan);

/// Sets sysctls, and restores their original values when they are no longer needed or the process ends. A failure is
/// logged once.
class InterfaceSettings {
 public:
  /// `memory_file` records the original values in case the process is killed. If it is empty, none are recorded.
  explicit InterfaceSettings(base::Log log, std::string memory_file = {})
      : log_{log}, memory_file_{std::move(memory_file)} {}
  InterfaceSettings(const InterfaceSettings &) = delete;
  InterfaceSettings &operator=(const InterfaceSettings &) = delete;
  ~InterfaceSettings();

  /// Replaces the set of wanted sysctls.
  void want(WantedSettings wanted);
  /// While `needed`, sets all/rp_filter to 0 and moves its value to each interface. The kernel uses the higher of the
  /// two values, so this is the only way to turn the filter off on a VMAC.
  void move_rp_filter_to_interfaces(bool needed);
  /// Until unrestrict_arp(), each interface uses only its own addresses in ARP requests and replies. It applies to all
  /// interfaces, because any of them may be on the clients' segment. On failure nothing is changed.
  base::SystemResult<void> restrict_arp();
  void unrestrict_arp();
  /// Returns whether the sysctls have the values of restrict_arp(), whichever process has set them.
  static bool is_arp_restricted();
  /// Sets the interfaces that carry another daemon's VMACs. The sysctls that those VMACs need are never restored.
  void share(std::set<std::string> interfaces) { shared_ = std::move(interfaces); }
  /// Reads the file of a killed process, and restores or inherits its original values. Call it once, after want().
  void load_originals();
  /// Writes the original values to the file.
  void save_originals();
  /// Sets the sysctls of an interface that has been created or recreated.
  void renew(const std::string &interface);
  /// Returns the values from before any of our processes changed them, for a handover.
  std::map<std::string, std::int64_t> originals() const { return overrides_.originals(); }
  /// Takes over the original values of the previous process, and restores them at the end.
  void inherit(const std::map<std::string, std::int64_t> &originals);
  /// Leaves the restoring to another process.
  void forget();

 private:
  void hold(const std::string &path, std::int64_t value);
  void release(const std::string &path);
  bool is_needed_by_others(const std::string &path) const;

  base::Log log_;
  WantedSettings held_;
  WantedSettings rp_filters_;
  std::set<std::string> shared_;
  std::string memory_file_;
  std::string remembered_;
  netlink::SysctlOverrides overrides_;
};

}  // namespace sempervivum::vrrp
