/// Hears that the owner of an address is back while we stand in for it.
///
/// Who stands in has the address that the owner's adverts come from, and a kernel drops
/// what comes from its own addresses: there would be two masters for good. Gratuitous ARP
/// gets through. So whoever announces an IPv4 address that is ours for the time being is
/// listened to at the link itself, past the kernel's check, until a few of its adverts must
/// have come. Only an owner's are taken (priority 255); all else is heard by the usual sockets.
///
/// Listening at a link costs a little for each packet, whoever it is for: hence not always.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <map>
#include <memory>
#include <span>

#include "event/timers.hpp"
#include "netlink/picture.hpp"
#include "vrrp/adverts/socket_pool.hpp"
#include "vrrp/plan/own_addresses.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

class OwnerWatch {
 public:
  /// All outlive it. Owners' adverts go to the instances at `sockets`.
  OwnerWatch(boost::asio::io_context &loop, event::Timers &timers, SocketPool &sockets, const netlink::Picture &picture,
             const OwnAddresses &own);
  OwnerWatch(const OwnerWatch &) = delete;
  OwnerWatch &operator=(const OwnerWatch &) = delete;
  ~OwnerWatch();

  /// Watches as long as an instance of the plan may stand in for somebody.
  void adopt(const Plan &plan);
  /// Takes an announcement of another host.
  void note_announcement(base::InterfaceIndex link, const base::IpAddress &address);

 private:
  struct Listening;

  bool stands_in(base::InterfaceIndex link, const base::IpAddress &address) const;
  void note_packet(base::InterfaceIndex link, std::span<const std::byte> packet);
  void listen(base::InterfaceIndex link);

  boost::asio::io_context &loop_;
  event::Timers &timers_;
  SocketPool &sockets_;
  const netlink::Picture &picture_;
  const OwnAddresses &own_;
  /// How long an owner may take between two adverts.
  base::Duration interval_{};
  std::map<base::InterfaceIndex, std::unique_ptr<Listening>> links_;
};

}  // namespace sempervivum::vrrp
