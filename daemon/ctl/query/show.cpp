#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <string>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/host_name.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/api/health.hpp"
#include "daemon/api/record.hpp"
#include "daemon/api/routes.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/problem_kinds.hpp"
#include "daemon/ctl/query/actions.hpp"

namespace sempervivum::ctl {

/// The output of `health --json`.
struct HealthOutput {
  std::string node;
  daemon::HealthLevel health;
  bool live, ready;
  std::vector<daemon::Problem> problems;
};
BOOST_DESCRIBE_STRUCT(HealthOutput, (), (node, health, live, ready, problems))

/// The output of `master --json`.
struct MasterOutput {
  std::string name;
  vrrp::State state;
  bool master;
};
BOOST_DESCRIBE_STRUCT(MasterOutput, (), (name, state, master))

namespace {

/// Returns the body of the daemon's reply to `target`. On failure it prints the reason with `report`, and returns
/// nothing.
std::optional<std::string> fetch(const Invocation &invocation, std::string_view target,
                                 void (*report)(std::string_view)) {
  const auto socket = status_socket(invocation.socket);
  const auto reply = send_request({.socket = socket, .target = std::string{target}});
  if (reply.kind == Reply::Kind::answered && reply.status == 200) return reply.body;
  const auto why = reply.kind == Reply::Kind::answered ? reply.body : why_no_reply(reply, socket) + "\n";
  report(base::format("{}{}", daemon::unknown_prefix, why));
  return std::nullopt;
}

std::optional<daemon::StatusPage> fetch_page(const Invocation &invocation) {
  // Monitoring reads the first line of standard output, so a failure is reported there.
  return fetch(invocation, daemon::status_path, print).transform([](const auto &body) {
    return record::from_json<daemon::StatusPage>(body).value_or(daemon::StatusPage{});
  });
}

std::string title(const daemon::StatusPage &page) {
  return base::format("{}: {}\n", page.node.empty() ? base::short_host_name() : page.node, daemon::headline(page));
}

/// Returns a line for each problem that neither the title nor the table of instances shows.
std::string other_problems(const daemon::StatusPage &page) {
  constexpr std::size_t max_listed = 5;
  std::string text;
  std::size_t count = 0;
  for (std::size_t at = 1; at < page.problems.size(); ++at)
    if (traits_of(page.problems[at].kind).display == ProblemTraits::Display::as_line && ++count <= max_listed)
      text += base::format("also: {}\n", base::for_terminal(page.problems[at].text));
  if (count > max_listed) text += base::format("and {} more ('keepalivedctl health' lists them)\n", count - max_listed);
  return text;
}

}  // namespace

int show(const Invocation &invocation) {
  if (invocation.format == Format::json_dump) {
    const auto dump = fetch(invocation, std::string{daemon::json_dump_path}, print_error);
    if (dump) print(*dump);
    return dump ? exit_yes : exit_no_answer;
  }
  auto page = fetch_page(invocation);
  if (!page) return exit_no_answer;
  auto style = invocation.style;
  style.only = invocation.arguments;
  const bool has_title = invocation.format == Format::text && !style.csv;
  if (has_title) print(title(*page));
  std::erase_if(page->instances, [&](const vrrp::InstanceStatus &one) { return !is_wanted(one, style.only); });
  print(invocation.format == Format::json ? record::to_json(*page) : instance_table(*page, style));
  if (has_title && style.only.empty()) print(other_problems(*page));
  if (!page->instances.empty() || style.only.empty()) return exit_yes;
  return unknown_name(exit_no, style.only.front());
}

int health(const Invocation &invocation) {
  const std::string which = invocation.arguments.empty() ? "" : invocation.arguments.front();
  if (!which.empty() && which != "live" && which != "ready")
    return fail_with(exit_no_answer, base::format("health takes live or ready, not '{}'", which));
  const auto page = fetch_page(invocation);
  if (!page) return exit_no_answer;
  if (invocation.format != Format::text) {
    print(record::to_json(HealthOutput{page->node, page->health, page->live, page->ready, page->problems}));
  } else {
    print(daemon::headline(*page) + "\n");
    for (std::size_t at = 1; at < page->problems.size(); ++at) print(page->problems[at].text + "\n");
  }
  if (which.empty()) return static_cast<int>(page->health);
  return (which == "live" ? page->live : page->ready) ? exit_yes : exit_no;
}

int master(const Invocation &invocation) {
  const auto &name = invocation.arguments.front();
  const auto page = fetch_page(invocation);
  if (!page) return exit_no_answer;
  const auto state = daemon::state_of(*page, name);
  if (!page->live) {
    print(daemon::headline(*page) + "\n");
    return exit_no_answer;
  }
  if (!state) return unknown_name(exit_usage, name);
  const MasterOutput output{name, *state, state == vrrp::State::master};
  print(invocation.format == Format::text ? record::to_text(*state) + "\n" : record::to_json(output));
  return output.master ? exit_yes : exit_no;
}

int servers(const Invocation &invocation) {
  const auto page = fetch_page(invocation);
  if (!page) return exit_no_answer;
  if (invocation.format != Format::text) {
    print(record::to_json(page->services));
    return exit_yes;
  }
  if (!invocation.style.csv) print(title(*page));
  print(server_table(*page, invocation.style));
  return exit_yes;
}

}  // namespace sempervivum::ctl
