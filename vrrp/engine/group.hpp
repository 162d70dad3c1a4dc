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
#include "vrrp/driver/group_driver.hpp"
#include "vrrp/engine/deferred_effects.hpp"
#include "vrrp/engine/instance.hpp"
#include "vrrp/notify/notifier.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

class Group final : public GroupDriver, private DeferredEffects::Executor {
 public:
  /// The dependencies of a group, which must outlive it.
  struct Dependencies {
    base::Log log;
    Notifier &notifier;
    DeferredEffects &deferred_effects;
  };
  /// `before` is the state of the group of that name, or of these members, before a reload.
  Group(GroupPlan plan, std::vector<InstanceDriver *> members, const Dependencies &dependencies, State before);
  Group(const Group &) = delete;
  Group &operator=(const Group &) = delete;
  ~Group() override;

  /// Stops without resigning (option -V), and only notifies of the group's stop.
  void leave() { on_effect(Notify{Event::stop}); }
  void repeat_state();

 private:
  void on_effect(const Effect &effect) override { dependencies_.deferred_effects.enqueue(*this, effect, {}); }
  void execute(const Effect &effect, base::Priority priority) override;
  Notice notice(Event event) const { return {{Subject::Kind::group, plan().name}, event}; }

  Dependencies dependencies_;
};

/// The sync groups of the process, and their changes at a reload.
///
/// A group with the same members in the same order keeps running, even if it is renamed. Any other change creates a new
/// group from the members in their current states (see sync_group.hpp); it inherits the state of an old group of the
/// same name. Members that are no longer in a group continue alone.
///
/// Thread: the protocol thread only.
class Groups {
 public:
  using Instances = std::span<const std::unique_ptr<Instance>>;

  explicit Groups(const Group::Dependencies &dependencies) : dependencies_{dependencies} {}

  /// Creates, keeps and dissolves groups to match `plans`, whose indexes refer to `instances`. New instances must be
  /// ready (Instance::set_initial_health()), and are started with their group.
  void arrange(std::vector<GroupPlan> plans, Instances instances, base::Instant now);
  /// Restores the states of groups after a handover. Call it before the first arrange().
  void restore(const std::map<std::string, State> &states);
  /// Dissolves the group of an instance that a reload deletes. The next arrange() handles the other members.
  void remove_member(Instance &instance);
  /// Writes the state of each group to the FIFOs again after a reload.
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

  Group::Dependencies dependencies_;
  std::vector<std::unique_ptr<Group>> groups_;
  /// The groups dissolved since the last arrange().
  std::vector<Past> past_;
};

}  // namespace sempervivum::vrrp
