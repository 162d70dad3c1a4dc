/// One notification, and its script arguments, FIFO line and mail. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/messenger.hpp"
#include "base/script.hpp"
#include "base/strong.hpp"
#include "vrrp/plan/notify_plan.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::vrrp {

/// The instance or sync group that a notice concerns.
struct Subject {
  enum class Kind : std::uint8_t { instance, group };
  Kind kind = Kind::instance;
  std::string_view name;
};

struct Notice {
  Subject subject;
  Event event = Event::backup;
  /// The effective priority; 0 for a group.
  base::Priority priority{0};
  /// The sync group of an instance that has one.
  std::string_view group{};
};

/// Returns whether the event is not a change of state.
bool keeps_state(Event event);

/// Returns the event to report: a deletion is reported as FAULT unless notify_deleted is configured.
Event reported(Event event, const NotifyPlan &plan);

/// Returns the scripts to run, in order: notify_STATE with only its configured arguments, then notify with
/// INSTANCE|GROUP NAME STATE PRIORITY appended. An advert of a lower priority master runs only its own script.
std::vector<base::Command> notify_commands(const Notice &notice, const NotifyPlan &plan);

/// Returns whether `command` is one that notify_commands() makes of this plan.
bool has_notify_command(const NotifyPlan &plan, const base::Command &command);

/// Returns a line such as `INSTANCE "VI_1" MASTER 150`.
std::string fifo_line(const Notice &notice, const NotifyPlan &plan);

/// Returns a line such as `INSTANCE "VI_1" MASTER_PRIORITY 150`, with BACKUP_PRIORITY in all other states.
std::string priority_line(std::string_view instance, State state, base::Priority priority);

/// Returns the mail for a notice, if any. There is none for the advert of another master, nor for a stop, because the
/// process would exit before it is sent.
std::optional<base::Mail> mail(const Notice &notice, const NotifyPlan &plan);

}  // namespace sempervivum::vrrp
