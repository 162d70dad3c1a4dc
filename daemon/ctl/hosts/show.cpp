// keepalivedctl -H show and -H health: queries several nodes and shows them together.

#include <algorithm>
#include <cstdio>
#include <ranges>

#include "base/format.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/hosts/actions.hpp"
#include "daemon/ctl/hosts/cluster.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"

namespace sempervivum::ctl {
namespace {

/// Signals keepalived to write its JSON dump, and prints the file once it stops growing. The signal requires root.
constexpr const char *dump_script = R"sh([ "$pid" ] || { echo "keepalived is not running" >&2; exit 1; }
file=/tmp/keepalived.json
before=$(stat -c %y%s $file 2>/dev/null)
kill -"$(keepalived --signum=JSON)" "$pid" || exit
last=$before
for turn in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20; do
  now=$(stat -c %y%s $file 2>/dev/null)
  [ "$now" != "$before" ] && [ "$now" = "$last" ] && exec cat $file
  last=$now
  sleep 0.1
done
echo "keepalived has written no $file" >&2
exit 1)sh";

std::vector<NodeAnswer> ask_hosts(const Invocation &invocation) {
  RemoteShells shells;
  auto nodes = survey(invocation, shells);
  const auto dumps = run_on_some(
      nodes, ssh_timeout,
      [&](const SurveyedNode &node) {
        // The dump comes from the system's daemon, so it is no fallback for a daemon that -s selects.
        const bool may_be_keepalived = node.is_reached && !node.page && invocation.socket.empty();
        return may_be_keepalived ? as_root(script_command(dump_script)) : "";
      },
      shells);
  std::vector<NodeAnswer> answers;
  for (const auto &[node, dump] : std::views::zip(nodes, dumps)) {
    auto &answer = answers.emplace_back(NodeAnswer{node.host.name, std::move(node.page), node.why});
    if (!dump) continue;
    if (dump->status == 0) answer.page = page_from_dump(dump->script_output());
    if (answer.page)
      answer.why.clear();
    else if (!node.has_keepalivedctl)
      answer.why += ", and " + (dump->status == 0 ? "its output is not a status page" : dump->failure_reason());
  }
  return answers;
}

bool any_node_replied(const std::vector<NodeAnswer> &nodes) {
  return std::ranges::any_of(nodes, [](const NodeAnswer &node) { return node.page.has_value(); });
}

}  // namespace

int show_hosts(const Invocation &invocation) {
  const auto nodes = ask_hosts(invocation);
  const auto addresses = join(nodes, invocation.arguments);
  auto style = invocation.style;
  style.only = invocation.arguments;
  print(invocation.format == Format::text ? cluster_table(nodes, addresses, style) : cluster_json(nodes, addresses));
  if (!any_node_replied(nodes)) return exit_no_answer;
  if (!addresses.empty() || style.only.empty()) return exit_yes;
  return unknown_name(exit_no, style.only.front());
}

int health_of_hosts(const Invocation &invocation) {
  const auto nodes = ask_hosts(invocation);
  const auto addresses = join(nodes);
  const auto problems = problems_of(nodes, addresses);
  if (!any_node_replied(nodes)) {
    print(invocation.format == Format::text ? base::format("{}{}\n", daemon::unknown_prefix, problems.front().text)
                                            : cluster_json(nodes, addresses));
    return exit_no_answer;
  }
  if (invocation.format != Format::text) {
    print(cluster_json(nodes, addresses));
  } else if (problems.empty()) {
    print(base::format("OK, {} {}\n", addresses.size(),
                       addresses.size() == 1 ? "address has one master" : "addresses have one master each"));
  } else {
    print(base::format("{}, ", to_string(problems.front().level)));
    for (const auto &problem : problems) print(problem.text + "\n");
  }
  return problems.empty() ? exit_yes : static_cast<int>(problems.front().level);
}

}  // namespace sempervivum::ctl
