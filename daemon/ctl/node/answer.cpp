// keepalivedctl /internal/node: does on this node what a command with --hosts asks for.

#include <netinet/tcp.h>

#include <algorithm>
#include <array>
#include <boost/algorithm/hex.hpp>
#include <cstdio>
#include <expected>
#include <map>
#include <set>
#include <thread>

#include "base/text.hpp"
#include "daemon/api/control_records.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/node/actions.hpp"
#include "daemon/ctl/node/new_clients.hpp"
#include "daemon/ctl/node/request.hpp"
#include "daemon/ctl/node/stopped_peers.hpp"
#include "daemon/ctl/node/tcp_probe.hpp"
#include "daemon/host/net_namespace.hpp"
#include "netlink/sock_diag.hpp"
#include "vrrp/examination/host_facts.hpp"

namespace sempervivum::ctl {
namespace {

/// The command has to renew the other nodes' leases meanwhile.
constexpr std::chrono::seconds max_action_wait{1};
constexpr std::chrono::milliseconds action_poll_pause{10};
constexpr std::chrono::seconds daemon_reply_timeout{4};

using Failure = std::string;

std::expected<std::string, Failure> body_of(Reply reply, const std::string &socket) {
  if (reply.kind != Reply::Kind::answered) return std::unexpected(why_no_reply(reply, socket));
  if (reply.status != 200) return std::unexpected(Failure{base::trimmed(reply.body, "\n")});
  return std::move(reply.body);
}

std::expected<std::string, Failure> post(const std::string &socket, std::string_view path, std::string body = {}) {
  return body_of(send_request({.socket = socket,
                               .target = std::string{path},
                               .method = "POST",
                               .limit = daemon_reply_timeout,
                               .body = std::move(body)}),
                 socket);
}

/// The wait does not renew the lease, so that the leases of all nodes end at the same time.
std::expected<void, Failure> act_on_trial(const std::string &socket, daemon::ReloadTrialRequest request,
                                          daemon::ReloadTrialReply &reply) {
  const auto end = base::Clock::now() + max_action_wait;
  for (;; std::this_thread::sleep_for(action_poll_pause)) {
    const auto body = post(socket, daemon::reload_trial_path, record::to_json(request));
    if (!body) return std::unexpected(body.error());
    reply = daemon::read_request<daemon::ReloadTrialReply>(*body);
    if (!reply.is_busy || base::Clock::now() >= end) return {};
    request.action = daemon::TrialAction::query;
  }
}

std::expected<void, Failure> ask_daemon(const NodeRequest &request, const Invocation &invocation, NodeReply &reply) {
  const auto control = control_socket(invocation.socket);
  if (request.trial)
    if (auto done = act_on_trial(control, *request.trial, reply.trial); !done) return done;
  for (const auto &instance : request.announce)
    if (const auto done = post(control, daemon::announce_path, instance); !done) return std::unexpected(done.error());
  if (request.running_source) {
    const auto source = post(control, daemon::running_source_path);
    if (!source) return std::unexpected(source.error());
    reply.running_source = boost::algorithm::hex(*source);
  }
  if (!request.status) return {};
  const auto socket = status_socket(invocation.socket);
  const auto status = request_status(socket);
  auto page = status_page_in(status);
  if (!page) return std::unexpected(body_of(status, socket).error_or("its status cannot be read"));
  reply.page = std::move(*page);
  return {};
}

/// An IPv6 socket shows an IPv4 address as ::ffff:a.b.c.d.
base::IpAddress without_mapping(const base::IpAddress &address) {
  const bool is_mapped = base::same_prefix(address, base::IpAddress::parse("::ffff:0:0").value_or(address), 96);
  return is_mapped ? base::IpAddress{base::Family::ipv4, address.bytes().last(4)} : address;
}

/// A connection that this host has opened, also one to itself, has no client.
std::optional<std::vector<UsedPort>> find_used_ports() {
  std::set<std::uint16_t> listening;
  for (const auto &listener : vrrp::tcp_listeners()) listening.insert(listener.port);
  auto diag = netlink::SockDiag::open();
  if (!diag) return std::nullopt;
  constexpr netlink::TcpStates states = ~(1U << TCP_LISTEN | 1U << TCP_SYN_RECV | 1U << TCP_SYN_SENT | 1U << TCP_CLOSE);
  constexpr netlink::TcpStates known_states = (2U << TCP_CLOSING) - 1;
  std::map<Endpoint, bool> used;
  for (const auto family : {base::Family::ipv4, base::Family::ipv6}) {
    const auto sockets = diag->tcp_sockets(family, states & known_states);
    if (!sockets) return std::nullopt;
    for (const auto &one : *sockets)
      if (listening.contains(one.local_port()) && one.local_address() != one.remote_address())
        used[{without_mapping(one.local_address()), one.local_port()}] |= one.state == TCP_ESTABLISHED;
  }
  std::vector<UsedPort> ports;
  for (const auto &[endpoint, has_clients] : used) ports.push_back({endpoint, has_clients});
  return ports;
}

std::expected<void, Failure> examine_network(const NodeRequest &request, const Invocation &invocation,
                                             NodeReply &reply) {
  if (!request.status && !request.used_ports && request.probes.empty() && request.former_peers.empty() &&
      request.watched.empty())
    return {};
  if (const auto pid = daemon_pid_for(status_socket(invocation.socket)); pid != 0)
    if (const auto joined = daemon::join_network_namespace(pid); !joined)
      return std::unexpected("cannot " + joined.error().message());
  if (request.status) reply.listeners.assign_range(vrrp::tcp_listeners());
  if (request.used_ports) reply.used_ports = find_used_ports();
  reply.with_clients.assign_range(watch_for_clients(request.watched));
  reply.results = probe_ports(request.probes, request.stays_on_link);
  reply.stopped_peers = find_stopped_peers(request.former_peers);
  return {};
}

}  // namespace

int answer_node_request(const Invocation &invocation) {
  std::string text;
  std::array<char, 4096> buffer{};
  while (const auto size = std::fread(buffer.data(), 1, buffer.size(), stdin)) text.append(buffer.data(), size);
  const auto request = record::from_json<NodeRequest>(text);
  if (!request) return fail_with(exit_usage, "this path is for the commands with --hosts");
  NodeReply reply;
  reply.failure = ask_daemon(*request, invocation, reply)
                      .and_then([&] { return examine_network(*request, invocation, reply); })
                      .error_or("");
  print(record::to_json(reply));
  return exit_yes;
}

}  // namespace sempervivum::ctl
