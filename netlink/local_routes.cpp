#include "netlink/local_routes.hpp"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>

#include <utility>

#include "netlink/route.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::netlink {

base::SystemResult<void> LocalRoutes::open() {
  constexpr int receive_buffer = 32 * 1024;
  if (channel_) return {};
  return Channel::open(NETLINK_ROUTE, receive_buffer).transform([this](Channel &&opened) {
    channel_.emplace(std::move(opened));
  });
}

base::SystemResult<bool> LocalRoutes::is_local(const base::IpAddress &address, base::InterfaceIndex vrf) {
  if (address.is_any() || (address.family() == base::Family::ipv6 && address.is_link_local())) return false;
  if (auto opened = open(); !opened) return std::unexpected(std::move(opened.error()));
  Batch request;
  get_route(request, base::IpAddress::any(address.family()), address, vrf);
  bool local = false;
  auto answered = request_and_wait(*channel_, std::move(request), [&](const Message &message) {
    auto rest = message.payload;
    if (message.type == RTM_NEWROUTE) local = take<rtmsg>(rest).value_or(rtmsg{}).rtm_type == RTN_LOCAL;
  });
  // The kernel refuses the request for an address that it has no route to.
  if (failed_transiently(answered)) return std::unexpected(std::move(answered.error()));
  return local;
}

}  // namespace sempervivum::netlink
