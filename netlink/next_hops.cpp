#include "netlink/next_hops.hpp"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>

#include <utility>

#include "netlink/channel.hpp"
#include "netlink/route.hpp"

namespace sempervivum::netlink {
namespace {

/// The kernel puts about 500 routes into a datagram of this size.
constexpr int route_datagram_size = 32768;
constexpr int max_route_datagrams = 16;

void add_next_hops(Bytes datagram, base::Family family, NextHops &found) {
  while (const auto message = take_message(datagram)) {
    const auto route = parse_route(*message);
    if (!route) continue;
    for (const auto &hop : route->hops)
      if (hop.gateway && hop.gateway->family() == family) found[hop.link].insert(*hop.gateway);
  }
}

}  // namespace

// The kernel prepares the next part of a dump within each receive call, so an empty socket means the end.
base::SystemResult<NextHops> read_next_hops(base::Family family) {
  auto channel = Channel::open(NETLINK_ROUTE, 4 * route_datagram_size);
  if (!channel) return std::unexpected(std::move(channel.error()));
  rtmsg header{};
  header.rtm_family = static_cast<std::uint8_t>(base::socket_family(family));
  Batch request;
  request.begin(RTM_GETROUTE, NLM_F_DUMP, header);
  if (auto sent = channel->send(request.bytes()); !sent) return std::unexpected(std::move(sent.error()));
  NextHops found;
  ReceiveBuffer buffer(route_datagram_size);
  for (int count = 0; count < max_route_datagrams; ++count) {
    const auto received = channel->receive(buffer);
    if (received.arrival != Channel::Arrival::datagram) break;
    add_next_hops(received.datagram, family, found);
  }
  return found;
}

}  // namespace sempervivum::netlink
