/// What `keepalivedctl maintenance` shows without an argument. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "daemon/api/page.hpp"
#include "vrrp/driver/instance_overrides.hpp"

namespace sempervivum::ctl {

struct InstanceMaintenance {
  /// Empty for the whole node.
  std::string name{};
  /// Empty if the instance is in service.
  std::optional<vrrp::OverrideStatus> maintenance{};
};
BOOST_DESCRIBE_STRUCT(InstanceMaintenance, (), (name, maintenance))

struct MaintenanceState {
  /// If the daemon is not running, `instances` has only what is stored for its next start.
  bool running = true;
  std::vector<InstanceMaintenance> instances{};
};
BOOST_DESCRIBE_STRUCT(MaintenanceState, (), (running, instances))

MaintenanceState maintenance_state(const daemon::StatusPage &page);
MaintenanceState maintenance_state(const vrrp::InstanceOverrides &stored);

/// Returns a line for each instance. `now` is in seconds since 1970.
std::string to_text(const MaintenanceState &state, double now);

}  // namespace sempervivum::ctl
