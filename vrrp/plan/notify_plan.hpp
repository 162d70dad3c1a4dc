/// Plans the notifications of an instance or a sync group. Pure.
///
/// The keywords are notify, notify_*, smtp_alert and notify_priority_changes.
#pragma once

#include <array>
#include <functional>
#include <optional>

#include "base/rare.hpp"
#include "base/script.hpp"
#include "parser/model/model.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::vrrp {

/// Turns a configured command into one that may run. If it is missing or insecure, the resolver logs why and returns
/// nothing. `user` is the script's user keyword, which a user on the command's own line overrides. daemon/ implements
/// it.
using CommandResolver =
    std::function<std::optional<base::Command>(const parser::Command &, const std::optional<parser::Identity> &user)>;

/// The script of each event. `any` is the keyword notify, and gets four more arguments.
struct NotifyScriptsPlan {
  std::array<std::optional<base::Command>, event_count> by_event;
  std::optional<base::Command> any;
  /// How long a script is waited for without the option --notify-wait.
  base::Duration wait{};

  bool operator==(const NotifyScriptsPlan &) const = default;
};

struct NotifyPlan {
  /// Allocated only if there is a script, to save memory with thousands of instances.
  base::Rare<NotifyScriptsPlan> scripts;
  /// A deleted instance reports DELETED instead of FAULT.
  bool reports_deleted = false;
  /// smtp_alert is set, and there are a server and a recipient.
  bool mails = false;
  /// no_email_faults clears it.
  bool mails_faults = true;
  /// Changes of the effective priority go to the FIFOs.
  bool notifies_priority = false;

  const base::Command *of(Event event) const;
  /// Returns the script for all events (keyword notify), or null.
  const base::Command *any() const;
  /// Returns whether a script runs at stop.
  bool has_stop_script() const { return of(Event::stop) != nullptr || any() != nullptr; }
  /// Returns whether a script runs at a takeover.
  bool has_master_script() const { return of(Event::master) != nullptr || any() != nullptr; }
  base::Duration wait() const { return scripts ? scripts->wait : base::Duration{}; }
  void set(Event event, std::optional<base::Command> command);
  void set_any(std::optional<base::Command> command);
  bool operator==(const NotifyPlan &) const = default;
};

NotifyPlan notify_plan(const parser::VrrpInstance &instance, const parser::Config &config,
                       const CommandResolver &resolve);
/// `advert_interval` is the shortest of the group's members.
NotifyPlan notify_plan(const parser::SyncGroup &group, base::Duration advert_interval, const parser::Config &config,
                       const CommandResolver &resolve);

}  // namespace sempervivum::vrrp
