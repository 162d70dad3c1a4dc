/// vrrp_sync_group: virtual routers that change state together.
///
/// A SyncGroup sits between its driver and the members' Routers. It receives every input of a member, and returns the
/// effects of all members in order. After each call all members are in the same state:
///   * A member whose master down timer has expired becomes master only if all others are ready to. Then it goes first,
///     and the others follow in list order. Until then it stays backup, and remains ready until it accepts a master.
///     Owners in `state MASTER` are ready from the start, so a group of them becomes master at once.
///   * A member that loses to a better master, or steps down after a stall, takes all others to backup. They do not
///     resign, because another node is master.
///   * A member that steps down or has a fault makes all others resign too. The group is in fault while any member has
///     a fault. At its start it is in init while any member waits for a tracker.
///   * If one member hears a lower priority master, all announce their VIPs.
///   * If one member defers preemption, all do.
///
/// In a graceful stop the members are independent: each keeps its VIPs until its own successor advertises (router.hpp).
///
/// A switchover also proceeds member by member, but if one member finds no successor, all become master again. A member
/// without a link or without VIPs needs no successor, and leaves with the others. The hold applies to the whole group.
///
/// The group is notified after its members, except for backup or fault at the start. It is not notified when it yields
/// to backup, because it normally returns to master.
///
/// Pure, like Router. The members must outlive the group. Only SetOwnAddress and the inputs that restore or end a hold
/// may be applied directly to a member's Router.
#pragma once

#include <concepts>
#include <cstddef>
#include <optional>
#include <vector>

#include "vrrp/router/effect.hpp"
#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {

/// One effect of an input to a group.
struct GroupEffect {
  /// The index of the member; empty for the group's own Notify.
  std::optional<std::size_t> member;
  Effect effect;
};
/// The effects in order. The owner reuses the vector for each input.
using GroupEffects = std::vector<GroupEffect>;

/// The result of one member's trackers.
struct MemberHealth {
  bool ready = true;
  bool faulted = false;
  input::DeferPreemption deferral{};
  /// The priority of its master suggests a failed check.
  bool has_failing_master = false;
  /// Its link is down, or it has no VIPs. A switchover does not depend on what it hears.
  bool follows_group = false;

  /// A tracker without a result moves no VIP, in an instance or a group. It causes no fault, and it lets none end,
  /// because it may replace the tracker that failed.
  bool means_fault(bool was_fault) const { return faulted || (was_fault && !ready); }
};

/// These inputs never change the state of a router.
template <class T>
concept KeepsState =
    std::same_as<T, input::SetPriority> || std::same_as<T, input::SetLinkPasses> ||
    std::same_as<T, input::ConfirmScripts> || std::same_as<T, input::Reclaim> || std::same_as<T, input::Reconfigure>;

class SyncGroup {
 public:
  /// The constructor takes at least one member, in the order of the configuration. After a reload, its `state` is the
  /// previous state of the group of that name.
  struct Member {
    Router *router;
    MemberHealth health;
  };
  explicit SyncGroup(std::vector<Member> members, State state = State::init);

  /// Starts the members that are not running, and brings all into one state. After a reload, new members join running
  /// masters without waiting for their trackers; if the running members differ, all go to backup.
  void start(base::Instant now, GroupEffects &effects);

  // The inputs of one member.
  void on_advert(std::size_t member, const input::Advert &advert, base::Instant now, GroupEffects &effects);
  void expire(std::size_t member, const input::Expire &expiry, base::Instant now, GroupEffects &effects);
  void set_health(std::size_t member, const MemberHealth &health, base::Instant now, GroupEffects &effects);
  void yield(std::size_t member, const input::Yield &input, base::Instant now, GroupEffects &effects);
  /// Passes on an input that the other members need not follow.
  void forward(std::size_t member, const KeepsState auto &input, base::Instant now, GroupEffects &effects) {
    pass(member, input, now, effects);
  }

  // The inputs of all members.
  void lose_master(base::Instant now, GroupEffects &effects);
  /// Stops all members, then the group.
  void stop(const input::Stop &input, base::Instant now, GroupEffects &effects);
  /// Each member stops when its VIPs have another master, and the group stops with the last member.
  void stop_gracefully(const input::StopGracefully &input, base::Instant now, GroupEffects &effects);
  void begin_switchover(input::BeginSwitchover input, base::Instant now, GroupEffects &effects);
  /// Ends the hold after a manual failover, and takes over at once if the members that hear a master all have a higher
  /// priority than it.
  void fail_back(base::Instant now, GroupEffects &effects);
  /// Members that have already left for a fault become backup.
  void refuse_successor(const input::RefuseSuccessor &input, base::Instant now, GroupEffects &effects);
  void take_back(const input::TakeBack &input, base::Instant now, GroupEffects &effects);

  State state() const { return state_; }
  /// Returns whether any member still waits for its successor.
  bool in_switchover() const;
  std::size_t size() const { return members_.size(); }

 private:
  /// Passes an input to one member, and collects its effects.
  void pass(std::size_t member, const auto &input, base::Instant now, GroupEffects &effects) {
    scratch_.clear();
    members_[member].router->apply(input, now, scratch_);
    for (const auto &effect : scratch_) effects.push_back({member, effect});
  }
  void pass_to_all(const auto &input, base::Instant now, GroupEffects &effects);
  void pass_to_others(std::size_t leader, const auto &input, base::Instant now, GroupEffects &effects);
  void expire_one(std::size_t member, const input::Expire &expiry, base::Instant now, GroupEffects &effects);
  void follow(std::size_t leader, State before, base::Instant now, GroupEffects &effects);
  void share_announcement(std::size_t leader, std::size_t mark, base::Instant now, GroupEffects &effects);
  void bring_together(bool running_are_masters, base::Instant now, GroupEffects &effects);
  void reunite_as_backups(base::Instant now, GroupEffects &effects);
  void apply_health(std::size_t cause, base::Instant now, GroupEffects &effects);
  void continue_switchover(std::size_t mark, base::Instant now, GroupEffects &effects);
  void end_switchover_of_followers(std::size_t mark, base::Instant now, GroupEffects &effects);
  void end_faulty(std::size_t member, base::Instant now, GroupEffects &effects);
  void set_all_may_become_master(bool open);
  void open_for_owners();
  bool running_are_masters() const;
  bool is_split() const;
  void finish_if_all_stopped(GroupEffects &effects);
  bool all_want(std::optional<std::size_t> but = std::nullopt) const;
  MemberHealth health() const;
  input::DeferPreemption deferral() const;
  void update_deferral(base::Instant now, GroupEffects &effects);
  void notify_if_changed(State before, std::size_t mark, GroupEffects &effects);

  std::vector<Member> members_;
  State state_;
  /// What the members were given last.
  input::DeferPreemption deferral_;
  /// The group had a fault before its start, or before the last change of a member's health.
  bool was_faulted_ = false;
  /// Set during a graceful stop.
  std::optional<Event> ending_;
  Effects scratch_;
};

}  // namespace sempervivum::vrrp
