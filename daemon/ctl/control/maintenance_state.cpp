#include "daemon/ctl/control/maintenance_state.hpp"

#include "base/format.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/tables.hpp"

namespace sempervivum::ctl {
namespace {

std::string maintenance_line(const InstanceMaintenance &instance, double now) {
  const auto name = instance.name.empty() ? "the whole node" : instance.name;
  if (!instance.maintenance) return name + ": in service\n";
  const auto &[by, began, until] = *instance.maintenance;
  return base::format("{}: in maintenance for {}, set by {}; {}\n", name, since(began, now, false), by,
                      until ? "it ends in " + duration_text(*until - now) : "'keepalivedctl maintenance off' ends it");
}

}  // namespace

MaintenanceState maintenance_state(const daemon::StatusPage &page) {
  MaintenanceState state;
  for (const auto &instance : page.instances) state.instances.push_back({instance.name, instance.maintenance});
  return state;
}

MaintenanceState maintenance_state(const vrrp::InstanceOverrides &stored) {
  MaintenanceState state{.running = false};
  for (const auto &one : stored.maintenance()) {
    const auto until = one.until > 0 ? std::optional{one.until} : std::nullopt;
    state.instances.push_back({one.instance, vrrp::OverrideStatus{one.by, one.since, until}});
  }
  return state;
}

std::string to_text(const MaintenanceState &state, double now) {
  if (state.instances.empty())
    return state.running ? "there are no instances\n" : base::format("{}, and no maintenance is stored\n", not_running);
  auto text = state.running ? std::string{} : base::format("{}; this is stored for its next start:\n", not_running);
  for (const auto &instance : state.instances) text += maintenance_line(instance, now);
  return text;
}

}  // namespace sempervivum::ctl
