// keepalivedctl -H doctor: examines several nodes at the same time.

#include <boost/algorithm/string/replace.hpp>
#include <ranges>

#include "base/format.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/hosts/actions.hpp"
#include "daemon/ctl/hosts/client_view.hpp"
#include "daemon/ctl/hosts/joint_report.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"

namespace sempervivum::ctl {
namespace {

/// An examination takes three advert intervals, and 5 ms for each VIP that it probes.
constexpr std::chrono::minutes examination_timeout{2};

NodeExamination examination_of(const SurveyedNode &node, const std::optional<RemoteRun> &run) {
  NodeExamination result{node.host.name};
  const auto program = node.other_program();
  if (!run) {
    result.why = why_unavailable(node) + (node.runs_keepalived ? ", and has no keepalivedctl to examine it" : "");
    return result;
  }
  result.report = record::from_json<DoctorReport>(run->json());
  if (!result.can_be_joined())
    result.why = base::format("{}was not examined: {}", program.empty() ? "" : program + ", and ",
                              result.report ? "its report is incomplete" : run->failure_reason());
  else
    result.why = program;
  return result;
}

/// A node whose daemon does not answer, or that has a keepalivedctl of an earlier release, is left out.
ClientView view_as_client(std::vector<Host> hosts, const Invocation &invocation, RemoteShells &shells) {
  const AskAll ask = [&](const NodeRequest &request) {
    return ask_nodes(shells, invocation, hosts, std::vector(hosts.size(), request), slow_request_timeout);
  };
  std::vector<ServingNode> serving;
  std::vector<Host> answering;
  for (auto &&[host, result] : std::views::zip(hosts, ask({.status = true, .used_ports = true}))) {
    if (!result.failure.empty()) continue;
    serving.push_back({host.name, result.page, NodePorts{result}});
    answering.push_back(host);
  }
  hosts = std::move(answering);
  return examine_as_client(serving, [&ask](std::span<const Endpoint> ports) { return probe_from_nodes(ask, ports); });
}

}  // namespace

int doctor_of_hosts(const Invocation &invocation) {
  RemoteShells shells;
  auto nodes = survey(invocation, shells);
  identify_daemons(nodes, invocation, shells);
  const auto runs = run_on_some(
      nodes, examination_timeout,
      [&](const SurveyedNode &node) {
        return node.has_keepalivedctl ? as_root(ctl_command(node.host, invocation, "doctor --json")) : "";
      },
      shells);
  JointReport report{.check_command = joint_command(invocation, "check")};
  std::vector<NodeAnswer> pages;
  std::vector<Host> examined;
  for (std::size_t at = 0; at < nodes.size(); ++at) {
    if (report.nodes.emplace_back(examination_of(nodes[at], runs[at])).report && nodes[at].page)
      examined.push_back(nodes[at].host);
    pages.push_back({nodes[at].host.name, std::move(nodes[at].page)});
  }
  auto client = view_as_client(std::move(examined), invocation, shells);
  report.findings = joint_causes(report.nodes, join(pages));
  report.findings.append_range(client.findings);
  report.answering = std::move(client.answering);
  report.unanswered = std::move(client.unanswered);
  // A node does not know the names of the others.
  for (auto &cause : report.findings)
    boost::replace_all(cause.finding.help, "keepalivedctl -H HOST,... ", joint_command(invocation, ""));
  print(invocation.format == Format::text ? to_text(report) : record::to_json(report));
  if (report.has_error()) return exit_no;
  return report.is_complete() ? exit_yes : exit_no_answer;
}

}  // namespace sempervivum::ctl
