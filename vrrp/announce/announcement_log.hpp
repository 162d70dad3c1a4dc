/// Writes keepalived's -D lines about GARPs and neighbour advertisements.
///
/// A takeover of a thousand VIPs causes six thousand lines. They are queued, and written for a millisecond in each turn
/// of the event loop, so that neither adverts nor announcements wait for them. Without -D nothing is queued.
///
/// Announcements do not wait for the kernel's reply about their VIPs, but the lines do. A VIP that was refused gets
/// none.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <deque>
#include <functional>
#include <span>
#include <string>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "event/once_per_turn.hpp"
#include "netlink/link_cache.hpp"
#include "netlink/socket.hpp"
#include "vrrp/packet/announcement_frame.hpp"
#include "vrrp/plan/resources.hpp"

namespace sempervivum::vrrp {

class AnnouncementLog {
 public:
  using IsRefused = std::function<bool(const PlannedAddress &vip)>;

  /// `link_cache` and `socket`, on which the VIPs are requested, must outlive this object.
  AnnouncementLog(boost::asio::io_context &io, base::Log log, const netlink::LinkCache &link_cache,
                  netlink::Socket &socket, IsRefused is_refused);

  /// Logs one line for each address of a burst that an instance begins.
  void on_burst(const std::string &instance, std::span<const Announcement> addresses);
  /// Logs a frame that has been passed to the kernel, unless it is a probe.
  void on_sent(const Announcement &announcement);

 private:
  struct Line {
    /// Empty in the line of a single frame.
    std::string instance;
    base::IpAddress address;
    base::InterfaceIndex link;
  };

  void add(Line line);
  void await_replies();
  void write_some();
  void write(const Line &line) const;

  base::Log log_;
  const netlink::LinkCache &link_cache_;
  netlink::Socket &socket_;
  IsRefused is_refused_;
  std::deque<Line> lines_;
  bool awaits_replies_ = false;
  std::size_t lost_ = 0;
  event::OncePerTurn write_later_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::vrrp
