#include "daemon/ctl/hosts/node_client.hpp"

#include <algorithm>
#include <ranges>

#include "base/format.hpp"
#include "base/text.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"

namespace sempervivum::ctl {
namespace {

/// After this time a second attempt would keep the other nodes waiting for their lease too long.
constexpr std::chrono::seconds max_retry_delay{3};

NodeResult node_result(const RemoteRun &run, base::Instant asked_at) {
  auto reply = run.status == exit_yes ? record::from_json<NodeReply>(run.json()) : std::nullopt;
  if (reply) return {std::move(*reply), true, asked_at};
  return {{.failure = run.failure_reason()}, false, asked_at};
}

}  // namespace

std::vector<NodeResult> ask_nodes(RemoteShells &shells, const Invocation &invocation, std::span<const Host> hosts,
                                  std::span<const NodeRequest> requests, base::Duration limit,
                                  RemoteShells::AtSignal at_signal) {
  std::vector<NodeResult> results(hosts.size());
  const auto began = base::Clock::now();
  const auto ask_unreached = [&] {
    std::vector<RemoteCommand> commands;
    std::vector<NodeResult *> asked;
    for (const auto &[host, request, result] : std::views::zip(hosts, requests, results)) {
      if (result.is_reached) continue;
      commands.push_back({host, base::format("printf %s {} | ({})", base::shell_quoted(record::to_json(request)),
                                             as_root(ctl_command(host, invocation, node_request_path)))});
      asked.push_back(&result);
    }
    const auto now = base::Clock::now();
    const auto runs = shells.run(commands, limit - (now - began), at_signal);
    for (const auto &[result, run] : std::views::zip(asked, runs)) *result = node_result(run, now);
  };
  ask_unreached();
  if (base::Clock::now() - began < std::min<base::Duration>(max_retry_delay, limit / 2)) ask_unreached();
  return results;
}

ProbeResults probe_from_nodes(const AskAll &ask, std::span<const Endpoint> endpoints, bool stays_on_link) {
  ProbeResults best;
  for (const auto &endpoint : endpoints) best[endpoint] = ProbeResult::unasked;
  for (const auto some : endpoints | std::views::chunk(max_probes_per_request))
    for (const auto &node : ask({.probes = {some.begin(), some.end()}, .stays_on_link = stays_on_link}))
      for (const auto &[endpoint, result] : std::views::zip(some, node.results))
        best[endpoint] = std::max(best[endpoint], result);
  return best;
}

}  // namespace sempervivum::ctl
