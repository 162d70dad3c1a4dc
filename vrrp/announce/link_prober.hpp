/// Connects the LinkWaiter (driver/link_waiter.hpp) to the host: routes, ARP, neighbour discovery and a timer.
///
/// The sockets are open only while an instance waits. If one cannot be opened, that is logged once and no
/// instance is held.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "event/timers.hpp"
#include "netlink/link_cache.hpp"
#include "netlink/next_hops.hpp"
#include "vrrp/announce/announce.hpp"
#include "vrrp/announce/packet_socket.hpp"
#include "vrrp/driver/link_waiter.hpp"
#include "vrrp/plan/own_addresses.hpp"

namespace sempervivum::vrrp {

class LinkProber {
 public:
  /// All of them outlive the prober.
  struct Dependencies {
    boost::asio::io_context &loop;
    event::Timers &timers;
    const netlink::LinkCache &link_cache;
    const OwnAddresses &own;
    Announcer &announcer;
    base::Log log;
  };

  LinkProber(const Dependencies &dependencies, decltype(LinkWaiter::Callbacks::report) report);
  LinkProber(const LinkProber &) = delete;
  LinkProber &operator=(const LinkProber &) = delete;

  /// Starts a wait at `at` if the option applies to the instance and its interface has a carrier and uses ARP.
  void begin(InstanceDriver &instance, base::Instant at);
  void end(const std::string &interface, base::Instant now) { waiter_.end(interface, now); }
  void forget(const InstanceDriver &instance) { waiter_.forget(instance); }

 private:
  void tick(base::Instant now);
  std::vector<base::IpAddress> targets(const InstancePlan &plan);
  const netlink::Address *own_address_near(const netlink::Link &link, const base::IpAddress &neighbour) const;
  [[nodiscard]] bool listen(base::Family family);
  void hear_solicitations(const netlink::Link &link, const base::IpAddress &target);
  void give_up(const base::SystemError &error);
  void probe(const std::string &interface, const base::IpAddress &target);
  void on_arp(base::InterfaceIndex index, std::span<const std::byte> packet);
  void on_neighbour_discovery(base::InterfaceIndex index, std::span<const std::byte> packet);

  Dependencies dependencies_;
  LinkWaiter waiter_;
  event::Alarm tick_;
  /// The routes are read at most once per tick.
  std::map<base::Family, netlink::NextHops> next_hops_;
  std::vector<Announcement> probes_;
  Announcer::Burst burst_;
  std::unique_ptr<PacketSocket> arp_;
  std::unique_ptr<PacketSocket> discovery_;
  bool failure_logged_ = false;
};

}  // namespace sempervivum::vrrp
