#include "daemon/parent/fault_probe.hpp"

#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <memory>

#include "event/timers.hpp"
#include "netlink/local_routes.hpp"
#include "netlink/monitor.hpp"
#include "vrrp/kernel/nonlocal_bind.hpp"
#include "vrrp/track/file_monitor.hpp"
#include "vrrp/track/interface_facts.hpp"
#include "vrrp/track/process_monitor.hpp"

namespace sempervivum::daemon {
namespace {

/// The daemon's own monitors for the files and processes of a plan. They read once, because their loop never runs.
class TrackerProbe {
 public:
  TrackerProbe(boost::asio::io_context &io, event::Timers &timers, const vrrp::Plan &plan)
      : plan_{plan},
        files_{io, base::Log{}, ignore_change},
        processes_{io, timers, base::Log{}, ignore_change, open_no_events} {
    files_.watch(plan.trackers.files);
    processes_.watch(plan.trackers.processes, {});
  }

  vrrp::ProbedPlan results() const {
    return {plan_, [this](const std::string &name) { return files_.number(name); },
            [this](const std::string &name) { return processes_.verdict(name); }};
  }

 private:
  static void ignore_change(const std::string &) {}
  static base::SystemResult<std::unique_ptr<vrrp::ProcessEvents>> open_no_events(
      boost::asio::io_context &, const vrrp::ProcessBuffer &, const vrrp::ProcessEvents::Callback &) {
    return std::unexpected(base::SystemError{ENOTSUP, "follow processes in a dry run"});
  }

  const vrrp::Plan &plan_;
  vrrp::FileMonitor files_;
  vrrp::ProcessMonitor processes_;
};

}  // namespace

base::SystemResult<std::vector<vrrp::FaultChange>> probe_faults(const vrrp::Plan &before, const vrrp::Plan &after,
                                                                const vrrp::RunningResults &running) {
  if (after.instances.empty()) return std::vector<vrrp::FaultChange>{};
  boost::asio::io_context io;
  const auto monitor = netlink::Monitor::open(io);
  if (!monitor) return std::unexpected(monitor.error());
  const auto &link_cache = monitor->link_cache();
  event::Timers timers{io};
  const TrackerProbe old_trackers{io, timers, before};
  const TrackerProbe trackers{io, timers, after};
  vrrp::NonlocalBind nonlocal_bind;
  netlink::LocalRoutes routes;
  // A look-up that fails does not show that the address is missing.
  const auto has_local_source = [&](const vrrp::InstancePlan &instance) {
    return routes.is_local(*instance.source, vrrp::vrf_of(instance, link_cache)).value_or(true);
  };
  return vrrp::preview_faults(
      old_trackers.results(), trackers.results(),
      {link_cache, running, [&](base::Family family) { return nonlocal_bind.is_allowed(family); }, has_local_source});
}

}  // namespace sempervivum::daemon
