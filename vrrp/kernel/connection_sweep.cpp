#include "vrrp/kernel/connection_sweep.hpp"

#include <netinet/tcp.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/system/system_error.hpp>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <iterator>
#include <new>
#include <span>
#include <tuple>

#include "netlink/address.hpp"
#include "netlink/channel.hpp"
#include "netlink/sock_destroy.hpp"
#include "netlink/socket.hpp"
#include "vrrp/kernel/reset_routes.hpp"

namespace sempervivum::vrrp {
namespace {

/// While a VIP has a local route, this host's own packets for it do not reach the new master.
constexpr std::chrono::seconds max_route_lifetime{1};
constexpr std::size_t connections_per_batch = 256;
constexpr netlink::TcpStates connected_states = 1U << TCP_ESTABLISHED | 1U << TCP_SYN_SENT | 1U << TCP_SYN_RECV |
                                                1U << TCP_FIN_WAIT1 | 1U << TCP_FIN_WAIT2 | 1U << TCP_CLOSE_WAIT |
                                                1U << TCP_LAST_ACK | 1U << TCP_CLOSING;
/// In the other states the kernel ends a socket without a reset.
constexpr netlink::TcpStates states_with_reset =
    1U << TCP_ESTABLISHED | 1U << TCP_FIN_WAIT1 | 1U << TCP_FIN_WAIT2 | 1U << TCP_CLOSE_WAIT;

/// A netlink socket that waits for the kernel's replies.
class BlockingNetlink {
 public:
  explicit BlockingNetlink(int bus) : socket_{netlink::Socket::open(io_, {.bus = bus, .keeps_unsent = false})} {}

  /// Returns the requests that have failed.
  base::SystemResult<std::vector<netlink::RequestError>> execute(netlink::Batch batch) {
    if (!socket_) return std::unexpected(socket_.error());
    std::vector<netlink::RequestError> failed;
    bool answered = false;
    socket_->send(std::move(batch), [&](std::span<const netlink::RequestError> errors) {
      failed.assign_range(errors);
      answered = true;
    });
    io_.restart();
    while (!answered && io_.run_one() != 0) continue;
    return failed;
  }

  /// Returns the first error other than `harmless`.
  base::SystemResult<void> execute(netlink::Batch batch, int harmless, const char *action) {
    const auto failed = execute(std::move(batch));
    if (!failed) return std::unexpected(base::SystemError{failed.error().code, action});
    for (const auto &error : *failed)
      if (error.code != harmless) return std::unexpected(base::SystemError{error.code, action});
    return {};
  }

 private:
  boost::asio::io_context io_{1};
  base::SystemResult<netlink::Socket> socket_;
};

/// Finds out whether resets can be sent. The kernel does not report a reset that it has dropped for lack of a route, as
/// when the route to the clients has gone with the VIP.
class ResetPaths {
 public:
  /// Fails only transiently.
  base::SystemResult<bool> has_path(const StaleConnection &connection) {
    if (connection.other_end) return true;
    const base::InterfaceIndex link{connection.socket.id.idiag_if};
    const Path path{connection.vip, connection.peer, link};
    if (const auto known = known_.find(path); known != known_.end()) return known->second;
    if (!channel_) return std::unexpected(channel_.error());
    netlink::Batch request;
    netlink::get_route(request, connection.vip, connection.peer, link);
    const auto found = netlink::request_and_wait(*channel_, std::move(request), [](const netlink::Message &) {});
    if (netlink::failed_transiently(found)) return std::unexpected(found.error());
    return known_[path] = found.has_value();
  }

 private:
  using Path = std::tuple<base::IpAddress, base::IpAddress, base::InterfaceIndex>;
  static constexpr int buffer_bytes = 1 << 16;

  base::SystemResult<netlink::Channel> channel_ = netlink::Channel::open(NETLINK_ROUTE, buffer_bytes);
  std::map<Path, bool> known_;
};

/// A lack of memory or of descriptors, which Asio reports by an exception, must not cost the VIPs or leave a route.
base::SystemResult<void> without_exceptions(const std::function<base::SystemResult<void>()> &work) try {
  return work();
} catch (const boost::system::system_error &error) {
  return std::unexpected(base::SystemError{error.code().value(), "wait for netlink"});
} catch (const std::bad_alloc &) {
  return std::unexpected(base::SystemError{ENOMEM, "list the connections"});
}

/// A kernel that can end sockets reports that this one does not exist.
base::SystemResult<void> check_sock_destroy() {
  netlink::Batch batch;
  netlink::destroy_tcp_socket(batch, {});
  return BlockingNetlink{NETLINK_SOCK_DIAG}.execute(std::move(batch), ENOENT,
                                                    "end sockets (SOCK_DESTROY, CONFIG_INET_DIAG_DESTROY)");
}

/// The kernel is asked, because the monitor may not have read the removals yet.
base::SystemResult<void> erase_host_addresses(std::set<base::IpAddress> &addresses) {
  constexpr int buffer_bytes = 1 << 16;
  auto channel = netlink::Channel::open(NETLINK_ROUTE, buffer_bytes);
  if (!channel) return std::unexpected(channel.error());
  netlink::Batch dump;
  netlink::dump_addresses(dump);
  return netlink::request_and_wait(*channel, std::move(dump), [&addresses](const netlink::Message &message) {
    if (const auto present = netlink::parse_address(message)) addresses.erase(present->address);
  });
}

}  // namespace

base::SystemResult<void> ConnectionSweep::find() {
  if (auto possible = without_exceptions(check_sock_destroy); !possible) return possible;
  return without_exceptions([this] { return list(); });
}

base::SystemResult<void> ConnectionSweep::list() {
  found_.clear();
  std::erase_if(vips_, is_back_);
  if (auto erased = erase_host_addresses(vips_); !erased || vips_.empty()) return erased;
  auto diag = netlink::SockDiag::open();
  if (!diag) return std::unexpected(diag.error());
  std::vector<netlink::TcpSocket> sockets;
  for (const auto family : {base::Family::ipv4, base::Family::ipv6}) {
    const auto listed = diag->tcp_sockets(family, connected_states);
    if (!listed) return std::unexpected(listed.error());
    sockets.append_range(*listed);
  }
  found_ = stale_connections(sockets, vips_, vmacs_, logins_);
  return {};
}

bool ConnectionSweep::needs_routes() const { return std::ranges::any_of(found_, &StaleConnection::needs_route); }

// Clients on this host come last: while the routes exist, they would connect to this host again. The second list also
// has the connections that were accepted in that time.
base::SystemResult<void> ConnectionSweep::end(bool use_routes) {
  base::SystemResult<void> routed;
  if (use_routes) {
    routed = without_exceptions([this] { return end_with_routes(); });
    if (netlink::failed_transiently(routed)) return routed;
    if (auto listed = without_exceptions([this] { return list(); }); !listed) return listed;
  }
  const auto destroyed = without_exceptions([this] { return destroy(found_, base::Instant::max()); });
  return routed ? destroyed : routed;
}

base::SystemResult<void> ConnectionSweep::end_with_routes() {
  std::vector<StaleConnection> remote;
  std::ranges::copy_if(found_, std::back_inserter(remote), &StaleConnection::needs_route);
  std::set<base::IpAddress> sources;
  netlink::Batch additions;
  netlink::Batch removals;
  for (const auto &connection : remote) {
    if (!sources.insert(connection.vip).second) continue;
    netlink::add_route(additions, reset_route(connection.vip), netlink::RouteInsert::add);
    netlink::remove_route(removals, reset_route(connection.vip));
  }
  BlockingNetlink routing{NETLINK_ROUTE};
  may_have_routes_ = true;
  auto added = routing.execute(std::move(additions), EEXIST, "add a local route for a VIP");
  // Without its route a connection would end without a reset, so it is left for the next attempt.
  const auto destroyed = netlink::failed_transiently(added) ? added : without_exceptions([&] {
    return destroy(remote, base::Clock::now() + max_route_lifetime);
  });
  const auto removed = routing.execute(std::move(removals), ESRCH, "remove the local route of a VIP");
  may_have_routes_ = !removed;
  if (!added) return added;
  return removed ? destroyed : removed;
}

// A request fails if its socket has ended meanwhile. That connection is not counted.
base::SystemResult<void> ConnectionSweep::destroy(const std::vector<StaleConnection> &connections,
                                                  base::Instant deadline) {
  BlockingNetlink diag{NETLINK_SOCK_DIAG};
  ResetPaths paths;
  for (auto next = connections.begin(); next != connections.end() && base::Clock::now() < deadline;) {
    netlink::Batch batch;
    // The VIP of each request, and whether its peer gets a reset.
    std::map<std::size_t, std::pair<base::IpAddress, bool>> counted;
    for (; next != connections.end() && batch.size() < connections_per_batch; ++next) {
      if (is_back_(next->vip)) continue;
      const auto has_path = paths.has_path(*next);
      if (!has_path) return std::unexpected(has_path.error());
      if ((states_with_reset >> next->socket.state & 1U) != 0) counted.try_emplace(batch.size(), next->vip, *has_path);
      netlink::destroy_tcp_socket(batch, next->socket);
      if (next->other_end) netlink::destroy_tcp_socket(batch, *next->other_end);
    }
    const auto failed = diag.execute(std::move(batch));
    if (!failed) return std::unexpected(failed.error());
    for (const auto &error : *failed) counted.erase(error.index);
    for (const auto &[request, result] : counted) {
      auto &ended = ended_[result.first];
      ++(result.second ? ended.reset : ended.not_reset);
    }
    if (const auto lost = std::ranges::find_if(*failed, netlink::is_transient, &netlink::RequestError::code);
        lost != failed->end())
      return std::unexpected(base::SystemError{lost->code, "end sockets"});
  }
  return {};
}

}  // namespace sempervivum::vrrp
