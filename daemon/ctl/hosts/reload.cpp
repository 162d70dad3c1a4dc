// keepalivedctl -H reload: its first phase finds out what the edit does on each node, and changes nothing.

#include <utility>

#include "base/format.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/control/reload_preview.hpp"
#include "daemon/ctl/control/reload_remarks.hpp"
#include "daemon/ctl/hosts/actions.hpp"
#include "daemon/ctl/hosts/file_conflicts.hpp"
#include "daemon/ctl/hosts/node_configs.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"
#include "daemon/ctl/hosts/reload_session.hpp"
#include "daemon/ctl/hosts/reload_steps.hpp"
#include "parser/output/render.hpp"
#include "parser/output/render_machine.hpp"

namespace sempervivum::ctl {
namespace {

/// Longer than the limit of `reload --dry-run` itself.
constexpr std::chrono::seconds node_preview_timeout{45};

RunCommands runner_of(ReloadSession &session) {
  return [&session](const std::vector<RemoteCommand> &commands, base::Duration limit) {
    return session.shells.run(commands, limit);
  };
}

std::vector<SurveyedNode> find_nodes(ReloadSession &session) {
  auto nodes = survey(session.invocation, runner_of(session));
  identify_daemons(nodes, session.invocation, runner_of(session));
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
  planned.preview = *preview;
  if (!has_edit(planned) && !planned.page.reload.file_is_newer) session.report.nodes[node].state = NodeState::unchanged;
}

void ask_for_previews(ReloadSession &session) {
  const auto all = session.all_nodes();
  const auto runs = session.run_ctl(all, "reload --dry-run --json", node_preview_timeout);
  for (const auto node : all) take_preview(session, node, runs[node]);
}

/// The order deals with changed adverts, so the warning that one node's dry run gives for them is left out.
void show_previews(const ReloadSession &session) {
  for (std::size_t node = 0; node < session.planned.size(); ++node) {
    auto preview = session.planned[node].preview;
    for (auto &change : preview.instances) change.keeps_peers = true;
    session.show(node, preview_text(preview, session.planned[node].page));
  }
}

void compare_files(ReloadSession &session, const std::vector<SurveyedNode> &nodes) {
  auto configs = prepare_configs(nodes, session.invocation);
  for (auto &[name, config] : configs) config.options.reads_key_files = true;
  fetch_configs(nodes, configs, runner_of(session));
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
    case ReloadRisk::Kind::critical_node:
      return session.stop(ClusterResult::node_critical,
                          base::format("{} runs its new file already, and is CRITICAL: {}", name, risk.subject));
    case ReloadRisk::Kind::last_holder:
      return session.stop(ClusterResult::would_fail,
                          base::format("None of these nodes can take over from {}, where {}", name, risk.subject));
  }
}

ReloadOrder plan_order(ReloadSession &session) {
  auto order = choose_order(session.planned);
  session.report.mode = order.mode;
  for (const auto &step : order.steps) {
    auto &names = session.report.order.emplace_back();
    for (const auto node : step) names.push_back(session.hosts[node].name);
  }
  if (const auto risk = find_risk(session.planned); risk && !session.invocation.force)
    refuse_risk(session, *risk);
  else
    session.show(order_line(session.report));
  return order;
}

/// These stop nothing, but may change what the operator does after a refusal or a dry run.
void warn_of_present_state(const ReloadSession &session) {
  for (std::size_t node = 0; node < session.planned.size(); ++node) {
    const auto &page = session.planned[node].page;
    auto warnings = ignored_file_warnings(page);
    if (page.health == daemon::HealthLevel::critical && !page.problems.empty())
      warnings.push_back("it is CRITICAL before the reload: " + page.problems.front().text);
    if (const auto names = instances_without_backup(session.planned, node); !names.empty())
      warnings.push_back(
          base::format("if a changed check fails here, none of these nodes can take over {}", name_list(names)));
    session.show(node, warning_lines(warnings));
  }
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
  if (session.has_stopped()) return;
  if (session.invocation.dry_run)
    session.report.result = ClusterResult::planned;
  else
    run_steps(session, order);
}

}  // namespace

int reload_hosts(const Invocation &invocation) {
  ReloadSession session{invocation};
  reload_cluster(session);
  auto &report = session.report;
  report.ok = report.reasons.empty();
  report.next = next_step(report);
  print(invocation.format == Format::text ? closing_text(report) : record::to_json(report));
  return report.ok ? exit_yes : exit_no;
}

}  // namespace sempervivum::ctl
