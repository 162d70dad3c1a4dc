#include "daemon/ctl/hosts/reload_report.hpp"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <ranges>
#include <string_view>

#include "base/format.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"

namespace sempervivum::ctl {
namespace {

/// Returns the names of the nodes in these states, or an empty string.
std::string nodes_in(const ClusterReload &report, std::initializer_list<NodeState> states) {
  std::vector<std::string_view> names;
  for (const auto &node : report.nodes)
    if (std::ranges::contains(states, node.state)) names.push_back(node.node);
  return base::join(names, ", ");
}

bool has_run_on_any_node(const ClusterReload &report) {
  return !nodes_in(report, {NodeState::reloaded, NodeState::unknown}).empty();
}

/// The advice for a result that is no broken promise. `force` is the command with --force.
std::string advice_for_result(ClusterResult result, const std::string &force) {
  switch (result) {
    case ClusterResult::no_answer:
      return "Correct that, and run this command again. If a node stays down, leave it out of --hosts, and give it the "
             "new file before its daemon starts.";
    case ClusterResult::unsupported_node:
      return "Upgrade that node, or reload by hand: all nodes at the same time if the adverts change, and otherwise "
             "the backup first. With a node of 1.3, " +
             force;
    case ClusterResult::file_refused:
      return "Correct that file, and run this command again. With --hosts, --force skips no wrong lines.";
    case ClusterResult::files_conflict: return "Make the files agree, and run this command again.";
    case ClusterResult::mixed_edit:
      return "Make two edits, one for the adverts and one for the rest, and run this command after each. With --force "
             "all nodes get both at the same time, and a check that fails leaves no node with the VIP.";
    case ClusterResult::unnamed_node:
      return "Name all nodes of the cluster in --hosts, or correct the address in the file. If that router is down, or "
             "is one of these nodes under another address, " +
             force;
    case ClusterResult::retired_node:
      return "Stop and disable keepalived there, and run this command again. A host that has just been switched off "
             "counts as stopped within a minute. If that does not help, " +
             force;
    case ClusterResult::not_stored: return "Correct that, and run this command again. Or " + force;
    case ClusterResult::busy: return "Wait for the end of that, and run this command again.";
    case ClusterResult::node_lost:
      return "Read the log of that node, because the edit may be the cause. When the node answers, run this command "
             "again.";
    case ClusterResult::interrupted: return "Run this command again to apply the edit.";
    default: return "Correct that, and run this command again. If it is intended, " + force;
  }
}

std::string advice_for(const ClusterReload &report, const Invocation &invocation) {
  const auto doctor = base::format("'{}' finds the cause.", joint_command(invocation, "doctor"));
  const auto force =
      base::format("'{}' applies the edit without a trial.", joint_command(invocation, "reload --force"));
  if (report.result == ClusterResult::planned) return {};
  if (report.result == ClusterResult::done) {
    const bool is_healthy =
        std::ranges::all_of(report.nodes, [](const auto &node) { return node.still_critical.empty(); });
    return is_healthy ? "" : "The cluster is still not healthy. " + doctor;
  }
  if (has_run_on_any_node(report))
    return "Correct the cause or put the old files back on all nodes, and run this command again. " + doctor;
  if (!report.undone || report.result == ClusterResult::file_refused || report.result == ClusterResult::interrupted ||
      report.result == ClusterResult::node_lost)
    return advice_for_result(report.result, force);
  return base::format(
      "{}Correct the cause or put the old files back, and run this command again. Do not reload a "
      "single node, because that applies the edit there. If the effect is intended, {}",
      report.still_wrong.empty() ? "" : doctor + " ", force);
}

}  // namespace

std::string order_lines(const ClusterReload &report) {
  std::vector<std::string> steps;
  steps.reserve(report.order.size());
  for (const auto &step : report.order) steps.push_back(base::join(step, ", "));
  const auto *why = report.mode == ReloadMode::together ? " together, because the adverts change" : "";
  const auto election = base::format("The edit costs an election: its VIPs do not answer for about {:.1f} s.\n",
                                     report.election.value_or(0));
  return base::format("{}order: {}{}\n", report.election ? election : "", base::join(steps, ", then "), why);
}

std::string not_verified_lines(std::span<const NotVerified> vips) {
  std::map<std::string_view, std::vector<std::string>> by_reason;
  for (const auto &[address, why] : vips) by_reason[why].push_back(address.to_string());
  std::string text;
  for (const auto &[why, addresses] : by_reason)
    text += base::format("not verified: {}: {}\n", base::join(addresses, ", "), why);
  return text;
}

std::string breach_sentence(ClusterResult result, std::string_view breach) {
  std::string_view promise = "no check and no instance begins to fail";
  if (result == ClusterResult::no_master || result == ClusterResult::two_masters) promise = "each VIP has one holder";
  if (result == ClusterResult::port_closed) promise = "each port that answered still answers";
  return base::format("The promise that {} is broken: {}", promise, breach);
}

std::string next_step(const ClusterReload &report, const Invocation &invocation) {
  const auto behind = nodes_in(report, {NodeState::not_reloaded, NodeState::undone, NodeState::returning});
  const bool is_mixed = !behind.empty() || !nodes_in(report, {NodeState::unknown}).empty();
  if (report.mode != ReloadMode::together || !has_run_on_any_node(report) || !is_mixed)
    return advice_for(report, invocation);
  return "Nodes with different files can both be master. At once, run this command again, or stop keepalived on the "
         "nodes that differ from the master.";
}

std::string closing_text(const ClusterReload &report) {
  std::string text;
  for (const auto &reason : report.reasons) text += reason + "\n";
  const auto add = [&](NodeState state, std::string_view before, std::string_view after) {
    if (const auto names = nodes_in(report, {state}); !names.empty())
      text += base::format("{}{}{}\n", before, names, after);
  };
  add(NodeState::reloaded, "The new file runs on ", ".");
  add(NodeState::undone, "The edit is undone. The last good copy runs on ",
      ", also after a restart, until the files change or are reloaded.");
  add(NodeState::returning, "Without this command, the last good copy returns on ",
      base::format(" within {} s, or when keepalived starts there.", daemon::trial_lease.count()));
  if (!report.undone && !has_run_on_any_node(report))
    text += "No node was reloaded.\n";
  else
    add(NodeState::not_reloaded, "The new file does not run on ", ".");
  add(NodeState::unchanged, "The file on ", " does not differ from what runs there.");
  add(NodeState::unknown, "It is unknown which file runs on ", ".");
  for (const auto &line : report.still_wrong) text += base::format("Still wrong after the undo: {}\n", line);
  return report.next.empty() ? text : base::format("{}Next: {}\n", text, report.next);
}

}  // namespace sempervivum::ctl
