// keepalivedctl -H reload: its first phase finds out what the edit does on each node, and changes nothing.

#include <algorithm>
#include <boost/algorithm/hex.hpp>
#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/control/reload_preview.hpp"
#include "daemon/ctl/control/reload_remarks.hpp"
#include "daemon/ctl/hosts/actions.hpp"
#include "daemon/ctl/hosts/baseline.hpp"
#include "daemon/ctl/hosts/file_conflicts.hpp"
#include "daemon/ctl/hosts/node_configs.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"
#include "daemon/ctl/hosts/reload_session.hpp"
#include "daemon/ctl/hosts/reload_steps.hpp"
#include "daemon/ctl/hosts/vip_table.hpp"
#include "parser/output/render.hpp"
#include "parser/output/render_machine.hpp"

namespace sempervivum::ctl {
namespace {

/// Longer than the limit of `reload --dry-run` itself.
constexpr std::chrono::seconds node_preview_timeout{45};

std::vector<SurveyedNode> find_nodes(ReloadSession &session) {
  auto nodes = survey(session.invocation, session.shells);
  identify_daemons(nodes, session.invocation, session.shells);
  for (const auto &node : nodes) {
    session.hosts.push_back(node.host);
    session.planned.push_back({node.page.value_or(daemon::StatusPage{})});
    session.report.nodes.push_back({node.host.name});
    if (const auto why = node.page ? why_not_reloadable(*node.page) : why_unavailable(node); !why.empty())
      session.stop(node.runs_keepalived ? ClusterResult::unsupported_node : ClusterResult::no_answer,
                   base::format("{} {}", node.host.name, why));
  }
  return nodes;
}

void take_preview(ReloadSession &session, std::size_t node, const RemoteRun &run) {
  const auto &name = session.hosts[node].name;
  auto &planned = session.planned[node];
  const auto preview = session.report.nodes[node].preview = record::from_json<daemon::ReloadPreview>(run.json());
  if (!preview) {
    const auto *hint = run.has_failed_there() && run.status != exit_no_answer ? ", which needs root or sudo there" : "";
    return session.stop(ClusterResult::no_answer,
                        base::format("{} has not examined its file{}: {}", name, hint, run.failure_reason()));
  }
  if (!preview->ok) {
    session.show(node, preview->findings);
    return session.stop(ClusterResult::file_refused, base::format("{} would refuse its file: {}", name, preview->why));
  }
  if (!preview->checks)
    return session.stop(ClusterResult::unsupported_node,
                        base::format("{} runs a release ({}) that cannot tell which checks an edit changes.", name,
                                     planned.page.daemon.version.value_or("unknown")));
  if (!preview->can_undo && !session.invocation.force)
    return session.stop(ClusterResult::unsupported_node,
                        base::format("{} runs a release ({}) that cannot undo a reload.", name,
                                     planned.page.daemon.version.value_or("unknown")));
  planned.preview = *preview;
  for (const auto &line : preview->new_warnings) session.show(node, line);
  if (!has_edit(planned) && !planned.page.reload.file_is_newer) session.report.nodes[node].state = NodeState::unchanged;
}

void ask_for_previews(ReloadSession &session) {
  const auto all = session.all_nodes();
  const auto runs = session.run_ctl(all, "reload --dry-run --json", node_preview_timeout);
  for (const auto node : all) take_preview(session, node, runs[node]);
}

/// The order deals with changed adverts and elections, so what one node's dry run says of them is left out.
void show_previews(const ReloadSession &session) {
  for (std::size_t node = 0; node < session.planned.size(); ++node) {
    auto preview = session.planned[node].preview;
    for (auto &change : preview.instances) {
      change.keeps_peers = true;
      change.election.reset();
    }
    session.show(node, preview_text(preview, session.planned[node].page));
  }
}

/// The files are read here without their daemon's environment, so an error may not be what it seems.
bool uses_environment(const parser::Loaded &file) {
  return std::ranges::any_of(file.source.files(), [](const auto &one) { return one.text.contains("${_ENV"); });
}

void refuse_new_error(ReloadSession &session, const FileConflicts &conflicts, std::span<const std::string> names) {
  const auto results = session.ask_all({.running_source = true});
  if (session.has_stopped()) return;
  std::vector<parser::Loaded> running;
  for (const auto &result : results)
    running.push_back(parser::load_snapshot(boost::algorithm::unhex(result.running_source), {}));
  if (const auto error = first_new_error(find_conflicts(running, names), conflicts))
    session.stop(ClusterResult::new_error, "The new files have an error that the running ones do not have: " + *error);
}

void compare_files(ReloadSession &session, const std::vector<SurveyedNode> &nodes) {
  auto configs = prepare_configs(nodes, session.invocation);
  for (auto &[name, config] : configs) config.options.reads_key_files = true;
  fetch_configs(nodes, configs, session.shells);
  std::vector<parser::Loaded> files;
  std::vector<std::string> names;
  for (const auto &node : nodes) {
    auto &config = configs[node.host.name];
    if (!config.failure.empty())
      session.stop(ClusterResult::no_answer, base::format("{} {}", node.host.name, config.failure));
    files.emplace_back(std::move(config.loaded)).source.set_host(names.emplace_back(name_in_findings(node.host)));
  }
  if (session.has_stopped()) return;
  const auto conflicts = find_conflicts(files, names);
  if (const auto &found = conflicts.comparison) {
    session.show(parser::render(found->diagnostics, found->source));
    session.report.findings = read_json(parser::render_json(found->diagnostics, found->source));
  }
  if (!conflicts.splits.empty())
    session.stop(ClusterResult::files_conflict, "The new files would give two masters: " + conflicts.splits.front());
  else if (!conflicts.errors.empty() && !session.invocation.force && std::ranges::none_of(files, uses_environment))
    refuse_new_error(session, conflicts, names);
}

void refuse_risk(ReloadSession &session, const ReloadRisk &risk) {
  const auto &name = session.hosts[risk.node].name;
  switch (risk.kind) {
    case ReloadRisk::Kind::mixed_edit:
      return session.stop(ClusterResult::mixed_edit,
                          base::format("The edit changes the adverts, so all nodes must change together. It also "
                                       "changes the check {} on {}, which one node must try first.",
                                       risk.subject, name));
    case ReloadRisk::Kind::would_fail:
      return session.stop(ClusterResult::would_fail,
                          base::format("The edit changes the adverts, so all nodes must change together. On {}, {}",
                                       name, risk.subject));
    case ReloadRisk::Kind::unnamed_node:
      return session.stop(
          ClusterResult::unnamed_node,
          base::format("The edit changes the adverts. {} has the peer {}, which is none of these nodes, "
                       "so there could be two masters.",
                       name, risk.subject));
    case ReloadRisk::Kind::last_holder:
      return session.stop(ClusterResult::would_fail,
                          base::format("None of these nodes can take over from {}, where {}", name, risk.subject));
  }
}

void refuse_running_peers(ReloadSession &session) {
  auto peers = retired_peers(session.planned);
  if (peers.empty()) return;
  for (const auto &result : session.ask_all({.former_peers = peers}))
    std::erase_if(peers,
                  [&](const base::IpAddress &peer) { return std::ranges::contains(result.stopped_peers, peer); });
  if (session.has_stopped()) return;
  for (const auto &peer : peers)
    session.stop(ClusterResult::retired_node,
                 base::format("The edit removes the peer {}, which is none of these nodes and seems to run. It would "
                              "become a second master.",
                              peer.to_string()));
}

void refuse_risks(ReloadSession &session) {
  if (const auto risk = find_risk(session.planned)) return refuse_risk(session, *risk);
  refuse_running_peers(session);
}

ReloadOrder plan_order(ReloadSession &session) {
  auto order = choose_order(session.planned);
  session.report.mode = order.mode;
  for (const auto &step : order.steps) {
    auto &names = session.report.order.emplace_back();
    for (const auto node : step) names.push_back(session.hosts[node].name);
  }
  session.report.election = election_time(session.planned);
  if (!session.invocation.force) refuse_risks(session);
  if (!session.has_stopped()) session.show(order_lines(session.report));
  return order;
}

/// These stop nothing, but may change what the operator does after a refusal or a dry run.
void warn_of_present_state(const ReloadSession &session) {
  for (std::size_t node = 0; node < session.planned.size(); ++node) {
    const auto &page = session.planned[node].page;
    auto warnings = ignored_file_warnings(page);
    if (page.health == daemon::HealthLevel::critical && !page.problems.empty())
      warnings.push_back("it is CRITICAL before the reload: " + page.problems.front().text);
    session.show(node, warning_lines(warnings));
  }
}

void watch_idle_ports(ReloadSession &session, std::vector<NodePorts> &ports) {
  std::vector<NodeRequest> requests;
  for (const auto node : session.all_nodes())
    requests.push_back({.watched = ports_to_watch(session.planned, ports, node)});
  if (std::ranges::all_of(requests, [](const NodeRequest &one) { return one.watched.empty(); })) return;
  for (const auto &[node, result] : std::views::zip(ports, session.ask_each(requests)))
    for (const auto &endpoint : result.with_clients) node.add_clients(endpoint);
}

void refuse_lost_clients(ReloadSession &session, std::span<const NodePorts> ports) {
  if (const auto names = dropped_with_clients(session.planned, ports); !names.empty())
    session.stop(ClusterResult::has_clients, base::format("The edit removes {}, which clients use.", name_list(names)));
}

void refuse_used_addresses(ReloadSession &session, const AskAll &ask) {
  std::vector<Endpoint> endpoints;
  for (const auto &vip : added_vips(session.planned))
    if (!needs_scope(vip)) endpoints.push_back({vip, any_port});
  for (const auto &[endpoint, result] : probe_from_nodes(ask, endpoints, true))
    if (result == ProbeResult::open)
      session.stop(
          ClusterResult::address_in_use,
          base::format("The edit adds the VIP {}, at which a host answers already.", endpoint.address.to_string()));
}

/// Notes which ports answer, and refuses an edit that would harm clients or another host at once.
void survey_services(ReloadSession &session, Baseline &baseline) {
  std::vector<NodePorts> ports;
  auto results = session.ask_all({.status = true, .used_ports = true});
  if (session.has_stopped()) return;
  for (const auto &[node, result] : std::views::zip(session.all_nodes(), results)) {
    ports.emplace_back(result);
    if (!result.used_ports) session.show(node, warning_lines({"its kernel does not tell which ports have clients"}));
    // The dry run has compared the file with what ran at that time.
    result.page.reload = session.planned[node].page.reload;
    session.planned[node].page = std::move(result.page);
  }
  const AskAll ask = [&session](const NodeRequest &request) { return session.ask_all(request); };
  watch_idle_ports(session, ports);
  refuse_lost_clients(session, ports);
  if (!session.has_stopped()) refuse_used_addresses(session, ask);
  if (session.has_stopped()) return;
  auto &report = session.report;
  const auto probe = [&ask](std::span<const Endpoint> endpoints) { return probe_from_nodes(ask, endpoints); };
  baseline.ports = find_answering_ports(session.planned, ports, probe, report.not_verified);
  for (const auto &port : baseline.ports) report.ports.push_back(port.endpoint);
  if (session.has_stopped()) return;
  if (!report.ports.empty()) session.show(base::format("answering: {}\n", ports_text(report.ports)));
  session.show(not_verified_lines(report.not_verified));
}

void reload_cluster(ReloadSession &session) {
  const auto nodes = find_nodes(session);
  if (session.has_stopped()) return;
  ask_for_previews(session);
  if (session.has_stopped()) return;
  if (session.invocation.dry_run) show_previews(session);
  compare_files(session, nodes);
  if (session.has_stopped()) return;
  warn_of_present_state(session);
  const auto order = plan_order(session);
  Baseline baseline;
  if (!session.has_stopped() && !session.invocation.force) survey_services(session, baseline);
  if (session.has_stopped()) return;
  for (const auto &host : session.hosts) baseline.names.push_back(host.name);
  baseline.planned = session.planned;
  if (session.invocation.dry_run)
    session.report.result = ClusterResult::planned;
  else if (session.invocation.force)
    force_steps(session, order, baseline);
  else
    try_steps(session, order, baseline);
}

}  // namespace

int reload_hosts(const Invocation &invocation) {
  ReloadSession session{invocation};
  reload_cluster(session);
  auto &report = session.report;
  report.ok = report.reasons.empty();
  report.next = next_step(report, invocation);
  print(invocation.format == Format::text ? closing_text(report) : record::to_json(report));
  return report.ok ? exit_yes : exit_no;
}

}  // namespace sempervivum::ctl
