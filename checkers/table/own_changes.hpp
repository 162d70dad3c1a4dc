/// The changes that the daemon sends to the IPVS table while another thread reads it. A comparison with an earlier
/// status would take them for the work of another program.
///
/// Thread: any.
#pragma once

#include <mutex>
#include <set>
#include <span>
#include <utility>

#include "checkers/table/foreign_changes.hpp"
#include "netlink/ipvs_table.hpp"

namespace sempervivum::checkers {

class OwnChanges {
 public:
  /// Call it before the changes are sent.
  void add(std::span<const netlink::IpvsChange> changes);
  /// Call it before the table is flushed.
  void add_flush();
  /// Returns `found` without what the daemon has changed. Call it after the table has been read.
  ForeignChanges subtract_from(ForeignChanges found) const;

 private:
  mutable std::mutex mutex_;
  bool is_flushed_ = false;
  std::set<netlink::IpvsServiceKey> services_;
  std::set<std::pair<netlink::IpvsServiceKey, netlink::IpvsDestinationKey>> servers_;
};

}  // namespace sempervivum::checkers
