/// Detects that the address owner (priority 255) is back while this node has its address as a VIP.
///
/// The owner's adverts come from that address, and the kernel drops packets from local addresses, so the split brain
/// would be permanent. GARPs do get through. When another host announces one of our IPv4 VIPs, a packet socket, which
/// bypasses the kernel's check, is therefore opened for a few advert intervals. It accepts only adverts with priority
/// 255; all others arrive on the normal sockets.
///
/// The packet socket is not always open, because it adds a small cost to every packet on the link.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <map>
#include <memory>
#include <set>
#include <span>

#include "base/retry.hpp"
#include "event/timers.hpp"
#include "netlink/link_cache.hpp"
#include "vrrp/adverts/socket_pool.hpp"
#include "vrrp/plan/own_addresses.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

class OwnerWatch {
 public:
  /// All arguments outlive the watch. An owner's adverts are passed to the instances through `sockets`.
  OwnerWatch(boost::asio::io_context &loop, event::Timers &timers, SocketPool &sockets,
             const netlink::LinkCache &link_cache, const OwnAddresses &own);
  OwnerWatch(const OwnerWatch &) = delete;
  OwnerWatch &operator=(const OwnerWatch &) = delete;
  ~OwnerWatch();

  /// Enables the watch if the plan has an IPv4 instance that is not an owner.
  void set_plan(const Plan &plan);
  /// Handles a GARP from another host.
  void on_announcement(base::InterfaceIndex link, const base::IpAddress &address);

 private:
  struct Listening;

  bool holds_as_vip(base::InterfaceIndex link, const base::IpAddress &address) const;
  void on_packet(base::InterfaceIndex link, std::span<const std::byte> packet);
  void listen(base::InterfaceIndex link);
  void listen_again();

  boost::asio::io_context &loop_;
  event::Timers &timers_;
  SocketPool &sockets_;
  const netlink::LinkCache &link_cache_;
  const OwnAddresses &own_;
  /// The longest advert interval of the watched instances; 0 if there are none.
  base::Duration interval_{};
  std::map<base::InterfaceIndex, std::unique_ptr<Listening>> links_;
  /// The links on which a shortage has kept the socket from being opened.
  std::set<base::InterfaceIndex> unopened_;
  base::Retry retry_;
};

}  // namespace sempervivum::vrrp
