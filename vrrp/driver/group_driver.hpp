/// Drives the SyncGroup of one vrrp_sync_group, for the daemon and for the simulation alike.
///
/// The inputs of a member go to the SyncGroup instead of the member's own Router. Each resulting effect goes
/// to the member that it is for, in order; the group's own effects go to a derived class.
///
/// Pure. The members outlive the group, which detaches them when it ends; their routers keep their state.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

#include "vrrp/driver/instance_driver.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/router/sync_group.hpp"

namespace sempervivum::vrrp {

class GroupDriver {
 public:
  /// `before`: the state of the group of that name, or of these members, before a reload or a handover.
  GroupDriver(GroupPlan plan, std::vector<InstanceDriver *> members, State before);
  GroupDriver(const GroupDriver &) = delete;
  GroupDriver &operator=(const GroupDriver &) = delete;
  virtual ~GroupDriver();

  /// Starts the members that are not running, and brings the others into one state.
  void start(base::Instant now);
  /// Stops the group at shutdown. The members keep their VIPs until a successor advertises only if all of them may.
  void shut_down(StopPolicy policy, base::Instant now);
  /// Sets another name or other scripts for the same members.
  void rename(GroupPlan plan) { plan_ = std::move(plan); }
  /// Handles an input of one member. For SetFault and SetReady it reads the member's health.
  void apply(std::size_t member, const RouterInput &input, base::Instant now);

  const GroupPlan &plan() const { return plan_; }
  const std::vector<InstanceDriver *> &members() const { return members_; }
  State state() const { return core_.state(); }

 protected:
  /// Receives the group's own Notify, and an Explain before the first member that follows another one.
  virtual void on_effect(const Effect & /*effect*/) {}

 private:
  bool follows(const GroupEffect &effect, std::size_t cause) const;

  GroupPlan plan_;
  std::vector<InstanceDriver *> members_;
  SyncGroup core_;
  GroupEffects effects_;
};

/// The members of the instance's sync group, or the instance alone.
std::vector<InstanceDriver *> group_members_of(InstanceDriver &instance);

}  // namespace sempervivum::vrrp
