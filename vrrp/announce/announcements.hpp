/// Works out which addresses of an instance are announced on which interfaces, from its plan and the current links.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "event/timers.hpp"
#include "netlink/link_cache.hpp"
#include "netlink/socket.hpp"
#include "vrrp/announce/announce.hpp"
#include "vrrp/announce/pacer.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// Returns whether the link uses ARP and neighbour discovery.
bool has_hardware_address(const netlink::Link &link);

/// Returns the advertised and excluded VIPs whose interface exists and has a hardware address, in the plan's order.
///
/// If a shortage hides whether an interface forwards IPv6, its neighbour advertisements get the router flag, because
/// one without it makes hosts drop their default route. `guessed` is then set, unless it is null.
Announcer::Addresses announcements(const InstancePlan &plan, const netlink::LinkCache &link_cache,
                                   bool *guessed = nullptr);

/// Returns the source address of the adverts, if `interface` has it. An empty name stands for every interface.
Announcer::Addresses source_announcement(std::string_view interface, const base::IpAddress &source,
                                         const netlink::LinkCache &link_cache);

/// Returns the first announcement of `all` on each of `interfaces`.
Announcer::Addresses first_on_each(const std::vector<Announcement> &all, const std::vector<std::string> &interfaces,
                                   const netlink::LinkCache &link_cache);

/// Returns the announcements of `all` that are for one of `addresses`, in the order of `addresses`.
Announcer::Addresses select_in_order(const std::vector<Announcement> &all, std::span<const base::IpAddress> addresses);

/// Deletes the neighbour entries of the peers, and with them the packets that wait for address resolution. The kernel
/// would otherwise send those packets however old they are (arp(7), unres_qlen). Peers that are not on the link have no
/// entry, and are not affected.
void forget_neighbours(netlink::Socket &socket, base::InterfaceIndex link, std::span<const Peer> peers);

/// Implements garp_extra_if: sends an announcement every `interval` on interfaces that carry no adverts, so that
/// switches do not age out their MAC addresses.
///
/// It covers the VMACs that have VIPs, or with `all` every interface that has VIPs, except the instance's own. One
/// address is announced on each.
///
/// Thread: the protocol thread only.
class ExtraAnnouncements {
 public:
  /// Called before each announcement.
  using Source = std::function<Announcer::Addresses()>;

  ExtraAnnouncements(event::Timers &timers, Pacer &pacer, base::Duration interval, Source source);
  ExtraAnnouncements(const ExtraAnnouncements &) = delete;
  ExtraAnnouncements &operator=(const ExtraAnnouncements &) = delete;

 private:
  void announce(base::Instant now);

  Pacer &pacer_;
  base::Duration interval_;
  Source source_;
  Pacer::Burst burst_;
  event::Alarm next_;
};

}  // namespace sempervivum::vrrp
