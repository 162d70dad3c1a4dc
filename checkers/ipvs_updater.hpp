/// Keeps the kernel's table as the virtual servers want it: remembers what it is, sends the
/// difference. What others have taken from it is put back where that shows.
///
/// Thread: that of the io_context.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "base/log.hpp"
#include "netlink/ipvs_table.hpp"

namespace sempervivum::checkers {

class IpvsUpdater {
 public:
  /// `picture` is what the table is now.
  IpvsUpdater(netlink::IpvsTable table, netlink::IpvsPicture picture, base::Log log)
      : table_{std::move(table)}, actual_{std::move(picture)}, log_{log} {}

  /// Makes the services of `desired` so; others stay.
  void want(netlink::IpvsPicture desired);
  /// Makes `desired` all that is left of ours.
  void want_only(netlink::IpvsPicture desired);

  /// Reads the table again, for others may have changed it.
  void look();
  /// What the table is, as far as we know.
  const netlink::IpvsPicture &picture() const { return actual_; }

  void flush();
  /// A timeout that is 0, and was set by an earlier call, returns to what it was before that.
  void set_timeouts(const netlink::IpvsTimeouts &timeouts);
  const std::optional<netlink::IpvsTimeouts> &original_timeouts() const { return original_timeouts_; }
  /// For a successor, before set_timeouts(): the kernel has the configured ones already.
  void restore_original_timeouts(const netlink::IpvsTimeouts &timeouts) { original_timeouts_ = timeouts; }

  /// Calls `done` once everything asked for so far is answered.
  void drain(std::function<void()> done);

 private:
  void take_over(netlink::IpvsPicture &&desired);
  /// What fails is mended, unless it is `mending` already.
  void carry_out(std::vector<netlink::IpvsChange> changes, bool mending = false);
  void settle(std::span<const netlink::IpvsChange> changes, std::span<const netlink::RequestError> errors,
              bool mending);
  void give_up(const netlink::IpvsChange &change, const netlink::RequestError &error);
  netlink::Socket::Done explained(std::string action);

  netlink::IpvsTable table_;
  netlink::IpvsPicture actual_;
  std::set<netlink::IpvsServiceKey> ours_;
  netlink::IpvsTimeouts configured_timeouts_;
  /// What the kernel had before the first timeout was configured.
  std::optional<netlink::IpvsTimeouts> original_timeouts_;
  base::Log log_;
};

}  // namespace sempervivum::checkers
