/// Receives the GARPs and the unsolicited neighbour advertisements of other hosts.
///
/// They show that another host has taken an address even where its adverts do not arrive. Socket filters drop all
/// other ARP and ICMPv6 packets in the kernel. An answer is not an announcement, not even the answer to our own GARP,
/// because some networks answer on behalf of a host.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <set>
#include <utility>

#include "base/address.hpp"
#include "base/log.hpp"
#include "base/retry.hpp"
#include "vrrp/announce/packet_socket.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

class AnnouncementListener {
 public:
  /// `sender` is empty if a neighbour advertisement has no Ethernet address.
  using Receiver = std::function<void(base::InterfaceIndex link, const base::IpAddress &address,
                                      const base::HardwareAddress &sender)>;

  AnnouncementListener(boost::asio::io_context &loop, base::Log log, Receiver receiver)
      : loop_{loop}, log_{log}, receiver_{std::move(receiver)}, retry_{loop, [this] { listen(); }} {}
  AnnouncementListener(const AnnouncementListener &) = delete;
  AnnouncementListener &operator=(const AnnouncementListener &) = delete;

  /// Listens in the families that the instances of the plan have. A socket that cannot be opened is logged once.
  /// After a shortage it is opened again.
  void set_plan(const Plan &plan);
  bool listens(base::Family family) const { return (family == base::Family::ipv4 ? ipv4_ : ipv6_) != nullptr; }

 private:
  void listen();
  [[nodiscard]] bool listen(std::unique_ptr<PacketSocket> &socket, base::Family family);

  boost::asio::io_context &loop_;
  base::Log log_;
  Receiver receiver_;
  std::unique_ptr<PacketSocket> ipv4_;
  std::unique_ptr<PacketSocket> ipv6_;
  std::set<base::Family> families_;
  base::Retry retry_;
};

}  // namespace sempervivum::vrrp
