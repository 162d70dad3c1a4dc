/// The data and the MIB tables that the VRRP process serves over SNMP.
///
/// OIDs, types and meanings follow KEEPALIVED-MIB as keepalived 2.2.7 serves it, VRRP-MIB (RFC 2787) and VRRPV3-MIB
/// (RFC 6527). Pure.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "daemon/snmp/process_snmp_data.hpp"
#include "daemon/snmp/snmp_value.hpp"
#include "vrrp/dump/status.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::daemon {

/// The data that is constant until the next reload.
struct VrrpSnmpData : ProcessSnmpData {
  vrrp::Plan plan;
};

/// For each backup and master, by name, when it left INIT or FAULT.
using UpTimes = std::map<std::string, base::Instant>;

struct VrrpView {
  std::shared_ptr<const VrrpSnmpData> snmp_data;
  vrrp::Status status;
  /// When the status was taken, and when the process began to run instances.
  base::Instant now{};
  base::Instant since{};
  UpTimes up_since{};
};

using VrrpTable = SnmpTable<VrrpView>;

/// The `vrrp` subtree of KEEPALIVED-MIB.
std::vector<VrrpTable> vrrp_tables();
/// VRRP-MIB.
std::vector<VrrpTable> rfc2787_tables();
/// VRRPV3-MIB.
std::vector<VrrpTable> rfc6527_tables();

// The parts of vrrp_tables().
std::vector<VrrpTable> vrrp_instance_tables();
std::vector<VrrpTable> vrrp_tracking_tables();
std::vector<VrrpTable> vrrp_route_tables();

namespace snmp_roots {
inline constexpr std::string_view vrrp = "1.3.6.1.4.1.9586.100.5.2";
inline constexpr std::string_view rfc2787 = "1.3.6.1.2.1.68";
inline constexpr std::string_view rfc6527 = "1.3.6.1.2.1.207";
}  // namespace snmp_roots

/// The plan, configuration and status of an instance.
struct InstanceRow {
  const vrrp::InstancePlan &plan;
  const parser::VrrpInstance &given;
  const vrrp::InstanceStatus &status;
  const VrrpView &view;

  bool is_master() const { return status.is_master(); }
  /// The MIBs show an unknown address as all zeros.
  base::IpAddress source() const { return status.source.value_or(base::IpAddress::any(plan.family)); }
  base::IpAddress master() const { return status.master ? status.master->address : base::IpAddress::any(plan.family); }
  const vrrp::LinkStatus *link(const std::string &name) const;
};

/// Calls visit(row, index) for every instance. The index starts at 1.
template <class Visit>
void for_each_instance(const VrrpView &view, Visit visit) {
  static const parser::VrrpInstance none;
  const auto &plan = view.snmp_data->plan;
  for (std::uint32_t at = 0; at < plan.instances.size() && at < view.status.instances.size(); ++at) {
    const auto *given = parser::find_instance(view.snmp_data->config, plan.instances[at].name);
    visit(InstanceRow{plan.instances[at], given != nullptr ? *given : none, view.status.instances[at], view}, at + 1);
  }
}

/// Vrrpv3 new master reasons: notMaster(0), priority(1), preempted(2), masterNoResponse(3).
std::int64_t master_reason(const std::optional<vrrp::Why> &why);

/// VrrpState: init(0), backup(1), master(2), fault(3).
std::int64_t state_number(vrrp::State state);
/// Converts a kernel address scope to InetScopeType.
std::int64_t scope_number(std::uint8_t scope);

}  // namespace sempervivum::daemon
