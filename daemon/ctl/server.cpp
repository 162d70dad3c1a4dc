#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <cstdio>
#include <thread>

#include "daemon/api/json.hpp"
#include "daemon/ctl/actions.hpp"
#include "daemon/ctl/client.hpp"
#include "daemon/ctl/drain.hpp"

namespace sempervivum::ctl {
namespace {

namespace json = boost::json;

/// For the kernel's table, of thousands.
constexpr std::chrono::seconds longest_order{5};
/// Between two looks at the connections.
constexpr std::chrono::milliseconds pause{500};
/// For a daemon that is restarted meanwhile.
constexpr std::chrono::seconds longest_silence{30};

constexpr std::array<std::string_view, 3> states{"drain", "off", "ready"};

/// The daemon's answer, or the status to leave with.
using Answer = base::Expected<json::object, int>;

Answer order(const Invocation &invocation, std::string_view state) {
  // Once nobody waits for it any more it must not happen.
  const auto until = base::seconds_since_1970() + base::in_seconds(longest_order);
  return give({.path = "/v1/server",
               .body = {{"state", state},
                        {"service", invocation.arguments[1]},
                        {"server", invocation.arguments[2]},
                        {"force", invocation.force},
                        {"until", until}},
               .limit = longest_order + std::chrono::seconds{1}},
              invocation);
}

void tell(const Invocation &invocation, const json::object &answer) {
  if (invocation.format != Format::text) return print_json(answer);
  const auto by = text_of(answer, "by");
  const bool news = truth_of(answer, "changed").value_or(true);
  print(fmt::format("{} of {}: {}{}{}\n", text_of(answer, "server"), text_of(answer, "service"),
                    text_of(answer, "state"), news ? "" : " already",
                    news || by.empty() ? "" : fmt::format(", by {}", by)));
  std::fflush(stdout);
}

Drain look(const Invocation &invocation, const json::object &answer) {
  const auto reply = ask({.socket = status_socket(invocation.socket), .target = "/v1/status"});
  if (reply.kind != Reply::Kind::answered || reply.status != 200) return {};
  const auto page = record::from_json<daemon::StatusPage>(reply.body).value_or(daemon::StatusPage{});
  return drain_of(page, text_of(answer, "service"), text_of(answer, "server"));
}

/// Until there is something to say, or the time is over.
Drain wait(const Invocation &invocation, const json::object &answer) {
  const auto begun = base::Clock::now();
  auto heard = begun;
  bool was_busy = false;
  while (true) {
    const auto drain = look(invocation, answer);
    // A server that was out of the table from the beginning has had no connections to lose.
    if (drain.kind == Drain::Kind::failed && !was_busy) return {Drain::Kind::empty};
    was_busy = was_busy || drain.kind == Drain::Kind::busy;
    const auto now = base::Clock::now();
    if (drain.kind != Drain::Kind::unknown) heard = now;
    const bool open = drain.kind == Drain::Kind::busy || drain.kind == Drain::Kind::unknown;
    if (!open || now - begun >= *invocation.wait || now - heard >= longest_silence) return drain;
    std::this_thread::sleep_for(std::min<base::Duration>(pause, *invocation.wait - (now - begun)));
  }
}

std::string what_is_left(const Drain &drain) {
  if (drain.active > 0) return fmt::format("{} connections are still active", drain.active);
  return fmt::format("persistence still sends {} clients to the server, until their persistence_timeout ends",
                     drain.persistent);
}

int tell_end(const Drain &drain) {
  switch (drain.kind) {
    case Drain::Kind::empty: print("no connection is active\n"); return exit_yes;
    case Drain::Kind::busy: return give_up(exit_no, what_is_left(drain));
    case Drain::Kind::failed:
      return give_up(exit_no, "the server's check has failed, and it has left the table with its connections");
    case Drain::Kind::gone: return give_up(exit_no, "a reload has removed the server meanwhile");
    case Drain::Kind::taken_back: return give_up(exit_no, "somebody has made the server ready again meanwhile");
    case Drain::Kind::uncounted:
      return give_up(exit_no_answer, "the kernel does not say how many connections there are");
    case Drain::Kind::unknown: break;
  }
  return give_up(exit_no_answer,
                 "keepalived does not say how many connections there are; what was ordered still holds");
}

Drain drain_of_server(const daemon::ServiceReport &service, const daemon::ServerReport &server) {
  if (!server.order) return {Drain::Kind::taken_back};
  if (!server.active) return {Drain::Kind::uncounted};
  if (server.state == daemon::ServerState::down && !server.in_table.value_or(true)) return {Drain::Kind::failed};
  // IPVS counts every UDP flow as inactive.
  const auto active = *server.active + (service.protocol.value_or("") == "udp" ? server.inactive.value_or(0) : 0);
  const auto persistent = server.persistent.value_or(0);
  return {active + persistent > 0 ? Drain::Kind::busy : Drain::Kind::empty, active, persistent};
}

}  // namespace

Drain drain_of(const daemon::StatusPage &page, std::string_view service, std::string_view server) {
  const auto process = std::ranges::find(page.processes, std::string_view{"checkers"}, &daemon::ProcessReport::name);
  if (process == page.processes.end() || !process->started || process->silent_for) return {Drain::Kind::unknown};
  // The virtual servers of one group have the same name.
  for (const auto &candidate : page.services)
    for (const auto &member : candidate.servers)
      if (candidate.service == service && member.server == server) return drain_of_server(candidate, member);
  return {Drain::Kind::gone};
}

int server(const Invocation &invocation) {
  const std::string_view state = invocation.arguments.front();
  if (std::ranges::find(states, state) == states.end())
    return give_up(exit_usage, fmt::format("a server can be drain, off or ready, not '{}'", state));
  const bool waits = invocation.wait && state != "ready";
  // Whoever waits lets the connections end before the server is taken out.
  auto answer = order(invocation, waits ? "drain" : state);
  if (!answer) return answer.error();
  tell(invocation, *answer);
  if (!waits) return exit_yes;
  const auto drain = wait(invocation, *answer);
  const bool ours =
      drain.kind == Drain::Kind::empty || drain.kind == Drain::Kind::busy || drain.kind == Drain::Kind::failed;
  if (state == "off" && ours) {
    answer = order(invocation, state);
    if (!answer) return answer.error();
    tell(invocation, *answer);
  }
  return tell_end(drain);
}

}  // namespace sempervivum::ctl
