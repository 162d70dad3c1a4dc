// The selection of the connections that VIPs have left behind.
#include "vrrp/kernel/stale_connections.hpp"

#include <arpa/inet.h>

#include <cstdint>
#include <cstring>
#include <vector>

#include "catch.hpp"

namespace stale_connections_test {

using namespace sempervivum;

namespace {

constexpr std::uint32_t vmac = 7;

base::IpAddress ip(const char *text) { return base::IpAddress::parse(text).value(); }

netlink::TcpSocket tcp(const char *local, std::uint16_t local_port, const char *remote, std::uint16_t remote_port,
                       std::uint32_t device = 0) {
  const auto from = ip(local);
  const auto to = ip(remote);
  netlink::TcpSocket socket{.family = from.family()};
  std::memcpy(socket.id.idiag_src, from.bytes().data(), from.bytes().size());
  std::memcpy(socket.id.idiag_dst, to.bytes().data(), to.bytes().size());
  socket.id.idiag_sport = local_port;
  socket.id.idiag_dport = remote_port;
  socket.id.idiag_if = device;
  return socket;
}

std::vector<vrrp::StaleConnection> stale_among(const std::vector<netlink::TcpSocket> &sockets) {
  return vrrp::stale_connections(sockets, {ip("10.0.0.100"), ip("fd00::100")}, {base::InterfaceIndex{vmac}});
}

}  // namespace

TEST_CASE("a connection is stale only if its local address is a VIP") {
  CHECK(stale_among({tcp("10.0.0.7", 80, "10.0.0.9", 5000), tcp("10.0.0.7", 5000, "10.0.0.100", 80),
                     tcp("fd00::7", 80, "fd00::9", 5000), tcp("::10.0.0.100", 80, "fd00::9", 5000)})
            .empty());
}

TEST_CASE("a stale IPv4 connection needs the route, also on an IPv6 socket, and an IPv6 one does not") {
  const auto found =
      stale_among({tcp("10.0.0.100", 80, "10.0.0.9", 5000), tcp("::ffff:10.0.0.100", 81, "::ffff:10.0.0.9", 5000),
                   tcp("fd00::100", 80, "fd00::9", 5000)});
  REQUIRE(found.size() == 3);
  CHECK(found[0].needs_route);
  CHECK(found[1].needs_route);
  CHECK(found[1].vip == ip("10.0.0.100"));
  CHECK_FALSE(found[2].needs_route);
}

TEST_CASE("a stale connection within the host is listed once, with both sockets") {
  const auto *client = GENERATE(as<const char *>{}, "10.0.0.7", "10.0.0.100");
  const auto found = stale_among({tcp(client, 5000, "10.0.0.100", 80), tcp("10.0.0.100", 80, client, 5000)});
  REQUIRE(found.size() == 1);
  CHECK_FALSE(found[0].needs_route);
  CHECK(found[0].socket.id.idiag_sport == 80);
  CHECK(found[0].other_end.value().id.idiag_sport == 5000);
}

TEST_CASE("a stale connection that is bound to a VMAC sends no reset") {
  const auto found =
      stale_among({tcp("10.0.0.100", 80, "10.0.0.9", 5000, vmac), tcp("fd00::100", 80, "fd00::9", 5000, vmac),
                   tcp("10.0.0.100", 81, "10.0.0.9", 5000, vmac + 1)});
  REQUIRE(found.size() == 2);
  CHECK_FALSE(found[0].needs_route);
  CHECK(found[1].needs_route);
}

TEST_CASE("the connection of the operator's login is left out") {
  const auto logins =
      vrrp::parse_ssh_logins("nonsense,10.0.0.9 5000 10.0.0.100 22,fe80::9%eth0 5000 fd00::100 22,10.0.0.9 1");
  REQUIRE(logins.size() == 2);
  const std::vector sockets{tcp("::ffff:10.0.0.100", htons(22), "::ffff:10.0.0.9", htons(5000)),
                            tcp("fd00::100", htons(22), "fe80::9", htons(5000)),
                            tcp("10.0.0.100", htons(22), "10.0.0.9", htons(5001))};
  const auto found = vrrp::stale_connections(sockets, {ip("10.0.0.100"), ip("fd00::100")}, {}, logins);
  REQUIRE(found.size() == 1);
  CHECK(found[0].socket.id.idiag_dport == htons(5001));
}

}  // namespace stale_connections_test
