
#include <algorithm>
#include <array>
#include <cstdio>
#include <thread>

#include "base/format.hpp"
#include "daemon/api/control_records.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/control/actions.hpp"
#include "daemon/ctl/control/drain.hpp"
#include "daemon/options/child.hpp"

namespace sempervivum::ctl {
namespace {

/// Long enough for an IPVS table with thousands of servers.
constexpr std::chrono::seconds server_command_timeout{5};
/// The interval at which --wait polls the connection count.
constexpr std::chrono::milliseconds drain_poll_interval{500};
/// --wait tolerates a daemon that does not reply for this long, as during a restart.
constexpr std::chrono::seconds drain_silence_timeout{30};

constexpr std::array<std::string_view, 3> states{"drain", "off", "ready"};

/// The daemon's reply, or the exit status after a failure.
using Answer = std::expected<daemon::ServerReply, int>;

Answer send_server_state(const Invocation &invocation, std::string_view state) {
  // The daemon must not execute the command after this client has timed out.
  const auto until = base::seconds_since_1970() + base::in_seconds(server_command_timeout);
  const daemon::ServerRequest request{.state = std::string{state},
                                      .service = invocation.arguments[1],
                                      .server = invocation.arguments[2],
                                      .force = invocation.force,
                                      .until = until};
  const auto limit = server_command_timeout + std::chrono::seconds{1};
  const auto body =
      send_command({.path = daemon::server_path, .body = daemon::request_body(request), .limit = limit}, invocation);
  if (!body) return std::unexpected(body.error());
  daemon::ServerReply reply;
  record::read_object(*body, reply);
  return reply;
}

void print_server_state(const Invocation &invocation, const daemon::ServerReply &answer) {
  if (invocation.format != Format::text) return print(record::to_json(answer));
  const auto by = answer.changed || !answer.by ? std::string{} : ", by " + *answer.by;
  print(base::format("{} of {}: {}{}{}\n", answer.server, answer.service, answer.state,
                     answer.changed ? "" : " already", by));
  std::fflush(stdout);
}

Drain poll_drain(const Invocation &invocation, const daemon::ServerReply &answer) {
  const auto reply = request_status(status_socket(invocation.socket));
  if (reply.kind != Reply::Kind::answered || reply.status != 200) return {};
  const auto page = status_page_in(reply).value_or(daemon::StatusPage{});
  return drain_of(page, answer.service, answer.server);
}

/// Polls until the drain has a result or a timeout expires.
Drain wait_for_drain(const Invocation &invocation, const daemon::ServerReply &answer) {
  const auto begun = base::Clock::now();
  auto last_reply = begun;
  bool was_busy = false;
  while (true) {
    const auto drain = poll_drain(invocation, answer);
    // A server that was not in IPVS when the wait began had no connections to lose.
    if (drain.kind == Drain::Kind::failed && !was_busy) return {Drain::Kind::empty};
    was_busy = was_busy || drain.kind == Drain::Kind::busy;
    const auto now = base::Clock::now();
    if (drain.kind != Drain::Kind::unknown) last_reply = now;
    const bool open = drain.kind == Drain::Kind::busy || drain.kind == Drain::Kind::unknown;
    if (!open || now - begun >= *invocation.wait || now - last_reply >= drain_silence_timeout) return drain;
    std::this_thread::sleep_for(std::min<base::Duration>(drain_poll_interval, *invocation.wait - (now - begun)));
  }
}

std::string remaining_connections(const Drain &drain) {
  if (drain.active > 0) return base::format("{} connections are still active", drain.active);
  return base::format("persistence still sends {} clients to the server, until their persistence_timeout ends",
                      drain.persistent);
}

int report_drain_result(const Invocation &invocation, const Drain &drain) {
  switch (drain.kind) {
    case Drain::Kind::empty:
      if (invocation.format == Format::text) print("no connection is active\n");
      return exit_yes;
    case Drain::Kind::busy: return fail_with(exit_no, remaining_connections(drain));
    case Drain::Kind::failed:
      return fail_with(exit_no, "the server's check has failed, and it was removed from IPVS with its connections");
    case Drain::Kind::gone: return fail_with(exit_no, "a reload has removed the server meanwhile");
    case Drain::Kind::ready_again: return fail_with(exit_no, "another command has set the server to ready meanwhile");
    case Drain::Kind::uncounted: return fail_with(exit_no_answer, "cannot read the connection count from the kernel");
    case Drain::Kind::unknown: break;
  }
  return fail_with(exit_no_answer, "keepalived does not report the connection count; the override stays in effect");
}

Drain drain_of_server(const daemon::ServiceReport &service, const daemon::ServerReport &server) {
  if (!server.order) return {Drain::Kind::ready_again};
  if (!server.active) return {Drain::Kind::uncounted};
  if (server.state == daemon::ServerState::down && !server.in_table.value_or(true)) return {Drain::Kind::failed};
  // IPVS counts every UDP flow as inactive. So it does a closed TCP connection for minutes, which must not be awaited.
  const bool is_udp = service.mark_protocol.value_or(service.protocol.value_or("")) == "udp";
  const auto active = *server.active + (is_udp ? server.inactive.value_or(0) : 0);
  const auto persistent = server.persistent.value_or(0);
  return {active + persistent > 0 ? Drain::Kind::busy : Drain::Kind::empty, active, persistent};
}

}  // namespace

Drain drain_of(const daemon::StatusPage &page, std::string_view service, std::string_view server) {
  const auto process = std::ranges::find(page.processes, daemon::checkers_child, &daemon::ProcessReport::name);
  if (process == page.processes.end() || !process->started || process->silent_for) return {Drain::Kind::unknown};
  // The virtual servers of one group have the same name.
  for (const auto &candidate : page.services)
    for (const auto &member : candidate.servers)
      if (candidate.service == service && member.server == server) return drain_of_server(candidate, member);
  return {Drain::Kind::gone};
}

int server(const Invocation &invocation) {
  const std::string_view state = invocation.arguments.front();
  if (!std::ranges::contains(states, state))
    return fail_with(exit_usage, base::format("a server can be drain, off or ready, not '{}'", state));
  const bool waits = invocation.wait && state != "ready";
  // With --wait, `off` first drains the server, so that its connections can finish.
  auto answer = send_server_state(invocation, waits ? "drain" : state);
  if (!answer) return answer.error();
  print_server_state(invocation, *answer);
  if (!waits) return exit_yes;
  const auto drain = wait_for_drain(invocation, *answer);
  const bool override_applies =
      drain.kind == Drain::Kind::empty || drain.kind == Drain::Kind::busy || drain.kind == Drain::Kind::failed;
  if (state == "off" && override_applies) {
    answer = send_server_state(invocation, state);
    if (!answer) return answer.error();
    print_server_state(invocation, *answer);
  }
  return report_drain_result(invocation, drain);
}

}  // namespace sempervivum::ctl
