/// Listens in the parent for the adverts that show that another node has taken over from a stalled VRRP process.
///
/// It only looks at the interface, the VRID, the priority and the addresses, and verifies neither checksum nor
/// authentication. The sockets of the stalled process keep the host in the multicast groups.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/retry.hpp"
#include "netlink/monitor.hpp"
#include "vrrp/announce/packet_socket.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// Returns the part of the instance that the sender of a VRRP message has taken over: the VIPs that it advertises, and
/// the excluded ones. Routes and rules are not part of it, because other instances may need them. Returns nothing
/// unless the sender is a master with the instance's VRID and one of its VIPs, or neither has any; otherwise it belongs
/// to another cluster.
std::optional<InstancePlan> taken_over_part(const InstancePlan &instance, std::span<const std::byte> message);

/// Returns whether a packet that arrives on `link` comes from the instance's network. Routers on other networks may
/// have the same VRID and the same VIP, such as fe80::1.
bool is_on_network_of(const InstancePlan &instance, const netlink::Link &link, const netlink::LinkCache &link_cache);

class TakeoverListener {
 public:
  /// Is called once for each instance that another node advertises, with taken_over_part(). It must not destroy the
  /// listener.
  using Callback = std::function<void(InstancePlan instance)>;

  TakeoverListener(boost::asio::io_context &io, std::vector<InstancePlan> instances, Callback callback);

  /// Returns whether a node that has taken an instance over has not advertised it for a master down interval.
  bool is_successor_silent(base::Instant now) const;

 private:
  struct Watched {
    InstancePlan instance;
    /// When another node last advertised it.
    std::optional<base::Instant> heard{};
  };

  void open_sockets();
  void on_packet(base::Family family, base::InterfaceIndex arrived_on, std::span<const std::byte> packet);

  boost::asio::io_context &io_;
  std::multimap<std::pair<base::Family, base::Vrid>, Watched> instances_;
  Callback callback_;
  std::optional<netlink::Monitor> monitor_;
  std::map<base::Family, std::unique_ptr<PacketSocket>> sockets_;
  base::Retry retry_;
};

}  // namespace sempervivum::vrrp
