// keepalivedctl -H doctor: examines several nodes at the same time.

#include "base/format.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/hosts/actions.hpp"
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

}  // namespace

int doctor_of_hosts(const Invocation &invocation) {
  auto nodes = survey(invocation);
  identify_daemons(nodes, invocation);
  const auto runs = run_on_some(nodes, examination_timeout, [&](const SurveyedNode &node) {
    return node.has_keepalivedctl ? as_root(ctl_command(node.host, invocation, "doctor --json")) : "";
  });
  JointReport report;
  std::vector<NodeAnswer> pages;
  for (std::size_t at = 0; at < nodes.size(); ++at) {
    report.nodes.push_back(examination_of(nodes[at], runs[at]));
    pages.push_back({nodes[at].host.name, std::move(nodes[at].page)});
  }
  report.findings = joint_causes(report.nodes, join(pages));
  print(invocation.format == Format::text ? to_text(report) : record::to_json(report));
  if (report.has_error()) return exit_no;
  return report.is_complete() ? exit_yes : exit_no_answer;
}

}  // namespace sempervivum::ctl
