/// Announces what happened: to scripts, to FIFOs, to D-Bus and SNMP, to people, in this order.
///
/// Everybody who has something to tell (instances, sync groups) holds the one
/// Notifier of the process. A subject's scripts run one after the other; FIFO lines
/// are written at once, so that their order over all subjects is that of the events.
///
/// Thread: the protocol thread only. Never blocks.
#pragma once

#include "base/messenger.hpp"
#include "event/notify_scripts.hpp"
#include "vrrp/notify/notice.hpp"
#include "vrrp/notify/observer.hpp"

namespace sempervivum::vrrp {

class Notifier {
 public:
  /// All must outlive it.
  Notifier(event::NotifyScripts &scripts, base::Messenger &messenger, Observer &observer = null_observer())
      : scripts_{scripts}, messenger_{messenger}, observer_{observer} {}

  /// `instance`: whom it is about; null for a group.
  void tell(const Notice &notice, const NotifyPlan &plan, const Instance *instance = nullptr);
  /// The effective priority changed; for those who asked for it (notify_priority_changes).
  void tell_priority(std::string_view instance, State state, base::Priority priority, const NotifyPlan &plan);
  /// To the FIFOs only: what has not changed (fifo_write_vrrp_states_on_reload).
  void repeat(const Notice &notice, const NotifyPlan &plan);

 private:
  event::NotifyScripts &scripts_;
  base::Messenger &messenger_;
  Observer &observer_;
};

}  // namespace sempervivum::vrrp
