#include "daemon/ctl/hosts/reload_session.hpp"

#include <cstdio>
#include <numeric>
#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "base/text.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"

namespace sempervivum::ctl {

ReloadSession::ReloadSession(const Invocation &given) : invocation{given} {
  constexpr std::chrono::seconds login_time{25};
  shells.set_login_time(login_time);
}

std::vector<std::size_t> ReloadSession::all_nodes() const {
  std::vector<std::size_t> all(hosts.size());
  std::iota(all.begin(), all.end(), 0);
  return all;
}

std::vector<RemoteRun> ReloadSession::run_ctl(std::span<const std::size_t> nodes, std::string_view words,
                                              base::Duration limit, RemoteShells::AtSignal at_signal) {
  std::vector<RemoteCommand> commands;
  for (const auto node : nodes) commands.push_back({hosts[node], as_root(ctl_command(hosts[node], invocation, words))});
  return shells.run(commands, limit, at_signal);
}

std::vector<NodeResult> ReloadSession::ask_each(std::span<const NodeRequest> requests) {
  auto results = ask_nodes(shells, invocation, hosts, requests, slow_request_timeout);
  for (const auto &[host, result] : std::views::zip(hosts, results))
    if (!result.failure.empty())
      stop(ClusterResult::no_answer, base::format("{} {}", host.name, result.failure_text()));
  return results;
}

void ReloadSession::show(std::string_view text) const {
  if (invocation.format != Format::text) return;
  print(text);
  std::fflush(stdout);
}

void ReloadSession::show(std::size_t node, std::string_view text) const {
  while (!text.empty()) show(base::format("{}: {}\n", hosts[node].name, base::take_field(text, '\n')));
}

void ReloadSession::stop(ClusterResult result, std::string reason) {
  // A signal cuts the commands short, which says nothing about the nodes.
  const bool is_silence = result == ClusterResult::no_answer || result == ClusterResult::node_lost;
  if (is_silence && shells.is_interrupted()) return;
  if (report.reasons.empty()) report.result = result;
  report.reasons.push_back(std::move(reason));
}

bool ReloadSession::has_stopped() {
  if (report.reasons.empty() && shells.is_interrupted())
    stop(ClusterResult::interrupted, "The command was interrupted.");
  return !report.reasons.empty();
}

}  // namespace sempervivum::ctl
