/// The notify scripts of one event, from the event until they have ended. A handover passes this value on.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/script.hpp"

namespace sempervivum::event {

/// The place of an event among the states of its subject.
struct NotifyOccasion {
  /// The number of the subject's state, which rises with each change.
  std::uint64_t state = 0;
  /// The event is not a change of state, so every advert may repeat it.
  bool keeps_state = false;
};

struct NotifyScript {
  base::Command command;
  /// 0 until its exec has completed.
  pid_t pid = 0;
  /// When this process learned the pid. On a busy host with many scripts that is long after the start of the event.
  base::Instant spawned{};
  /// The number of its run in this process, or 0 before its start.
  std::size_t run = 0;
  /// The errno that has kept it from starting, or 0.
  int shortage = 0;
  /// It waits for resources.
  bool is_postponed = false;
  /// This process has sent it SIGTERM.
  bool is_terminated = false;
};

struct NotifyEvent {
  /// An instance, a sync group, a real or a virtual server.
  std::string subject;
  /// The subject whose queue it is in: its sync group, or else itself.
  std::string queue{};
  /// The scripts that have not ended.
  std::vector<NotifyScript> scripts{};
  NotifyOccasion occasion{};
  bool is_of_master = false;
  /// A later event has the same commands.
  bool is_repeated = false;
  /// How long its scripts are waited for without the option --notify-wait.
  base::Duration default_wait{};
  base::Instant happened{};
  /// When its scripts were started. It is empty while the event waits.
  std::optional<base::Instant> started{};
  /// It has happened during the stop of this process.
  bool is_of_stop = false;
  /// It comes from the predecessor.
  bool is_inherited = false;
  /// It is inherited and its state is over, so its scripts are ended when they have had their time.
  bool is_left_over = false;
};

}  // namespace sempervivum::event
