/// The stop of the VRRP process, from the resignations to the end of the last notify script.
///
/// 1. The instances and groups stop. A master that may stop gracefully keeps its VIPs until a successor advertises or
///    announces them.
/// 2. The connections to the moved VIPs are reset, and the deferred effects run.
/// 3. The changes to the host are undone, and the notify scripts end or run out of time.
///
/// Thread: the protocol thread only.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "event/notify_scripts.hpp"
#include "event/timers.hpp"
#include "vrrp/engine/connection_resetter.hpp"
#include "vrrp/engine/deferred_effects.hpp"
#include "vrrp/engine/group.hpp"
#include "vrrp/engine/instance.hpp"
#include "vrrp/kernel/host_setup.hpp"

namespace sempervivum::vrrp {

class StopSequence {
 public:
  /// All members must outlive the StopSequence.
  struct Dependencies {
    base::Log log;
    event::Timers &timers;
    const std::vector<std::unique_ptr<Instance>> &instances;
    const Groups &groups;
    ConnectionResetter &resetter;
    DeferredEffects &deferred_effects;
    HostSetup &host_setup;
    event::NotifyScripts &notify_scripts;
  };

  /// With `keep_addresses` (-V) the addresses stay where they are, and no master resigns.
  StopSequence(const Dependencies &dependencies, bool keep_addresses);

  /// Returns whether begin() would make a master wait for its successor.
  bool would_await_successor(StopPolicy policy) const;
  /// Calls `done` after the last step.
  void begin(StopPolicy policy, std::function<void()> done);
  bool has_begun() const { return done_ || is_cleaning_up_; }
  /// Returns whether the first step is over: no instance waits for a successor any more.
  bool is_cleaning_up() const { return is_cleaning_up_; }

  void on_master_stopped() { clean_up_if_all_stopped(); }
  /// Another host has announced one of our VIPs.
  void on_announcement(const std::string &interface, const base::IpAddress &vip, base::Instant now);

 private:
  void leave_all();
  void shut_down_all(StopPolicy policy, base::Instant now);
  void release_announced(base::Instant now);
  void clean_up_if_all_stopped();
  void release_host();

  Dependencies dependencies_;
  bool keep_addresses_;
  std::function<void()> done_;
  bool is_cleaning_up_ = false;
  /// The VIPs that other hosts have announced during the first step, each with the name of its interface.
  std::set<std::pair<std::string, base::IpAddress>> announced_;
  event::Alarm release_alarm_;
  /// Guards the callbacks that the dependencies store.
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::vrrp
