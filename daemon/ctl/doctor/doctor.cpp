// keepalivedctl doctor: collects what the file, the daemon and the network say about a lost VIP or service.

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <utility>

#include "base/format.hpp"
#include "base/process_identity.hpp"
#include "daemon/api/record.hpp"
#include "daemon/api/unready_starts.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/daemons.hpp"
#include "daemon/ctl/doctor/actions.hpp"
#include "daemon/ctl/doctor/causes.hpp"
#include "daemon/ctl/doctor/daemon.hpp"
#include "daemon/ctl/doctor/director.hpp"
#include "daemon/ctl/doctor/director_watch.hpp"
#include "daemon/ctl/doctor/file.hpp"
#include "daemon/ctl/doctor/report.hpp"
#include "daemon/ctl/doctor/stray_traffic.hpp"
#include "daemon/host/net_namespace.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "netlink/monitor.hpp"
#include "parser/output/render.hpp"
#include "vrrp/examination/examination.hpp"
#include "vrrp/examination/host_facts.hpp"
#include "vrrp/kernel/primary_address.hpp"

namespace sempervivum::ctl {
namespace {

std::set<netlink::Prefix> own_subnets(const netlink::LinkCache &link_cache, const vrrp::OwnAddresses &own) {
  std::set<netlink::Prefix> subnets;
  link_cache.for_each_link([&](const netlink::Link &link) {
    link_cache.for_each_address(link.index, [&](const netlink::Address &one) {
      if (!own.is_virtual(one)) subnets.insert(vrrp::network_of(one));
    });
  });
  return subnets;
}

/// Returns the longest garp_interval or gna_interval that applies to a probe.
base::Duration probe_interval(const vrrp::Plan &plan, const std::vector<vrrp::ExaminedInstance> &instances) {
  base::Duration longest{};
  for (const auto &instance : instances)
    for (const auto &probe : instance.probes)
      if (const auto *intervals = vrrp::intervals_of(plan.paces, probe.link_name))
        longest = std::max(longest, intervals->of(probe.address.family()));
  return longest;
}

/// Asks for the routes to the unicast peers, and to an address beside each VIP.
std::set<base::IpAddress> source_vips(const Evidence &evidence) {
  std::set<base::IpAddress> found;
  for (const auto &instance : evidence.instances) {
    if (!instance.has_vip) continue;
    std::vector<base::IpAddress> neighbours;
    for (const auto &peer : instance.plan.peers) neighbours.push_back(peer.address);
    for (const auto &probe : instance.probes) {
      auto bytes = probe.address.bytes() | std::ranges::to<std::vector>();
      bytes.back() ^= std::byte{1};
      neighbours.emplace_back(probe.address.family(), bytes);
    }
    for (const auto &neighbour : neighbours) {
      if (neighbour.is_link_local() || !evidence.is_in_own_subnet(neighbour)) continue;
      const auto route = vrrp::route_to(neighbour);
      if (!route.is_local && route.source &&
          std::ranges::contains(instance.probes, *route.source, &vrrp::AddressProbe::address))
        found.insert(*route.source);
    }
  }
  return found;
}

/// Fills in the instances and what was seen of them. The error says why the host could not be examined.
std::expected<void, std::string> examine_host(const parser::Config &config, Evidence &evidence) {
  const auto no_script = [](const parser::Command &, const std::optional<parser::Identity> &) {
    return std::optional<base::Command>{};
  };
  parser::DiskFiles files;
  const auto plan = vrrp::make_plan(config, no_script, netlink::IprouteNames{}, parser::read_key_files(config, files),
                                    vrrp::this_host());
  boost::asio::io_context io{1};
  auto monitor = netlink::Monitor::open(io);
  if (!monitor) return std::unexpected(monitor.error().message());
  std::set<base::IpAddress> moved;
  const auto subscription = monitor->observe([&moved](const netlink::Change &change) {
    const auto *address = netlink::changed_address(change);
    if (address != nullptr && !std::holds_alternative<netlink::AddressChanged>(change)) moved.insert(address->address);
  });
  vrrp::OwnAddresses own{monitor->link_cache()};
  own.set_plan(plan);
  auto &instances = evidence.instances;
  for (const auto &one : plan.instances)
    instances.push_back(vrrp::examined_instance(one, plan.links, monitor->link_cache(), own));
  vrrp::find_shared_vips(instances);
  vrrp::find_shared_vrids(instances);
  evidence.subnets = own_subnets(monitor->link_cache(), own);
  for (const auto &one : config.instances)
    if (one.state != parser::InitialState::master) evidence.with_state_backup.insert(one.name);
  const auto host = vrrp::host_addresses(monitor->link_cache(), own);
  evidence.host_addresses.append_range(host.ip | std::views::keys);
  const StrayTrafficTap stray_traffic{instances};
  auto seen = vrrp::examine(instances, host, {}, {.interval = probe_interval(plan, instances)});
  if (!seen)
    return std::unexpected(seen.error().message() +
                           (seen.error().code == EPERM ? " (doctor needs root, or CAP_NET_RAW)" : ""));
  // Process the netlink notifications that were queued during the examination.
  io.poll();
  for (auto &instance : instances)
    instance.changed = std::ranges::any_of(
        instance.plan.addresses, [&](const vrrp::PlannedAddress &vip) { return moved.contains(vip.address.address); });
  seen->chains = vrrp::filter_chains(plan.firewall.table);
  seen->listeners = vrrp::tcp_listeners();
  evidence.seen = std::move(*seen);
  evidence.stray_traffic = stray_traffic.read();
  evidence.source_vips = source_vips(evidence);
  return {};
}

std::optional<vrrp::RejectReason> reject_reason(const std::string &name) {
  vrrp::RejectReason reason{};
  return record::from_text(name, reason) ? std::optional{reason} : std::nullopt;
}

vrrp::ReportedState reported_state(const vrrp::InstanceStatus &status, const daemon::StatusPage &page) {
  vrrp::ReportedState reported{status.state,
                               (status.state == vrrp::State::backup && status.master) || status.is_sound_standby()};
  reported.is_starting = status.state == vrrp::State::init || (status.waits && status.state == vrrp::State::backup);
  for (const auto &router : status.heard) {
    if (router.other_checksum) reported.other_checksum = router.address;
    if (!router.rejected || !router.is_current(page.time)) continue;
    if (router.is_foreign())
      reported.ignored.push_back(router.address);
    else
      reported.rejected.push_back({router.address, reject_reason(*router.rejected), *router.rejected});
  }
  if (!status.group || reported.follows_master || status.state != vrrp::State::backup) return reported;
  for (const auto &other : page.instances)
    if (other.group == status.group && other.master) reported.group_follows_on = other.interface.text();
  return reported;
}

/// The daemon's state counts only if it was the same before and after the examination.
void add_states(const DaemonView &before, Evidence &evidence) {
  for (auto &instance : evidence.instances) {
    const auto *earlier = status_of(before, instance.plan);
    const auto *status = status_of(evidence.daemon, instance.plan);
    if (status == nullptr) continue;
    instance.changed = instance.changed || (earlier != nullptr && earlier->is_master() != status->is_master());
    instance.reported = reported_state(*status, *evidence.daemon.page);
  }
  // An instance without an interface has no VRRP socket.
  if (evidence.daemon.page) evidence.seen.daemon_runs = true;
}

/// A missing interface prevents a start, but the other instances can be examined.
bool can_be_examined(const parser::Loaded &loaded) {
  using enum parser::FindingId;
  return loaded.runnable() || std::ranges::none_of(loaded.diagnostics.findings(), [](const parser::Finding &one) {
           return one.kind().fatal && one.id != unknown_interface && one.id != no_such_interface &&
                  one.id != interface_alias;
         });
}

/// Selects the daemon, and enters its network namespace. If it exits meanwhile, the choice is made again.
std::expected<ExaminedDaemon, std::string> join_daemon(const Invocation &invocation) {
  constexpr int max_choices = 3;
  for (int choice = 1;; ++choice) {
    auto found = select_daemon(invocation);
    if (!found) return found;
    std::optional<std::string> error;
    if (found->config.file.empty()) {
      error = found->config.warning;
    } else if (found->pid != 0) {
      if (const auto joined = daemon::join_network_namespace(found->pid); !joined) error = joined.error().message();
    }
    const bool has_exited = found->pid != 0 && !base::is_keepalived(found->pid);
    if (has_exited && choice < max_choices) continue;
    if (error) return std::unexpected(std::move(*error));
    return found;
  }
}

/// `count_before` is the number of starts before the examination.
std::optional<RestartLoop> restart_loop(const std::string &starts_file, unsigned count_before) {
  const daemon::UnreadyStarts starts{starts_file};
  auto problem = starts.problem(base::Clock::now());
  if (!problem) return std::nullopt;
  return RestartLoop{std::move(problem->text), starts.count() > count_before};
}

std::expected<DoctorReport, std::string> examine_node(const Invocation &invocation) {
  auto found = join_daemon(invocation);
  if (!found) return std::unexpected(found.error());
  if (!found->config.warning.empty()) print_error(found->config.warning + "\n");
  const auto [loaded, is_from_daemon] = read_config(*found, !invocation.arguments.empty());
  const auto &file = found->config.file;
  const bool is_usable = can_be_examined(loaded);
  if (!is_usable || (loaded.config.instances.empty() && loaded.config.virtual_servers.empty() && !found->view.page)) {
    print_error(parser::render(loaded.diagnostics, loaded.source));
    return std::unexpected(base::format("nothing was examined, because {} {}", file,
                                        is_usable ? "has no vrrp_instance and no virtual_server" : "cannot be used"));
  }
  if (const auto &space = loaded.config.process.net_namespace; space && found->pid == 0)
    if (const auto entered = daemon::enter_network_namespace(*space); !entered)
      return std::unexpected(entered.error().message());
  Evidence evidence{.file = file, .is_from_daemon = is_from_daemon, .file_findings = file_findings(loaded)};
  const auto before = found->view;
  const auto starts_file =
      daemon::unready_starts_path(options_of_daemon(command_line_of(found->pid)), loaded.config.process);
  const auto starts_before = daemon::UnreadyStarts{starts_file}.count();
  DirectorWatch watch{loaded.config, before.presence != Presence::absent};
  if (!loaded.config.instances.empty())
    if (const auto done = examine_host(loaded.config, evidence); !done) return std::unexpected(done.error());
  evidence.director = std::move(watch).finish();
  count_services_as_listeners(evidence);
  // Without a VRRP socket, only its services show a daemon that runs in a container.
  if (evidence.instances.empty()) evidence.seen.daemon_runs = !evidence.director.second.services.empty();
  if (before.page) refresh(*found);
  if (!loaded.config.instances.empty()) evidence.restart_loop = restart_loop(starts_file, starts_before);
  evidence.events = fetch_events(*found);
  evidence.daemon = std::move(found->view);
  add_states(before, evidence);
  return doctor_report(evidence);
}

}  // namespace

int doctor(const Invocation &invocation) {
  const auto report = examine_node(invocation);
  if (!report) return fail_with(exit_no_answer, report.error());
  print(invocation.format == Format::text ? to_text(*report) : record::to_json(*report));
  if (report->has_error()) return exit_no;
  return report->has_examined() ? exit_yes : exit_no_answer;
}

}  // namespace sempervivum::ctl
