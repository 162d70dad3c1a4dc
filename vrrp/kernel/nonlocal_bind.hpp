/// Tells whether the host may send from addresses that it does not have (ip_nonlocal_bind).
#pragma once

#include <array>

#include "base/address.hpp"
#include "netlink/sysctl.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::vrrp {

class NonlocalBind {
 public:
  NonlocalBind() {
    read(base::Family::ipv4);
    read(base::Family::ipv6);
  }

  /// Reads the sysctl. During a shortage it returns the last value that could be read.
  bool is_allowed(base::Family family) {
    read(family);
    return last(family);
  }

 private:
  bool &last(base::Family family) { return last_[family == base::Family::ipv4 ? 0 : 1]; }

  void read(base::Family family) {
    const auto value =
        netlink::read_sysctl(family == base::Family::ipv4 ? "ipv4/ip_nonlocal_bind" : "ipv6/ip_nonlocal_bind");
    if (!netlink::failed_transiently(value)) last(family) = value.value_or(0) != 0;
  }

  std::array<bool, 2> last_{};
};

}  // namespace sempervivum::vrrp
