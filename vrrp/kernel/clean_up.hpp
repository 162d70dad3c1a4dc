/// What a daemon that was killed has left on this host.
///
/// It is known by its marks: the hardware address of virtual links, the protocol of
/// addresses. Another daemon that runs beside this one makes the same; as long as anybody
/// speaks VRRP in this network namespace, nothing counts as left.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/fd.hpp"
#include "base/log.hpp"
#include "netlink/picture.hpp"

namespace sempervivum::vrrp {

struct LeftOvers {
  std::set<base::InterfaceIndex> links;
  /// On other interfaces than those.
  std::vector<netlink::Address> addresses;

  bool empty() const { return links.empty() && addresses.empty(); }
};

/// By their marks alone: macvlans with a standard's virtual MAC, virtual links with a
/// marked address, marked addresses.
LeftOvers marked_as_virtual(const netlink::Picture &picture);

/// Marks a raw socket that only listens, so that a daemon that starts meanwhile does not take it for another daemon's.
/// The mark is an owner that no user has, because /proc shows that. Without CAP_CHOWN the socket stays unmarked.
void mark_as_onlooker(base::Fd raw_socket);

/// Whether /proc/net/raw (or raw6) has a socket for VRRP or its authentication header.
bool has_vrrp_socket(std::string_view raw_sockets);

/// In this network namespace, as far as /proc tells.
bool somebody_speaks_vrrp();

/// What is marked, if nobody speaks VRRP here: to be asked before we do.
LeftOvers left_overs(const netlink::Picture &picture);

/// For a start that is refused while such a daemon has left its addresses here: another router
/// has them by now, and nobody comes to take these away. Removes what is left, and puts back the settings that
/// `settings_memory` remembers. Blocks for as long as the kernel needs.
void clean_up(base::Log log, const std::string &settings_memory);

}  // namespace sempervivum::vrrp
