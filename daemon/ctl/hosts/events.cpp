// keepalivedctl -H events: prints the events of several nodes as one list.

#include <algorithm>
#include <cstdio>
#include <ranges>

#include "base/format.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/event_lines.hpp"
#include "daemon/ctl/hosts/actions.hpp"
#include "daemon/ctl/hosts/merged_events.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"

namespace sempervivum::ctl {
namespace {

void print_merged(std::span<const NodeHistory> histories, const Invocation &invocation) {
  const auto all = merge_events(histories);
  const auto shown = std::span{all}.last(std::min(all.size(), invocation.count.value_or(all.size())));
  EventLines lines{base::seconds_since_1970()};
  for (const auto &[node, event] : shown) lines.widen_for(*event, node);
  for (const auto &[node, event] : shown) print(lines.text(*event, invocation, node));
}

/// Returns what must be said about a node, as the rest of a sentence that begins with its name.
std::string events_remark(const SurveyedNode &node, const std::optional<RemoteRun> &run) {
  if (!node.page) return why_unavailable(node) + (node.runs_keepalived ? ", which keeps no events" : "");
  auto program = node.other_program();
  if (run->status == exit_yes) return program;
  return base::format("{}gives no events: {}", program.empty() ? "" : program + ", and ", run->failure_reason());
}

}  // namespace

int events_of_hosts(const Invocation &invocation) {
  RemoteShells shells;
  auto nodes = survey(invocation, shells);
  identify_daemons(nodes, invocation, shells);
  const auto runs = run_on_some(
      nodes, ssh_timeout,
      [&](const SurveyedNode &node) {
        // A node whose daemon is down prints its stored events.
        return node.has_keepalivedctl && !node.runs_keepalived ? ctl_command(node.host, invocation, "events --json")
                                                               : "";
      },
      shells);
  std::vector<NodeHistory> histories;
  // The nodes whose daemon has answered; the clock of another node is unknown.
  std::vector<NodeHistory> clocks;
  std::string remarks;
  for (const auto &[node, run] : std::views::zip(nodes, runs)) {
    if (run) histories.push_back({node.host.name, parse_events(run->json())});
    if (node.page && run->status == exit_yes)
      clocks.push_back({node.host.name, {}, node.clock_offset, node.round_trip});
    if (const auto remark = events_remark(node, run); !remark.empty())
      remarks += base::format("{} {}\n", node.host.name, remark);
  }
  print_merged(histories, invocation);
  if (const auto warning = clock_warning(clocks); !warning.empty()) remarks += base::format("warning: {}\n", warning);
  // The remarks come last, where a long list does not push them off the screen.
  std::fflush(stdout);
  print_error(remarks);
  return clocks.size() == nodes.size() ? exit_yes : exit_no_answer;
}

}  // namespace sempervivum::ctl
