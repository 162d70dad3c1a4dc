#include "vrrp/kernel/reset_routes.hpp"

#include <cstdint>
#include <utility>
#include <vector>

#include "netlink/channel.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::vrrp {

netlink::Route reset_route(const base::IpAddress &vip) {
  // The loopback interface has this index in every network namespace.
  constexpr base::InterfaceIndex loopback{1};
  constexpr std::uint32_t marking_metric = 2'000'000'112;
  netlink::Route route;
  route.destination = {vip, base::full_prefix(base::Family::ipv4)};
  route.type = netlink::RouteType::local;
  route.table = RT_TABLE_LOCAL;
  route.scope = RT_SCOPE_HOST;
  route.metric = marking_metric;
  route.hops.push_back({.link = loopback});
  return route;
}

base::SystemResult<void> remove_stale_reset_routes(const base::Log &log) {
  const auto cannot_list = [&log](const base::SystemError &error) -> base::SystemResult<void> {
    if (netlink::is_transient(error.code)) return std::unexpected(base::SystemError{error.code, "list local routes"});
    log.warning("Cannot look for stale local routes: {}", error.message());
    return {};
  };
  constexpr int buffer_bytes = 1 << 16;
  auto channel = netlink::Channel::open(NETLINK_ROUTE, buffer_bytes);
  if (!channel) return cannot_list(channel.error());
  netlink::Batch dump;
  netlink::dump_routes(dump, netlink::keepalived_protocol);
  std::vector<netlink::Route> stale;
  const auto listed = netlink::request_and_wait(*channel, std::move(dump), [&stale](const netlink::Message &message) {
    const auto route = netlink::parse_route(message);
    if (route && route->protocol == netlink::keepalived_protocol &&
        is_same_route(*route, reset_route(route->destination.address)))
      stale.push_back(*route);
  });
  if (!listed) return cannot_list(listed.error());
  for (const auto &route : stale) {
    netlink::Batch removal;
    netlink::remove_route(removal, route);
    const auto vip = route.destination.address.to_string();
    if (const auto removed = netlink::request_and_wait(*channel, std::move(removal), [](const netlink::Message &) {}))
      log.info("Removed the local route to {} that an earlier run has left", vip);
    else if (netlink::failed_transiently(removed))
      return std::unexpected(base::SystemError{removed.error().code, "remove the local route to " + vip});
    else
      log.warning("Cannot remove the local route to {} that an earlier run has left: {}", vip,
                  removed.error().message());
  }
  return {};
}

}  // namespace sempervivum::vrrp
