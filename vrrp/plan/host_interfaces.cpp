#include "vrrp/plan/host_interfaces.hpp"

#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <string_view>

#include "base/fd.hpp"
#include "netlink/link.hpp"

namespace sempervivum::vrrp {
namespace {

base::UniqueFd socket_for_ioctl() { return base::UniqueFd{::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)}; }

std::size_t mtu_of(const base::InterfaceName &interface) {
  ifreq request{};
  interface.view().copy(request.ifr_name, sizeof request.ifr_name - 1);
  const bool known = ioctl(socket_for_ioctl().number(), SIOCGIFMTU, &request) == 0 && request.ifr_mtu > 0;
  return known ? static_cast<std::size_t>(request.ifr_mtu) : default_mtu;
}

bool is_real_interface(const base::InterfaceName &interface) {
  const auto socket = socket_for_ioctl();
  const auto driver = netlink::driver_of(socket.borrow(), interface.view());
  return driver ? !netlink::is_macvlan_or_ipvlan(*driver) : driver.error().code == EOPNOTSUPP;
}

}  // namespace

// The MTU is cached, because a thousand instances may share an interface.
HostInterfaces this_host() {
  return {.mtu =
              [known = std::map<base::InterfaceName, std::size_t>{}](const auto &interface) mutable {
                const auto [found, is_new] = known.try_emplace(interface);
                if (is_new) found->second = mtu_of(interface);
                return found->second;
              },
          .is_real = is_real_interface};
}

}  // namespace sempervivum::vrrp
