#include "vrrp/kernel/stale_connections.hpp"

#include <algorithm>
#include <array>
#include <boost/endian/conversion.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

namespace sempervivum::vrrp {
namespace {

/// An address, and a port in network byte order.
using TcpEnd = std::pair<base::IpAddress, std::uint16_t>;

base::IpAddress without_ipv4_mapping(const base::IpAddress &address) {
  constexpr std::array<std::uint8_t, 12> mapped{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
  const auto bytes = address.bytes();
  if (address.family() == base::Family::ipv4 ||
      !std::ranges::equal(bytes.first(mapped.size()), std::as_bytes(std::span{mapped})))
    return address;
  return {base::Family::ipv4, bytes.subspan(mapped.size())};
}

TcpEnd local_end(const netlink::TcpSocket &socket) {
  return {without_ipv4_mapping(socket.local_address()), socket.id.idiag_sport};
}

TcpEnd remote_end(const netlink::TcpSocket &socket) {
  return {without_ipv4_mapping(socket.remote_address()), socket.id.idiag_dport};
}

bool belongs_to(const SshLogin &login, const TcpEnd &local, const TcpEnd &remote) {
  const TcpEnd client{without_ipv4_mapping(login.client), boost::endian::native_to_big(login.client_port)};
  const TcpEnd server{without_ipv4_mapping(login.server), boost::endian::native_to_big(login.server_port)};
  return (local == server && remote == client) || (local == client && remote == server);
}

}  // namespace

std::vector<StaleConnection> stale_connections(std::span<const netlink::TcpSocket> sockets,
                                               const std::set<base::IpAddress> &vips,
                                               const std::set<base::InterfaceIndex> &vmacs,
                                               std::span<const SshLogin> logins) {
  std::map<std::pair<TcpEnd, TcpEnd>, const netlink::TcpSocket *> towards_vips;
  for (const auto &socket : sockets)
    if (const auto remote = remote_end(socket); vips.contains(remote.first))
      towards_vips.emplace(std::pair{local_end(socket), remote}, &socket);
  std::vector<StaleConnection> found;
  for (const auto &socket : sockets) {
    const auto local = local_end(socket);
    if (!vips.contains(local.first)) continue;
    const auto remote = remote_end(socket);
    if (std::ranges::any_of(logins, [&](const SshLogin &login) { return belongs_to(login, local, remote); })) continue;
    const bool is_ipv4 = local.first.family() == base::Family::ipv4;
    const bool on_vmac = vmacs.contains(base::InterfaceIndex{socket.id.idiag_if});
    if (on_vmac && !is_ipv4) continue;
    const auto peer = towards_vips.find({remote, local});
    if (peer == towards_vips.end())
      found.push_back({.vip = local.first, .peer = remote.first, .socket = socket, .needs_route = is_ipv4 && !on_vmac});
    // If both ends have a VIP, the lower one stands for the connection.
    else if (!vips.contains(remote.first) || local <= remote)
      found.push_back({.vip = local.first, .peer = remote.first, .socket = socket, .other_end = *peer->second});
  }
  return found;
}

}  // namespace sempervivum::vrrp
