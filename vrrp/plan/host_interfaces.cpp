#include "vrrp/plan/host_interfaces.hpp"

#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <string_view>

#include "base/fd.hpp"

namespace sempervivum::vrrp {
namespace {

/// Runs an interface ioctl, which fills `request`. Returns 0 or the errno.
int ask_kernel(const base::InterfaceName &interface, unsigned long question, ifreq &request) {
  const base::UniqueFd socket{::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  std::ranges::copy(interface.view().substr(0, IFNAMSIZ - 1), std::begin(request.ifr_name));
  return socket && ioctl(socket.number(), question, &request) == 0 ? 0 : errno;
}

std::size_t mtu_of(const base::InterfaceName &interface) {
  ifreq request{};
  const bool known = ask_kernel(interface, SIOCGIFMTU, request) == 0 && request.ifr_mtu > 0;
  return known ? static_cast<std::size_t>(request.ifr_mtu) : default_mtu;
}

bool is_real_interface(const base::InterfaceName &interface) {
  ethtool_drvinfo driver{};
  driver.cmd = ETHTOOL_GDRVINFO;
  ifreq request{};
  request.ifr_data = reinterpret_cast<char *>(&driver);
  const auto error = ask_kernel(interface, SIOCETHTOOL, request);
  const std::string_view name{driver.driver};
  return error == 0 ? name != "macvlan" && name != "ipvlan" : error == EOPNOTSUPP;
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
