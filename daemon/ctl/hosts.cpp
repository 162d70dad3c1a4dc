// keepalivedctl -H: queries several nodes and shows them together.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "daemon/ctl/actions.hpp"
#include "daemon/ctl/client.hpp"
#include "daemon/ctl/cluster.hpp"
#include "daemon/ctl/remote.hpp"

namespace sempervivum::ctl {
namespace {

constexpr std::chrono::seconds ssh_timeout{5};
/// A shell's exit status for "command not found".
constexpr int no_such_program = 127;
constexpr const char *no_keepalivedctl = "it has no keepalivedctl";

/// Signals keepalived to write its JSON dump, and prints the file once it stops growing. The signal requires root.
constexpr const char *dump_script = R"sh(pid=$(cat /run/keepalived.pid) || exit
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

std::string last_line(std::string text) {
  while (text.ends_with('\n') || text.ends_with('\r')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

std::string failure_reason(const RemoteRun &run) {
  if (run.status == -1) return fmt::format("timeout after {} s", ssh_timeout.count());
  // keepalivedctl gives its reason in the first line; ssh gives it in the last.
  const auto message = run.error.empty() ? run.output.substr(0, run.output.find('\n')) : last_line(run.error);
  return message.empty() ? fmt::format("exit status {}", run.status) : message;
}

/// `read` parses the remote output into a status page.
template <class Read>
NodeAnswer answer_of(const RemoteRun &run, Read read) {
  NodeAnswer answer{run.host};
  if (run.status == 0) answer.page = read(run.output);
  if (!answer.page) answer.why = run.status == 0 ? "its output is not a status page" : failure_reason(run);
  return answer;
}

std::string status_command(const Invocation &invocation) {
  if (invocation.socket.empty()) return "keepalivedctl show --json";
  return fmt::format("keepalivedctl -s {} show --json", shell_quoted(invocation.socket));
}

/// The remote user must be root, or allowed to use sudo without a password.
std::string dump_command() {
  const auto script = shell_quoted(dump_script);
  return fmt::format("if [ \"$(id -u)\" = 0 ]; then sh -c {0}; else sudo -n sh -c {0}; fi", script);
}

/// Whether the host was reached but has no keepalivedctl, or a daemon that keepalivedctl cannot query.
bool may_be_keepalived(const RemoteRun &run) { return run.status == exit_no_answer || run.status == no_such_program; }

std::vector<NodeAnswer> ask_hosts(const Invocation &invocation) {
  std::vector<NodeAnswer> answers;
  std::vector<std::string> others;
  for (const auto &run : run_on(invocation.hosts, status_command(invocation), ssh_timeout)) {
    answers.push_back(answer_of(run, record::from_json<daemon::StatusPage>));
    if (run.status == no_such_program) answers.back().why = no_keepalivedctl;
    // The dump comes from the system's daemon, so it is no fallback for a daemon that -s selects.
    if (invocation.socket.empty() && may_be_keepalived(run)) others.push_back(run.host);
  }
  for (const auto &run : run_on(others, dump_command(), ssh_timeout)) {
    auto answer = answer_of(run, page_from_dump);
    auto &entry = *std::ranges::find(answers, run.host, &NodeAnswer::host);
    if (answer.page)
      entry = std::move(answer);
    else if (entry.why == no_keepalivedctl)
      entry.why += ", and " + answer.why;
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
    print(invocation.format == Format::text ? fmt::format("UNKNOWN, {}\n", problems.front().text)
                                            : cluster_json(nodes, addresses));
    return exit_no_answer;
  }
  if (invocation.format != Format::text) {
    print(cluster_json(nodes, addresses));
  } else if (problems.empty()) {
    print(fmt::format("OK, {} {}\n", addresses.size(),
                      addresses.size() == 1 ? "address has one master" : "addresses have one master each"));
  } else {
    print(fmt::format("{}, ", daemon::to_string(problems.front().level)));
    for (const auto &problem : problems) print(problem.text + "\n");
  }
  return problems.empty() ? exit_yes : static_cast<int>(problems.front().level);
}

}  // namespace sempervivum::ctl
