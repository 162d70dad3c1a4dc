#include "daemon/ctl/hosts/joint_report.hpp"

#include <algorithm>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/ctl/common/tables.hpp"
#include "daemon/ctl/hosts/node_ports.hpp"

namespace sempervivum::ctl {
namespace {

/// Returns the node that sends from this address, or else the address.
std::string sender_name(const base::IpAddress &address, const JointReport &joint) {
  for (const auto &node : joint.nodes)
    if (node.can_be_joined())
      for (const auto &instance : *node.report->instances)
        if (std::ranges::contains(instance.sources, address)) return node.node;
  return address.to_string();
}

Row advert_row(const std::string &node, const AdvertReport &instance, const JointReport &joint) {
  std::vector<std::string> heard;
  for (const auto &address : instance.heard) heard.push_back(sender_name(address, joint));
  return {{node, base::for_terminal(instance.name), instance.interface.empty() ? "-" : instance.interface,
           std::to_string(instance.vrid.value()), instance.sources.empty() ? "-" : instance.sources.front().to_string(),
           instance.has_vip ? "yes" : "no", std::to_string(instance.sent),
           heard.empty() ? "-" : base::join(heard, " ")}};
}

/// The table is left out where it would push the findings off the screen.
std::string advert_table(const JointReport &joint) {
  std::size_t count = 0;
  for (const auto &node : joint.nodes)
    if (node.can_be_joined()) count += node.report->instances->size();
  if (count == 0 || count > max_rows) return {};
  std::vector<Row> rows{{{"NODE", "INSTANCE", "INTERFACE", "VRID", "SOURCE", "HAS VIP", "SENT", "HEARS"}}};
  for (const auto &node : joint.nodes)
    if (node.can_be_joined())
      for (const auto &instance : *node.report->instances) rows.push_back(advert_row(node.node, instance, joint));
  return layout(rows) + "\n";
}

/// The hint that the peer may be down or unheard is for a node that sees no other.
bool is_shown(const DoctorNote &note, const JointReport &joint) {
  return note.name != daemon::no_peer_note || !joint.is_complete() || joint.nodes.size() < 2;
}

std::string note_lines(const JointReport &joint) {
  std::string text;
  for (const auto &node : joint.nodes) {
    if (!node.why.empty()) text += base::for_terminal(base::format("{} {}", node.node, node.why)) + "\n";
    if (!node.report) continue;
    for (const auto &note : node.report->notes) {
      const auto instance = note.instance.empty() ? "" : note.instance + ": ";
      if (is_shown(note, joint))
        text += base::for_terminal(base::format("{}: {}note: {}", node.node, instance, note.text)) + "\n";
    }
  }
  return text;
}

bool is_well(const JointReport &joint) {
  const auto is_in_order = [&](const NodeExamination &node) {
    const auto explains = [&](const DoctorNote &note) { return note.may_explain && is_shown(note, joint); };
    return node.report->is_conclusive() && std::ranges::none_of(node.report->notes, explains);
  };
  return joint.findings.empty() && joint.is_complete() && std::ranges::all_of(joint.nodes, is_in_order);
}

std::string scope_lines(const JointReport &joint) {
  std::string examined;
  std::string limits;
  for (const auto &node : joint.nodes) {
    if (!node.report) continue;
    const auto list = base::format("  {}: {}", node.node, base::join(node.report->examined, ", "));
    examined += base::for_terminal(list) + "\n";
    for (const auto &limit : node.report->not_examined)
      if (!node.can_be_joined() || (limit != daemon::other_nodes_limit && limit != daemon::network_limit))
        limits += base::for_terminal(base::format("  {}: {}", node.node, limit)) + "\n";
  }
  if (examined.empty()) return {};
  if (std::ranges::count_if(joint.nodes, &NodeExamination::can_be_joined) > 1)
    examined += "  whether the adverts of each master reach the other nodes\n";
  if (!joint.answering.empty())
    examined += "  ports that answer the other nodes: " + ports_text(joint.answering) + "\n";
  if (!joint.unanswered.empty())
    limits +=
        "  whether clients reach the ports that do not answer the other nodes: " + ports_text(joint.unanswered) + "\n";
  return base::format(
      "{}\n{}not examined:\n{}  the way of a backup's adverts, and that of the clients\n"
      "  whether the files agree: run {}\n",
      is_well(joint) ? "nothing wrong was seen in:" : "examined:", examined, limits, joint.check_command);
}

}  // namespace

bool JointReport::has_error() const {
  return std::ranges::any_of(findings,
                             [](const JointCause &one) { return one.finding.level == vrrp::FindingLevel::error; });
}

bool JointReport::is_complete() const { return std::ranges::all_of(nodes, &NodeExamination::can_be_joined); }

std::string to_text(const JointReport &report) {
  std::string lines;
  for (const auto &[node, finding] : report.findings) lines += to_text(finding, node);
  lines += note_lines(report);
  const auto scope = scope_lines(report);
  return advert_table(report) + lines + (lines.empty() || scope.empty() ? "" : "\n") + scope;
}

}  // namespace sempervivum::ctl
