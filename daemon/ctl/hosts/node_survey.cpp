#include "daemon/ctl/hosts/node_survey.hpp"

#include <netdb.h>
#include <pwd.h>
#include <strings.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <memory>
#include <ranges>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/address.hpp"
#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/host_name.hpp"
#include "base/shell_status.hpp"
#include "base/text.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/api/record.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/replaced_daemon.hpp"
#include "netlink/monitor.hpp"

namespace sempervivum::ctl {
namespace {

/// Prints the host name, the daemon's path, the version texts in its program, and its arguments, one on each line. As
/// in replaced_daemon.hpp, the program is read and never run.
constexpr const char *identify_script = R"sh(uname -n
[ "$pid" ] || exit 0
program=/proc/$pid/exe
path=$(readlink "$program" || command -v "$(tr '\0' '\n' <"/proc/$pid/cmdline" | head -n 1)")
echo "$path"
[ -r "$program" ] || program=$path
echo $([ -f "$program" ] && LC_ALL=C grep -aoE '[(]Sempervivum|Keepalived v[0-9.]+' "$program")
tr '\0' '\n' <"/proc/$pid/cmdline")sh";

/// Two names of one node would pass for two masters.
bool is_same_daemon(const SurveyedNode &one, const SurveyedNode &other) {
  if (!one.page || !other.page || !one.page->daemon.started) return false;
  const auto key = [](const daemon::StatusPage &page) {
    return std::tie(page.node, page.daemon.pid, page.daemon.started);
  };
  return key(*one.page) == key(*other.page);
}

void read_identity(std::string_view lines, bool selects_daemon, SurveyedNode &node) {
  node.host_name = base::take_field(lines, '\n');
  // The process is the system's daemon, which is not the one that -s selects.
  if (selects_daemon || lines.empty()) return;
  node.program = base::take_field(lines, '\n');
  const auto version = base::take_field(lines, '\n');
  node.keepalived_release = keepalived_release_in(version);
  node.runs_keepalived =
      !node.page && !is_sempervivum_program(version) && (node.keepalived_release || !node.has_keepalivedctl);
  while (!lines.empty()) node.command_line.emplace_back(base::take_field(lines, '\n'));
}

bool is_same_name(const std::string &one, const std::string &other) {
  return strcasecmp(one.c_str(), other.c_str()) == 0;
}

bool is_calling_user(const std::string &name) {
  const auto *user = getpwuid(geteuid());
  return user != nullptr && name == user->pw_name;
}

std::vector<base::IpAddress> resolve_host(const std::string &name) {
  addrinfo *found = nullptr;
  if (getaddrinfo(name.c_str(), nullptr, nullptr, &found) != 0) return {};
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> guard{found, &freeaddrinfo};
  std::vector<base::IpAddress> all;
  for (const auto *one = found; one != nullptr; one = one->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    if (getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) != 0) continue;
    if (const auto address = base::IpAddress::parse(text.data())) all.push_back(*address);
  }
  return all;
}

bool has_any_of(const std::vector<base::IpAddress> &addresses) {
  boost::asio::io_context io{1};
  const auto monitor = netlink::Monitor::open(io);
  if (!monitor) return false;
  const auto &cache = monitor->link_cache();
  bool found = false;
  cache.for_each_link([&](const netlink::Link &link) {
    cache.for_each_address(link.index, [&](const netlink::Address &one) {
      found = found || std::ranges::contains(addresses, one.address);
    });
  });
  return found;
}

/// Returns whether a name of --hosts is this host's name or one of its addresses, and so needs no ssh. USER@HOST counts
/// only if the caller is that user.
bool is_local_host(std::string_view host) {
  const auto at = host.rfind('@');
  if (at != std::string_view::npos && !is_calling_user(std::string{host.substr(0, at)})) return false;
  const std::string name{at == std::string_view::npos ? host : host.substr(at + 1)};
  const auto short_name = base::short_host_name();
  if (name == "localhost" || is_same_name(name, base::host_name()) || is_same_name(name, short_name)) return true;
  if (const auto address = base::IpAddress::parse(name)) return has_any_of({*address});
  // A host in another domain may have our short name. Other names are not resolved, because they may be ssh's aliases.
  return is_same_name(name.substr(0, name.find('.')), short_name) && has_any_of(resolve_host(name));
}

}  // namespace

std::string SurveyedNode::other_program() const {
  if (runs_keepalived) return "runs keepalived";
  if (!page || !page->daemon.version) return {};
  const auto &version = *page->daemon.version;
  const bool is_older = parse_release(version) < parse_release(SEMPERVIVUM_VERSION);
  return is_older ? base::format("runs an older release ({})", version) : "";
}

std::string ctl_command(const Host &host, const Invocation &invocation, std::string_view words) {
  if (invocation.socket.empty()) return base::format("{} {}", host.keepalivedctl(), words);
  return base::format("{} -s {} {}", host.keepalivedctl(), base::shell_quoted(invocation.socket), words);
}

std::string joint_command(const Invocation &invocation, std::string_view words) {
  const auto socket = invocation.socket.empty() ? "" : "-s " + base::for_shell(invocation.socket) + " ";
  return base::format("keepalivedctl {}-H {} {}", socket, base::for_shell(base::join(invocation.hosts, ",")), words);
}

std::string program_on(const Host &host, const Invocation &invocation, bool needs_root) {
  const auto socket = base::for_shell(invocation.socket);
  const bool is_other_user = host.name.contains('@') && !host.name.starts_with("root@");
  return base::format("{}{}keepalivedctl{}", host.is_local ? "" : "ssh " + base::for_shell(host.name) + " ",
                      needs_root && is_other_user ? "sudo " : "",
                      invocation.socket.empty() ? "" : " -s " + (host.is_local ? socket : base::for_shell(socket)));
}

SurveyedNode surveyed_node(Host host, const RemoteRun &run) {
  SurveyedNode node{.host = std::move(host)};
  node.has_keepalivedctl = run.status == exit_yes || run.status == exit_no_answer;
  node.is_reached = node.has_keepalivedctl || run.status == base::command_not_found;
  if (run.status == exit_yes) node.page = record::from_json<daemon::StatusPage>(run.json());
  node.round_trip = run.answered_at - run.started_at;
  if (node.page)
    node.clock_offset = node.page->time - run.answered_at;
  else if (run.status == exit_yes)
    node.why = "its output is not a status page";
  else
    node.why = run.status == base::command_not_found ? no_keepalivedctl : run.failure_reason();
  return node;
}

std::vector<SurveyedNode> survey(const Invocation &invocation, RemoteShells &shells) {
  std::vector<RemoteCommand> commands;
  for (const auto &name : invocation.hosts) {
    const Host host{name, is_local_host(name)};
    commands.push_back({host, ctl_command(host, invocation, "show --json")});
  }
  const auto runs = shells.run(commands, ssh_timeout);
  std::vector<SurveyedNode> nodes;
  for (const auto &[command, answer] : std::views::zip(commands, runs)) {
    auto node = surveyed_node(command.host, answer);
    const auto same = std::ranges::find_if(nodes, [&](const SurveyedNode &one) { return is_same_daemon(one, node); });
    if (same == nodes.end())
      nodes.push_back(std::move(node));
    else
      print_error(base::format("{} is the same node as {}, and is left out\n", node.host.name, same->host.name));
  }
  return nodes;
}

void identify_daemons(std::vector<SurveyedNode> &nodes, const Invocation &invocation, RemoteShells &shells) {
  const auto line_for = [](const SurveyedNode &node) {
    const bool is_known = node.page && node.page->daemon.config_file;
    return node.is_reached && !is_known ? script_command(identify_script) : "";
  };
  const auto answers = run_on_some(nodes, ssh_timeout, line_for, shells);
  for (const auto &[node, answer] : std::views::zip(nodes, answers))
    if (answer && answer->status == 0) read_identity(answer->script_output(), !invocation.socket.empty(), node);
}

std::vector<std::optional<RemoteRun>> run_on_some(const std::vector<SurveyedNode> &nodes, base::Duration limit,
                                                  const std::function<std::string(const SurveyedNode &)> &line_for,
                                                  RemoteShells &shells) {
  std::vector<RemoteCommand> commands;
  std::vector<std::size_t> places;
  for (std::size_t at = 0; at < nodes.size(); ++at) {
    auto line = line_for(nodes[at]);
    if (line.empty()) continue;
    commands.push_back({nodes[at].host, std::move(line)});
    places.push_back(at);
  }
  auto runs = shells.run(commands, limit);
  std::vector<std::optional<RemoteRun>> results(nodes.size());
  for (const auto &[place, answer] : std::views::zip(places, runs)) results[place] = std::move(answer);
  return results;
}

std::string why_unavailable(const SurveyedNode &node) {
  if (!node.is_reached) return "cannot be reached: " + node.why;
  if (node.runs_keepalived) return node.other_program();
  std::string_view why = node.why;
  if (why.starts_with(daemon::unknown_prefix)) why.remove_prefix(daemon::unknown_prefix.size());
  return base::format("does not answer: {}", why);
}

std::string why_not_reloadable(const daemon::StatusPage &page) {
  if (page.daemon.stopping) return "is stopping its daemon";
  const auto hang = std::ranges::find(page.problems, daemon::ProblemKind::process_hangs, &daemon::Problem::kind);
  return hang == page.problems.end() ? "" : "does not answer: " + hang->text;
}

}  // namespace sempervivum::ctl
