/// Writes keepalived's -D lines about GARPs and neighbour advertisements.
///
/// A takeover of a thousand VIPs causes six thousand lines. They are queued, and written for a millisecond in each turn
/// of the event loop, so that neither adverts nor announcements wait for them. Without -D nothing is queued.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <deque>
#include <span>
#include <string>

#include "base/log.hpp"
#include "event/once_per_turn.hpp"
#include "netlink/link_cache.hpp"
#include "vrrp/protocol/announcement_frame.hpp"

namespace sempervivum::vrrp {

class AnnouncementLog {
 public:
  /// `link_cache` must outlive this object.
  AnnouncementLog(boost::asio::io_context &io, base::Log log, const netlink::LinkCache &link_cache);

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
  void write_some();
  void write(const Line &line) const;

  base::Log log_;
  const netlink::LinkCache &link_cache_;
  std::deque<Line> lines_;
  std::size_t lost_ = 0;
  event::OncePerTurn write_later_;
};

}  // namespace sempervivum::vrrp
