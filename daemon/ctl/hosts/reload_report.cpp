#include "daemon/ctl/hosts/reload_report.hpp"

#include <algorithm>
#include <initializer_list>
#include <ranges>
#include <string_view>

#include "base/format.hpp"

namespace sempervivum::ctl {
namespace {

/// Returns the names of the nodes in these states, or an empty string.
std::string nodes_in(const ClusterReload &report, std::initializer_list<NodeState> states) {
  std::vector<std::string_view> names;
  for (const auto &node : report.nodes)
    if (std::ranges::contains(states, node.state)) names.push_back(node.node);
  return base::join(names, ", ");
}

std::string host_list(const ClusterReload &report) {
  return base::join(report.nodes | std::views::transform(&NodeReload::node), ",");
}

/// Tells the operator to keep the new file from the nodes that do not run it, if there are any.
std::string caution_for_waiting_nodes(const ClusterReload &report) {
  const auto waiting = nodes_in(report, {NodeState::not_reloaded});
  return waiting.empty() ? "" : base::format("Do not reload or restart keepalived on {}. ", waiting);
}

std::string advice_for(const ClusterReload &report) {
  switch (report.result) {
    case ClusterResult::no_answer:
      return "Correct that, and run this command again. If a node stays down, leave it out of --hosts, and give it the "
             "new file before its daemon starts.";
    case ClusterResult::unsupported_node:
      return "Upgrade that node, or reload by hand: all nodes at the same time if the adverts change, and otherwise "
             "the backup first.";
    case ClusterResult::file_refused:
      return "Correct that file, and run this command again. With --hosts, --force skips no wrong lines.";
    case ClusterResult::files_conflict: return "Make the files agree, and run this command again.";
    case ClusterResult::mixed_edit:
      return "Make two edits, one for the adverts and one for the rest, and run this command after each. With --force "
             "all nodes get both at the same time, and a check that fails leaves no node with the VIP.";
    case ClusterResult::would_fail:
      return "Correct that, and run this command again. If it is intended, --force applies the edit.";
    case ClusterResult::unnamed_node:
      return "Name all nodes of the cluster in --hosts, or correct the address in the file. If that router is down, or "
             "is one of these nodes under another address, --force applies the edit.";
    case ClusterResult::node_critical:
      return caution_for_waiting_nodes(report) +
             "Correct the cause, or put the old files back on all nodes, and run this command again.";
    case ClusterResult::node_lost:
      return caution_for_waiting_nodes(report) +
             "The new file may be the cause, as with a check that stops keepalived. Read the log of the node that does "
             "not answer, bring it back, and run this command again.";
    case ClusterResult::no_master:
      return "At once, end the maintenance of a healthy node. Or put the old files back on all nodes, and run this "
             "command again.";
    case ClusterResult::two_masters:
      return base::format(
          "If the other master is a node that --hosts lacks, give it the new file, and run this command with all "
          "nodes. "
          "Otherwise put the old files back on all nodes and run it again, or ask 'keepalivedctl -H {} doctor'.",
          host_list(report));
    case ClusterResult::no_verdict: return "Run this command again to wait longer.";
    case ClusterResult::interrupted: return "Run this command again to finish the change.";
    case ClusterResult::done:
      if (std::ranges::all_of(report.nodes, [](const auto &node) { return node.still_critical.empty(); })) break;
      return base::format("The cluster is still not healthy. 'keepalivedctl -H {} doctor' finds the cause.",
                          host_list(report));
    case ClusterResult::planned: break;
  }
  return {};
}

}  // namespace

std::string order_line(const ClusterReload &report) {
  std::vector<std::string> steps;
  steps.reserve(report.order.size());
  for (const auto &step : report.order) steps.push_back(base::join(step, ", "));
  const auto *why = report.mode == ReloadMode::together ? " together, because the adverts change" : "";
  return base::format("order: {}{}\n", base::join(steps, ", then "), why);
}

std::string next_step(const ClusterReload &report) {
  const auto ahead = nodes_in(report, {NodeState::reloaded, NodeState::unknown});
  const auto behind = nodes_in(report, {NodeState::not_reloaded, NodeState::unknown});
  if (report.mode != ReloadMode::together || ahead.empty() || behind.empty()) return advice_for(report);
  return base::format(
      "Nodes with different files can both be master. At once, run 'keepalivedctl reload' on {}, or stop keepalived "
      "there. If that is not possible, put the old file back on the other nodes, and reload them.",
      behind);
}

std::string closing_text(const ClusterReload &report) {
  std::string text;
  for (const auto &reason : report.reasons) text += reason + "\n";
  const auto add = [&](NodeState state, std::string_view before, std::string_view after) {
    if (const auto names = nodes_in(report, {state}); !names.empty())
      text += base::format("{}{}{}\n", before, names, after);
  };
  add(NodeState::reloaded, "The new file runs on ", ".");
  if (nodes_in(report, {NodeState::reloaded, NodeState::unknown}).empty())
    text += "No node was reloaded.\n";
  else
    add(NodeState::not_reloaded, "The new file does not run on ", ".");
  add(NodeState::unchanged, "The file on ", " does not differ from what runs there.");
  add(NodeState::unknown, "It is unknown which file runs on ", ".");
  return report.next.empty() ? text : base::format("{}Next: {}\n", text, report.next);
}

}  // namespace sempervivum::ctl
