#include "daemon/ctl/actions.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <boost/json/serialize.hpp>
#include <cstdio>
#include <string>

#include "base/host_name.hpp"
#include "daemon/ctl/client.hpp"
#include "daemon/status/health.hpp"
#include "daemon/status/json.hpp"
#include "daemon/status/report_names.hpp"
#include "daemon/status/routes.hpp"

namespace sempervivum::ctl {
namespace {

namespace json = boost::json;

/// What the daemon answers to `target`; otherwise says why there is nothing, and returns nothing.
std::optional<std::string> fetch(const Invocation &invocation, const std::string &target) {
  const auto socket = status_socket(invocation.socket);
  const auto reply = ask({.socket = socket, .target = target});
  if (reply.kind == Reply::Kind::answered && reply.status == 200) return reply.body;
  const auto why = reply.kind == Reply::Kind::answered ? reply.body : absence(reply, socket) + "\n";
  const auto line = fmt::format("UNKNOWN, {}", why);
  // Monitoring reads the first line of what is printed.
  print(target == "/v1/status" ? line : "");
  if (target != "/v1/status") complain(line);
  return std::nullopt;
}

std::optional<json::object> fetch_page(const Invocation &invocation) {
  const auto body = fetch(invocation, "/v1/status");
  if (!body) return std::nullopt;
  return as_object(read_json(*body));
}

std::string title(const json::object &page) {
  const auto node = text_of(page, "node");
  return fmt::format("{}: {}\n", node.empty() ? base::short_host_name() : node, daemon::headline(page));
}

int level_of(const json::object &page) {
  constexpr std::array<std::string_view, 3> levels{"ok", "warning", "critical"};
  for (int at = 0; at < static_cast<int>(levels.size()); ++at)
    if (text_of(page, "health") == levels[static_cast<std::size_t>(at)]) return at;
  return exit_no_answer;
}

}  // namespace

int show(const Invocation &invocation) {
  if (!invocation.hosts.empty()) return show_hosts(invocation);
  if (invocation.format == Format::json_dump) {
    const auto dump = fetch(invocation, fmt::format("/{}", daemon::json_dump_name));
    if (dump) print(*dump);
    return dump ? exit_yes : exit_no_answer;
  }
  const auto page = fetch_page(invocation);
  if (!page) return exit_no_answer;
  if (invocation.format == Format::json) return print_json(*page), exit_yes;
  auto style = invocation.style;
  style.only = invocation.arguments;
  const auto table = instance_table(*page, style);
  if (!style.csv) print(title(*page));
  print(table);
  if (!table.empty() || style.only.empty()) return exit_yes;
  return complain("no instance and no address is called so\n"), exit_no;
}

int health(const Invocation &invocation) {
  if (!invocation.hosts.empty()) return health_of_hosts(invocation);
  const std::string which = invocation.arguments.empty() ? "" : invocation.arguments.front();
  if (!which.empty() && which != "live" && which != "ready")
    return give_up(exit_no_answer, fmt::format("health is live or ready, not '{}'", which));
  const auto page = fetch_page(invocation);
  if (!page) return exit_no_answer;
  if (invocation.format != Format::text) {
    json::object told;
    for (const char *key : {"node", "health", "live", "ready", "problems"})
      told[key] = page->contains(key) ? page->at(key) : nullptr;
    print_json(told);
  } else {
    print(daemon::headline(*page) + "\n");
    const auto &problems = array_of(*page, "problems");
    for (std::size_t at = 1; at < problems.size(); ++at)
      print(fmt::format("{}\n", text_of(as_object(problems[at]), "text")));
  }
  if (which.empty()) return level_of(*page);
  return truth_of(*page, which).value_or(false) ? exit_yes : exit_no;
}

int master(const Invocation &invocation) {
  const auto &name = invocation.arguments.front();
  const auto page = fetch_page(invocation);
  if (!page) return exit_no_answer;
  const auto state = daemon::state_of(*page, name);
  if (!truth_of(*page, "live").value_or(false)) return print(daemon::headline(*page) + "\n"), exit_no_answer;
  if (state.empty()) return complain(fmt::format("no instance and no address is called {}\n", name)), exit_usage;
  if (invocation.format == Format::text)
    print(fmt::format("{}\n", state));
  else
    print_json(json::object{{"name", name}, {"state", state}, {"master", state == "MASTER"}});
  return state == "MASTER" ? exit_yes : exit_no;
}

int servers(const Invocation &invocation) {
  const auto page = fetch_page(invocation);
  if (!page) return exit_no_answer;
  if (invocation.format != Format::text)
    return print_json(page->contains("services") ? page->at("services") : json::array{}), exit_yes;
  if (!invocation.style.csv) print(title(*page));
  print(server_table(*page, invocation.style));
  return exit_yes;
}

}  // namespace sempervivum::ctl
