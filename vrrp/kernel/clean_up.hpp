/// Finds and removes the VIPs and virtual links that a killed daemon has left on this host.
///
/// Virtual links are recognised by their tag (link_settings.hpp), and addresses by their protocol (IFA_PROTO). Another
/// running daemon uses the same marks, so nothing counts as stale while any process has a VRRP socket in this network
/// namespace.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/fd.hpp"
#include "base/log.hpp"
#include "base/system_error.hpp"
#include "netlink/link_cache.hpp"

namespace sempervivum::vrrp {

struct Plan;

struct StaleResources {
  std::set<base::InterfaceIndex> links;
  /// The addresses that are not on one of `links`.
  std::vector<netlink::Address> addresses;

  bool empty() const { return links.empty() && addresses.empty(); }
};

/// Returns the links and the addresses that have our marks. It does not check whether they are in use.
StaleResources marked_as_virtual(const netlink::LinkCache &link_cache);

/// Marks a raw socket as listen-only, so that a starting daemon does not mistake it for another daemon's socket. The
/// mark is an unused owner uid, because /proc shows the owner. Without CAP_CHOWN the socket stays unmarked.
void mark_listen_only(base::Fd raw_socket);

/// Returns whether the text of /proc/net/raw or raw6 lists a VRRP or AH socket that is not listen-only.
bool has_vrrp_socket(std::string_view raw_sockets);

/// Returns whether /proc shows such a socket in this network namespace. Fails for a shortage.
base::SystemResult<bool> find_vrrp_daemon();
/// Like find_vrrp_daemon(), but false if that fails. Nothing may be removed because of this answer.
bool is_vrrp_daemon_running();

/// Removes the stale VIPs, links, routes and rules and the nftables tables named `filter_table`, and restores the
/// sysctls recorded in the file `saved_settings_file`. It is for a daemon that exits without a VRRP process: another
/// node has the VIPs by now, and nothing else would remove them here. Blocks until the kernel has finished. During a
/// shortage it tries again, for ten seconds at most.
void clean_up(base::Log log, const std::string &saved_settings_file, const std::string &filter_table);

/// Like clean_up(), but it removes only the virtual links of `plan`, and no addresses, routes or rules. So it also
/// works beside another daemon, and spares what one with the option -V has left.
void clean_up_links_of(const Plan &plan, base::Log log, const std::string &saved_settings_file);

}  // namespace sempervivum::vrrp
