/// Sets the sysctls that the instances need, and restores them afterwards.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
#include "netlink/sysctl.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

inline constexpr const char *rp_filter_of_all = "ipv4/conf/all/rp_filter";

/// Values by path below /proc/sys/net.
using WantedSettings = std::map<std::string, std::int64_t>;

/// Returns the sysctls that the plan needs.
///
/// promote_secondaries is set on the interfaces of `promoting` (shared_networks.hpp), and where an instance has it.
/// The base of an IPv4 VMAC gets arp_ignore and arp_filter, so that it answers only for its own addresses.
/// disable_local_igmp turns off IGMP reports for the groups 224.0.0.x.
WantedSettings wanted_settings(const Plan &plan, const std::set<base::InterfaceName> &promoting = {});
/// Returns the names of the plan's IPv4 VMACs, which need rp_filter off.
std::set<std::string> ipv4_vmacs(const Plan &plan);
/// Returns whether an instance receives its adverts on an IPv4 VMAC. Even a loose rp_filter drops those of a backup.
bool receives_on_ipv4_vmac(const Plan &plan);

/// Sets sysctls, and restores their original values when they are no longer needed or the process ends. A failure is
/// logged once. What a shortage prevents is repeated until it holds.
class InterfaceSettings {
 public:
  /// `memory_file` records the original values in case the process is killed. If it is empty, none are recorded.
  InterfaceSettings(boost::asio::io_context &io, base::Log log, std::string memory_file = {})
      : log_{log}, originals_file_{std::move(memory_file)}, retry_{io, [this] { apply(); }} {}
  InterfaceSettings(const InterfaceSettings &) = delete;
  InterfaceSettings &operator=(const InterfaceSettings &) = delete;
  ~InterfaceSettings();

  /// Replaces the set of wanted sysctls. If there are `vmacs`, it also sets all/rp_filter to 0 and moves its value to
  /// each other interface. The kernel uses the higher of the two values, so this is the only way to turn the filter off
  /// on a VMAC.
  void set_wanted(WantedSettings wanted, std::set<std::string> vmacs, bool receives_on_vmac = false);
  /// Adds promote_secondaries of these interfaces to the wanted sysctls.
  void promote_secondaries(const std::set<base::InterfaceName> &interfaces);
  /// Until unrestrict_arp(), each interface uses only its own addresses in ARP requests and replies. It applies to all
  /// interfaces, because any of them may be on the clients' segment. On failure nothing is changed.
  base::SystemResult<void> restrict_arp();
  /// With `routes_may_remain`, ARP stays restricted until the routes of reset_routes.hpp have been removed.
  void unrestrict_arp(bool routes_may_remain);
  /// Sets the interfaces that carry another daemon's VMACs. The sysctls that those VMACs need are never restored.
  void share(std::set<std::string> interfaces) { shared_ = std::move(interfaces); }
  /// Takes over the sysctls in the file of a killed process; set_wanted() then restores those that it does not have.
  /// Call it before the first set_wanted(). It fails for a shortage, and must then be repeated.
  base::SystemResult<void> load_originals();
  /// Sets the sysctls of an interface that has been created or recreated.
  void renew(const std::string &interface);
  /// Returns the value of all/rp_filter or of an ARP setting of a base interface if it breaks a VMAC, unless the sysctl
  /// is being retried or has been refused.
  std::optional<std::int64_t> unsuitable_value(const std::string &path) const;
  /// Sets such a sysctl. The stop restores the value that the other program has written.
  void set_again(const std::string &path);
  /// Returns the values from before any of our processes changed them, for a handover.
  std::map<std::string, std::int64_t> originals() const;
  /// Takes over the original values of the previous process, and restores them at the end. The sysctls that
  /// the previous process has restored meanwhile are set again.
  void inherit(const std::map<std::string, std::int64_t> &originals);
  /// Returns the interfaces whose promote_secondaries is among `originals`, and is not wanted at present.
  std::set<base::InterfaceName> formerly_promoting(const std::map<std::string, std::int64_t> &originals) const;
  /// Leaves the restoring to another process.
  void forget();
  /// Restores all sysctls, for a stop.
  void release_all();

  /// Returns whether no change is being retried.
  bool idle() const { return !retry_.is_failing(); }
  /// Describes the failure that is being retried; empty if there is none.
  const std::string &failure() const { return failure_; }
  /// Adds each sysctl that could not be set, for as long as it is needed and has another value.
  void add_problems(base::Problems &problems) const;

 private:
  void apply();
  void mark_unset(const std::string &path, std::int64_t value);
  void take_over_originals();
  void release_unwanted();
  base::SystemResult<void> plan_rp_filters();
  void hold_wanted();
  void save_originals();
  [[nodiscard]] bool must_repeat(const base::SystemResult<void> &result);
  bool is_wanted(const std::string &path) const;
  bool is_needed_by_others(const std::string &path) const;

  base::Log log_;
  WantedSettings held_;
  WantedSettings rp_filters_;
  /// The wanted sysctls that are still to be set.
  WantedSettings unset_;
  /// The errno values of the wanted sysctls that the kernel has refused for good, by path.
  std::map<std::string, int> refused_;
  /// The paths that are held for an interface that has been replaced since.
  std::set<std::string> outdated_;
  /// The original values of inherit() that are still to be taken over.
  std::map<std::string, std::int64_t> inherited_;
  bool must_plan_rp_filters_ = false;
  bool receives_on_vmac_ = false;
  bool restricts_arp_ = false;
  bool may_have_reset_routes_ = false;
  /// The file is only removed from now on, so that a full /run cannot hold up the stop.
  bool is_stopping_ = false;
  bool is_loaded_ = false;
  std::set<std::string> vmacs_;
  std::set<std::string> shared_;
  std::string originals_file_;
  std::string saved_text_;
  std::string failure_;
  netlink::SysctlOverrides overrides_;
  base::Retry retry_;
};

}  // namespace sempervivum::vrrp
