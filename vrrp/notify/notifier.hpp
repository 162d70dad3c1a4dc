/// Sends notifications to scripts, FIFOs, D-Bus and SNMP, and by mail, in this order.
///
/// All instances and sync groups share the one Notifier of the process. The scripts of one subject run event by event.
/// FIFO lines are written at once, so they are in the order of the events across all subjects.
///
/// Thread: the protocol thread only. Never blocks.
#pragma once

#include "base/messenger.hpp"
#include "event/notify_scripts.hpp"
#include "vrrp/notify/notice.hpp"
#include "vrrp/notify/observer.hpp"

namespace sempervivum::vrrp {

/// Returns the name of a subject for NotifyScripts. An instance and a group may have the same name.
std::string queue_name(const Subject &subject);

class Notifier {
 public:
  /// The arguments must outlive the Notifier.
  Notifier(event::NotifyScripts &scripts, base::Messenger &messenger, Observer &observer = null_observer())
      : scripts_{scripts}, messenger_{messenger}, observer_{observer} {}

  /// `instance` is the subject of the notice; null for a group.
  void notify(const Notice &notice, const NotifyPlan &plan, const Instance *instance = nullptr);
  /// Reports a new effective priority to the FIFOs, if notify_priority_changes is set.
  void notify_priority(std::string_view instance, State state, base::Priority priority, const NotifyPlan &plan);
  /// Writes an unchanged state to the FIFOs only (fifo_write_vrrp_states_on_reload).
  void repeat(const Notice &notice, const NotifyPlan &plan);

 private:
  event::NotifyScripts &scripts_;
  base::Messenger &messenger_;
  Observer &observer_;
};

}  // namespace sempervivum::vrrp
