#include "daemon/parent/reload_preview.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <memory>
#include <optional>
#include <ranges>
#include <set>
#include <vector>

#include "base/format.hpp"
#include "base/system_error.hpp"
#include "checkers/service/reload_preview.hpp"
#include "daemon/api/preview.hpp"
#include "daemon/children/checkers_process.hpp"
#include "daemon/children/vrrp_process.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/config/file_check.hpp"
#include "daemon/config/host_facts.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/parent/changed_settings.hpp"
#include "event/timers.hpp"
#include "netlink/local_routes.hpp"
#include "netlink/monitor.hpp"
#include "parser/output/dump.hpp"
#include "parser/output/render.hpp"
#include "vrrp/engine/changed_trackers.hpp"
#include "vrrp/engine/fault_preview.hpp"
#include "vrrp/engine/reload_preview.hpp"
#include "vrrp/kernel/nonlocal_bind.hpp"
#include "vrrp/router/router.hpp"
#include "vrrp/track/file_monitor.hpp"
#include "vrrp/track/interface_facts.hpp"
#include "vrrp/track/process_monitor.hpp"

namespace sempervivum::daemon {
namespace {

template <class Kind>
Change to_change(Kind kind) {
  if (kind == Kind::added) return Change::added;
  if (kind == Kind::removed) return Change::removed;
  return kind == Kind::changed ? Change::changed : Change::drained;
}

/// A configuration as --dump-config=json prints it, in which every keyword can be compared.
struct Dump {
  explicit Dump(const parser::Config &config) : keywords{as_object(read_json(parser::dump_json(config)))} {}

  boost::json::object keywords;
  NamedBlocks instances{keywords, "vrrp_instance"};
};

std::optional<int> priority_of(const vrrp::InstancePlan *instance) {
  return instance == nullptr ? std::nullopt : std::optional<int>{instance->router.priority.value()};
}

/// The skew time is less than a second in version 2, and less than an advert interval in version 3.
base::Duration max_down_interval(const vrrp::InstancePlan &instance) {
  const auto interval = instance.router.advert_interval;
  return interval * instance.router.down_timer_adverts + std::max<base::Duration>(interval, std::chrono::seconds{1});
}

base::Duration election_time_of(const vrrp::InstancePlan &instance) {
  const auto &config = instance.router;
  if (config.priority == base::owner_priority && !config.owner_starts_as_backup) return {};
  return vrrp::Router{config, {}}.master_down_interval();
}

void add_endpoints(const vrrp::InstancePlan &instance, const ThisHost &host, InstancePreview &preview) {
  for (const auto &peer : instance.peers) preview.peers.push_back(peer.address);
  if (!instance.unicast()) return;
  preview.own_addresses =
      instance.source ? std::vector{*instance.source} : host.addresses_of(instance.base_interface.text());
}

InstancePreview preview_of(const Dump &before, const Dump &after, const vrrp::InstanceChange &change,
                           const ThisHost &host) {
  const auto &known = change.after != nullptr ? *change.after : *change.before;
  InstancePreview preview{.name = known.name,
                          .change = to_change(change.kind),
                          .priority = {priority_of(change.before), priority_of(change.after)},
                          .preempts = !known.router.nopreempt,
                          .new_addresses = change.new_addresses,
                          .lost_addresses = change.lost_addresses,
                          .scripts = change.scripts,
                          .keeps_peers = change.keeps_peers,
                          .lost_peers = change.lost_peers};
  if (change.before != nullptr) preview.was = change.before->name;
  if (change.replaces != nullptr) preview.replaces = change.replaces->name;
  if (change.before == nullptr) preview.election = base::in_seconds(election_time_of(known));
  const auto *previous = change.predecessor();
  if (previous == nullptr || change.after == nullptr) return preview;
  preview.down_interval = base::in_seconds(std::max(max_down_interval(*previous), max_down_interval(*change.after)));
  if (change.keeps_peers != true) add_endpoints(*change.after, host, preview);
  auto old = before.instances[previous->name];
  auto fresh = after.instances[change.after->name];
  for (const auto *listed : {"NAME", "priority", "virtual_ipaddress", "virtual_ipaddress_excluded"}) {
    old.erase(listed);
    fresh.erase(listed);
  }
  preview.settings = changed_settings(old, fresh);
  return preview;
}

ServicePreview preview_of(const Dump &before, const Dump &after, const checkers::ServiceChange &change) {
  ServicePreview preview{.service = change.service,
                         .change = to_change(change.kind),
                         .loses_quorum = change.loses_quorum,
                         .scripts = change.scripts};
  if (change.is_replaced) preview.replaced = true;
  for (const auto &server : change.servers)
    preview.servers.push_back({server.server, to_change(server.kind), {server.weight_before, server.weight}});
  if (preview.change == Change::changed)
    preview.settings = changed_settings(block_at(before.keywords, "virtual_server", change.given_before),
                                        block_at(after.keywords, "virtual_server", change.given));
  return preview;
}

/// Returns the error with which the VRRP process would refuse a newly configured interface that does not exist.
std::string missing_interface(const parser::Config &running, const parser::Config &config) {
  if (config.global.dynamic_interfaces != parser::DynamicInterfaces::no) return {};
  std::set<std::string> known;
  for (const auto &instance : running.instances)
    if (instance.interface) known.insert(*instance.interface);
  const ThisHost host;
  for (const auto &instance : config.instances)
    if (instance.interface && !known.contains(*instance.interface) && !host.interface_exists(*instance.interface))
      return base::format(messages::reload_failed,
                          base::format(messages::no_such_interface, *instance.interface, instance.name));
  return {};
}

/// The daemon's own monitors for the files and processes of a plan. They read once, because their loop never runs.
class TrackerProbe {
 public:
  TrackerProbe(boost::asio::io_context &io, event::Timers &timers, const vrrp::Plan &plan, const vrrp::Plan &running)
      : plan_{plan},
        running_{running},
        files_{io, base::Log{}, ignore_change},
        processes_{io, timers, base::Log{}, ignore_change, open_no_events} {
    files_.watch(plan.trackers.files);
    processes_.watch(plan.trackers.processes, {});
  }

  vrrp::ProbedPlan results() const {
    return {plan_, [this](const std::string &name) { return number_after_reload(name); },
            [this](const std::string &name) { return processes_.verdict(name); }};
  }

 private:
  /// A reload writes the init_file value of a file that is missing and was not tracked before.
  std::optional<int> number_after_reload(const std::string &name) const {
    const auto number = files_.number(name);
    if (!number) return number;
    const auto &file = *std::ranges::find(plan_.trackers.files, name, &vrrp::FilePlan::name);
    const bool is_new = !std::ranges::contains(running_.trackers.files, file.path, &vrrp::FilePlan::path);
    return file.init && is_new && access(file.path.c_str(), F_OK) != 0 ? file.init->value : number;
  }

  static void ignore_change(const std::string &) {}
  static base::SystemResult<std::unique_ptr<vrrp::ProcessEvents>> open_no_events(
      boost::asio::io_context &, const vrrp::ProcessBuffer &, const vrrp::ProcessEvents::Callback &) {
    return std::unexpected(base::SystemError{ENOTSUP, "follow processes in a dry run"});
  }

  const vrrp::Plan &plan_;
  const vrrp::Plan &running_;
  vrrp::FileMonitor files_;
  vrrp::ProcessMonitor processes_;
};

/// Gathers the facts of this host that vrrp/engine/fault_preview needs: links, addresses, tracked files and processes.
/// It blocks, so it runs in the side process of a dry run. It changes nothing, and runs no script. Fails if the links
/// cannot be read.
base::SystemResult<std::vector<vrrp::FaultChange>> probe_faults(const vrrp::Plan &before, const vrrp::Plan &after,
                                                                const vrrp::RunningResults &running) {
  if (after.instances.empty()) return std::vector<vrrp::FaultChange>{};
  boost::asio::io_context io;
  const auto monitor = netlink::Monitor::open(io);
  if (!monitor) return std::unexpected(monitor.error());
  const auto &link_cache = monitor->link_cache();
  event::Timers timers{io};
  const TrackerProbe old_trackers{io, timers, before, before};
  const TrackerProbe trackers{io, timers, after, before};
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

void add_faults(const vrrp::Plan &before, const vrrp::Plan &after, const vrrp::RunningResults &results,
                ReloadPreview &preview) {
  const auto scripts = vrrp::new_scripts(before, after);
  preview.new_scripts = std::vector<std::string>(scripts.begin(), scripts.end());
  if (auto faults = probe_faults(before, after, results))
    preview.faults = std::move(*faults);
  else
    preview.faults_unknown = "cannot " + faults.error().message();
}

bool notifies_of_masters(const parser::Config &config) {
  const auto has_script = [](const auto &block) { return block.notify.notify_master || block.notify.notify; };
  return config.global.notify_fifo.path || config.global.vrrp_notify_fifo.path ||
         std::ranges::any_of(config.instances, has_script) || std::ranges::any_of(config.sync_groups, has_script);
}

bool changes_routes(const vrrp::Plan &before, const vrrp::Plan &after) {
  const auto all_of = [](const vrrp::Plan &plan) {
    vrrp::Resources all;
    const auto add = [&all](const auto &owner) {
      all.routes.append_range(owner.routes);
      all.rules.append_range(owner.rules);
    };
    for (const auto &instance : plan.instances) add(instance);
    for (const auto &group : plan.static_resources) add(group.resources);
    return all;
  };
  return all_of(before) != all_of(after);
}

std::vector<BalancedAddress> balanced_addresses(const checkers::Plan &before, const checkers::Plan &after) {
  std::set<BalancedAddress> all;
  for (const auto *plan : {&before, &after})
    for (const auto &service : plan->services)
      for (const auto &entry : service.entries)
        all.insert({service.name, entry.key.fwmark == 0 ? std::optional{entry.key.address} : std::nullopt});
  return {all.begin(), all.end()};
}

/// A snapshot does not repeat the findings about includes, parameters and key files. Those are new if their line is.
std::vector<std::string> new_warnings(const Configuration &running, const Configuration &fresh,
                                      const parser::Loaded &files) {
  if (files.diagnostics.count(parser::Severity::warning) == 0) return {};
  const auto messages_of = [](const parser::Loaded &loaded) {
    return loaded.diagnostics.findings() | std::views::transform(&parser::Finding::message) |
           std::ranges::to<std::multiset<std::string>>();
  };
  const auto before = check_source(source_of(running));
  auto old_messages = messages_of(before);
  const auto repeatable = messages_of(check_source(source_of(fresh)));
  const auto old_lines = before.source.lines() | std::views::transform(&parser::Source::Line::text) |
                         std::ranges::to<std::set<std::string_view>>();
  std::vector<std::string> lines;
  for (const auto &finding : files.diagnostics.findings()) {
    if (finding.implied || finding.severity != parser::Severity::warning) continue;
    if (const auto old = old_messages.find(finding.message); old != old_messages.end()) {
      old_messages.erase(old);
      continue;
    }
    const bool has_old_line = finding.span.is_set() && old_lines.contains(files.source.lines()[finding.span.line].text);
    if (repeatable.contains(finding.message) || !has_old_line)
      lines.push_back(parser::render_line(finding, files.source));
  }
  return lines;
}

void compare(const Configuration &running, const Configuration &fresh, const vrrp::RunningResults &results,
             ReloadPreview &preview) {
  const Dump before{running.config};
  const Dump after{fresh.config};
  const auto vrrp_before = VrrpProcess::plan(running);
  const auto vrrp_after = VrrpProcess::plan(fresh);
  const auto checkers_before = checkers_plan(running);
  const auto checkers_after = checkers_plan(fresh);
  const ThisHost host;
  const auto is_own = [&host](const base::IpAddress &address) { return host.has_address(address); };
  for (const auto &change : vrrp::preview_reload(vrrp_before, vrrp_after, is_own))
    preview.instances.push_back(preview_of(before, after, change, host));
  auto &checks = preview.checks.emplace();
  for (const auto &change : vrrp::changed_trackers(vrrp_before, vrrp_after)) {
    // An instance with vmac_xmit_base tracks its VMAC, which the daemon itself keeps up.
    const bool is_own_link = change.kind == vrrp::TrackKind::interface &&
                             std::ranges::contains(vrrp_after.links, change.name, &vrrp::VirtualLinkPlan::name);
    if (!is_own_link) checks.trackers.push_back({change.kind, change.name, base::in_seconds(change.delay)});
  }
  for (const auto &change : checkers::preview_reload(checkers_before, checkers_after)) {
    preview.services.push_back(preview_of(before, after, change));
    for (const auto &server : change.rechecked) checks.servers.push_back({change.service, server});
  }
  preview.settings = changed_blocks(before.keywords, after.keywords, {"vrrp_instance", "virtual_server"});
  preview.changes = preview.instances.size() + preview.services.size() + preview.settings.size();
  preview.instance_count = vrrp_after.instances.size();
  preview.service_count = checkers_after.services.size();
  preview.notifies = notifies_of_masters(fresh.config);
  preview.changes_routes = changes_routes(vrrp_before, vrrp_after);
  preview.balanced = balanced_addresses(checkers_before, checkers_after);
  if (vrrp_before != vrrp_after) add_faults(vrrp_before, vrrp_after, results, preview);
}

}  // namespace

std::string reload_preview(const Options &options, const Configuration &running, const std::string &file,
                           ReloadRule rule, const vrrp::RunningResults &results) {
  auto chosen = options;
  if (!file.empty()) chosen.config_file = file;
  const auto loaded = load_configuration(chosen, {}, &running, rule);
  const auto refusal = reason_to_refuse(running, loaded, rule);
  const auto why = refusal ? refusal->line : missing_interface(running.config, loaded.configuration->config);
  parser::DiskFiles reader;
  const auto files = check_file(chosen, CheckScope::this_host, reader);
  ReloadPreview preview{.ok = why.empty(),
                        .file = chosen.config_file,
                        .why = why,
                        .findings = parser::render(files.diagnostics, files.source),
                        .can_undo = true};
  if (preview.ok) {
    compare(running, *loaded.configuration, results, preview);
    if (loaded.configuration->digest != running.digest)
      preview.new_warnings = new_warnings(running, *loaded.configuration, files);
  }
  return record::to_json(preview);
}

}  // namespace sempervivum::daemon
