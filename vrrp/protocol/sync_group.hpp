/// vrrp_sync_group: virtual routers that change state together.
///
/// A SyncGroup stands between its driver and its members' Routers: whatever
/// befalls a member goes through here, and what comes out is what every member has
/// to do, in the order it has to be done. Within one call all members are brought
/// to one side; between calls they never differ:
///   * A member whose turn has come becomes master only if every other member
///     wants to as well; then all do, it first, the others in list order. Until
///     then it goes on as backup, and keeps wanting while it hears nobody to follow.
///     Owners want to from the start, and are master at once where all are owners.
///   * A member that loses to a better master, or finds that it was stalled, takes
///     all others to backup. They do not resign: somebody else is master.
///   * One that steps down, or is in fault, takes all others along, and each of
///     them resigns. The group is in fault as long as any member has a fault, and
///     in init until no member waits for a tracker any more.
///   * A lower priority rival of one master member makes all announce.
///
/// One that retires waits for nobody: each member keeps its addresses until it hears who
/// has them next (router.hpp).
///
/// One that makes room for another router does so as well, member by member; but if nobody
/// comes for one of them, all are master again. It is a reserve as a whole, too.
///
/// The group is notified after its members; only at start, before them, of backup
/// or fault. Of stepping down to backup, which is on its way back to master, it is
/// not notified.
///
/// Pure, like Router. Members are borrowed and outlive the group. What a member's
/// Router can be told directly is set_own_address().
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "vrrp/protocol/effect.hpp"
#include "vrrp/protocol/router.hpp"

namespace sempervivum::vrrp {

/// One effect of an input to a group.
struct GroupEffect {
  /// Place in the group's list; none: the group's own, a Notify.
  std::optional<std::size_t> member;
  Effect effect;
};
/// In order; reused by its owner from input to input.
using GroupEffects = std::vector<GroupEffect>;

/// What trackers say of one member.
struct MemberHealth {
  bool ready = true;
  bool faulted = false;
};

class SyncGroup {
 public:
  /// In the order of the group's list, each with its health; at least one. After a
  /// reload `state` is what the group of that name was before.
  struct Member {
    Router *router;
    MemberHealth health;
  };
  explicit SyncGroup(std::vector<Member> members, State state = State::init);

  /// Begins: starts the members that are not yet running, and brings those that
  /// are, after a reload, to one side: newcomers join masters, but running members
  /// that differ all go to backup.
  void start(base::Instant now, GroupEffects &effects);

  // As Router's, for one member.
  void hear(std::size_t member, const HeardAdvert &advert, base::Instant now, GroupEffects &effects);
  void expire(std::size_t member, Timer timer, base::Instant now, GroupEffects &effects);
  void lose_master(base::Instant now, GroupEffects &effects);
  void set_link_passes(std::size_t member, bool passes, base::Instant now, GroupEffects &effects);
  void set_priority(std::size_t member, base::Priority effective, base::Instant now, GroupEffects &effects);
  void set_health(std::size_t member, const MemberHealth &health, base::Instant now, GroupEffects &effects);
  void yield(std::size_t member, base::Instant now, GroupEffects &effects);
  void reconfigure(std::size_t member, const RouterConfig &config, base::Instant now, GroupEffects &effects);

  /// Ends all members, then the group. `event` is stop or deleted.
  void stop(Event event, base::Instant now, GroupEffects &effects);
  /// Each member goes when its addresses have another master, the group with the last.
  void retire(Event event, base::Instant now, GroupEffects &effects);
  // As Router's, for all members.
  void make_room(const Room &room, base::Instant now, GroupEffects &effects);
  /// No reserve any more; takes over now if every member outranks its master.
  void call_back(base::Instant now, GroupEffects &effects);

  State state() const { return state_; }
  /// Whether any member still waits for its successor.
  bool makes_room() const;
  std::size_t size() const { return members_.size(); }

 private:
  template <class Input>
  void pass(std::size_t member, GroupEffects &effects, Input input);
  template <class Input>
  void pass_to_all(std::size_t first, GroupEffects &effects, Input input);
  void follow(std::size_t leader, State before, base::Instant now, GroupEffects &effects);
  void share_announcement(std::size_t leader, std::size_t mark, base::Instant now, GroupEffects &effects);
  void bring_together(bool running_are_masters, base::Instant now, GroupEffects &effects);
  void level(base::Instant now, GroupEffects &effects);
  void apply_health(std::size_t cause, base::Instant now, GroupEffects &effects);
  void go_on_making_room(std::size_t mark, base::Instant now, GroupEffects &effects);
  void end_faulty(std::size_t member, base::Instant now, GroupEffects &effects);
  void set_gates(bool open);
  void open_for_owners();
  bool running_are_masters() const;
  bool is_split() const;
  void end_with_last(GroupEffects &effects);
  bool all_want(std::optional<std::size_t> but = std::nullopt) const;
  MemberHealth health() const;
  void tell(State before, std::size_t mark, GroupEffects &effects);

  std::vector<Member> members_;
  State state_;
  /// Set while members retire.
  std::optional<Event> ending_;
  Effects scratch_;
};

}  // namespace sempervivum::vrrp
