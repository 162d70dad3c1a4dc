/// Which addresses are announced where: an instance's plan seen through the
/// links as they are now.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "event/timers.hpp"
#include "netlink/picture.hpp"
#include "netlink/socket.hpp"
#include "vrrp/announce/announce.hpp"
#include "vrrp/announce/pacer.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// Returns whether the link uses ARP and neighbour discovery.
bool has_hardware_address(const netlink::Link &link);

/// Every advertised and excluded address whose interface exists and has a
/// hardware address, in the plan's order.
Announcer::Addresses announcements(const InstancePlan &plan, const netlink::Picture &picture);

/// The source address of the adverts, if it is configured on the instance's base interface.
Announcer::Addresses source_announcement(const InstancePlan &plan, const base::IpAddress &source,
                                         const netlink::Picture &picture);

/// Of all that could be announced, the first of each of `interfaces`.
Announcer::Addresses first_on_each(const std::vector<Announcement> &all, const std::vector<std::string> &interfaces,
                                   const netlink::Picture &picture);

/// Makes the kernel forget how to reach peers, and with that what waits for them: a packet for a
/// neighbour whose hardware address is not known waits in the kernel until it is, and leaves then,
/// however old (arp(7), unres_qlen). Peers that are not on the link have no entry there: nothing happens.
void forget_neighbours(netlink::Socket &socket, base::InterfaceIndex link, std::span<const Peer> peers);

/// Announcements now and then for interfaces that send no adverts, so that switches
/// remember where their hardware addresses are (keyword garp_extra_if): once after each
/// `interval` as long as it lives.
///
/// What counts is any interface with virtual addresses that is not the instance's own,
/// but without the word `all` only virtual MACs; one address of each is enough.
///
/// Thread: the protocol thread only.
class ExtraAnnouncements {
 public:
  /// Asked each time anew.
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
