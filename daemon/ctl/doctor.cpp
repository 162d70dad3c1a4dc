// keepalivedctl doctor: finds the cause of a split brain or of a VIP that does not answer. It needs no daemon.
#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <set>
#include <string>
#include <vector>

#include "daemon/api/record.hpp"
#include "daemon/ctl/actions.hpp"
#include "daemon/ctl/client.hpp"
#include "daemon/ctl/config_file.hpp"
#include "daemon/ctl/doctor_report.hpp"
#include "daemon/host/net_namespace.hpp"
#include "netlink/monitor.hpp"
#include "parser/output/render.hpp"
#include "vrrp/doctor/examination.hpp"
#include "vrrp/doctor/host_facts.hpp"

namespace sempervivum::ctl {
namespace {

/// The error says why the host could not be examined.
base::Expected<DoctorReport, std::string> examine_host(const parser::Config &config) {
  const auto no_script = [](const parser::Command &, const std::optional<parser::Identity> &) {
    return std::optional<base::Command>{};
  };
  parser::DiskFiles files;
  const auto plan = vrrp::make_plan(config, no_script, netlink::IprouteNames{}, parser::read_key_files(config, files),
                                    vrrp::this_host());
  boost::asio::io_context io{1};
  auto monitor = netlink::Monitor::open(io);
  if (!monitor) return base::unexpected(monitor.error().message());
  std::set<base::IpAddress> moved;
  const auto subscription = monitor->observe([&moved](const netlink::Change &change) {
    const auto *address = netlink::changed_address(change);
    if (address != nullptr && !std::holds_alternative<netlink::AddressChanged>(change)) moved.insert(address->address);
  });
  vrrp::OwnAddresses own{monitor->picture()};
  own.adopt(plan);
  std::vector<vrrp::ExaminedInstance> instances;
  for (const auto &one : plan.instances)
    instances.push_back(vrrp::examined_instance(one, plan.links, monitor->picture(), own));
  auto seen = vrrp::examine(instances, vrrp::host_addresses(monitor->picture(), own));
  if (!seen)
    return base::unexpected(seen.error().message() +
                            (seen.error().code == EPERM ? " (doctor needs root, or CAP_NET_RAW)" : ""));
  // Process the netlink notifications that were queued during the examination.
  io.poll();
  for (auto &instance : instances)
    instance.changed = std::ranges::any_of(
        instance.plan.addresses, [&](const vrrp::PlannedAddress &vip) { return moved.contains(vip.address.address); });
  seen->chains = vrrp::filter_chains(plan.firewall.table);
  seen->listeners = vrrp::tcp_listeners();
  return doctor_report(instances, *seen);
}

}  // namespace

int doctor(const Invocation &invocation) {
  const std::string file = invocation.arguments.empty() ? daemon::default_config_file : invocation.arguments.front();
  const auto loaded = load_config_file(file);
  if (!loaded.runnable()) {
    print_error(parser::render(loaded.diagnostics, loaded.source));
    return fail_with(exit_no_answer, fmt::format("nothing was examined, because {} cannot be used", file));
  }
  if (loaded.config.instances.empty())
    return fail_with(exit_no_answer, fmt::format("nothing was examined, because {} has no vrrp_instance", file));
  if (const auto &space = loaded.config.process.net_namespace)
    if (const auto entered = daemon::enter_network_namespace(*space); !entered)
      return fail_with(exit_no_answer, entered.error().message());
  const auto report = examine_host(loaded.config);
  if (!report) return fail_with(exit_no_answer, report.error());
  print(invocation.format == Format::text ? to_text(*report) : record::to_json(*report));
  return report->has_error() ? exit_no : exit_yes;
}

}  // namespace sempervivum::ctl
