/// One running vrrp_sync_group: the GroupDriver (driver/group_driver.hpp) connected to the log and to the
/// notify scripts.
///
/// Thread: the protocol thread only.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "vrrp/deferred_effects.hpp"
#include "vrrp/driver/group_driver.hpp"
#include "vrrp/instance.hpp"
#include "vrrp/notify/notifier.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

class Group final : public GroupDriver, private DeferredEffects::Executor {
 public:
  /// What it needs beside its members; outlives it.
  struct Services {
    base::Log log;
    Notifier &notifier;
    DeferredEffects &deferred_effects;
  };
  /// `before`: what the group of that name, or of these members, was until a reload.
  Group(GroupPlan plan, std::vector<InstanceDriver *> members, const Services &services, State before);
  Group(const Group &) = delete;
  Group &operator=(const Group &) = delete;
  ~Group() override;

  /// Ends without a word to the peers (option -V): runs only the group's stop script.
  void leave() { carry_out(Notify{Event::stop}); }
  void repeat_state();

 private:
  void carry_out(const Effect &effect) override { services_.deferred_effects.give(*this, effect, {}); }
  void execute(const Effect &effect, base::Priority priority) override;
  Notice notice(Event event) const { return {{Subject::Kind::group, plan().name}, event}; }

  Services services_;
};

/// The sync groups of the process, and what a reload makes of them.
///
/// A group whose members stay the same, in the same order, goes on, under another
/// name if need be. Any other change makes a new group of the members as they are
/// (sync_group.hpp says how they come together); one of the same name knows the old
/// one's state. Members that are in no group any more go on alone.
///
/// Thread: the protocol thread only.
class Groups {
 public:
  using Instances = std::span<const std::unique_ptr<Instance>>;

  explicit Groups(const Group::Services &services) : services_{services} {}

  /// Makes the groups what `plans` says, whose indices are those of `instances`;
  /// newcomers must be ready (Instance::get_ready), and are started with their group.
  void arrange(std::vector<GroupPlan> plans, Instances instances, base::Instant now);
  /// Before the first arrange(): what groups of these names were in another process.
  void recall(const std::map<std::string, State> &states);
  /// Before a reload deletes it: its group ends, and what is left of it awaits arrange().
  void take_out(Instance &instance);
  /// To the FIFOs, of groups that have not changed in a reload.
  void repeat_states();
  const std::vector<std::unique_ptr<Group>> &all() const { return groups_; }

 private:
  struct Past {
    std::string name;
    std::vector<InstanceDriver *> members;
    State state;
  };
  void dissolve(std::unique_ptr<Group> &group);
  static GroupDriver *of_members(const std::vector<InstanceDriver *> &members);
  void form(GroupPlan plan, Instances instances, base::Instant now);
  State past_state(const std::string &name) const;

  Group::Services services_;
  std::vector<std::unique_ptr<Group>> groups_;
  /// Dissolved since the last arrange().
  std::vector<Past> past_;
};

}  // namespace sempervivum::vrrp
