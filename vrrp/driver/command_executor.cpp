#include "vrrp/driver/command_executor.hpp"

#include <algorithm>
#include <cmath>
#include <unordered_map>
#include <utility>

#include "base/format.hpp"
#include "vrrp/driver/group_driver.hpp"

namespace sempervivum::vrrp {
namespace {

using base::Instant;

/// In seconds. The end of a maintenance is a time of day, and the wall clock may step before it.
constexpr double clock_poll_interval = 5;
constexpr double smallest_clock_step = 1;

bool is_master(const InstanceDriver &instance) { return instance.router().state() == State::master; }

bool is_owner(const InstanceDriver &instance) { return instance.plan().router.priority == base::owner_priority; }

std::string_view group_of(const InstanceDriver &instance) {
  return instance.group() == nullptr ? std::string_view{} : std::string_view{instance.group()->plan().name};
}

/// An owner cannot be held, and its sync group moves as a whole.
bool has_owner(InstanceDriver &instance) {
  return std::ranges::any_of(group_members_of(instance),
                             [](const InstanceDriver *member) { return is_owner(*member); });
}

/// The switchover of a sync group ends with that of its last member.
bool is_switching_over(InstanceDriver &instance) {
  return std::ranges::any_of(group_members_of(instance),
                             [](const InstanceDriver *it) { return it->router().in_switchover(); });
}

/// Finds instances by name. A command may concern thousands, and is polled whenever one of them changes.
class InstancesByName {
 public:
  explicit InstancesByName(const CommandExecutor::Instances &all) {
    by_name_.reserve(all.size());
    for (auto *instance : all) by_name_.emplace(instance->plan().name, instance);
  }

  /// Returns null if there is no such instance.
  InstanceDriver *find(std::string_view name) const {
    const auto found = by_name_.find(name);
    return found == by_name_.end() ? nullptr : found->second;
  }

 private:
  std::unordered_map<std::string_view, InstanceDriver *> by_name_;
};

/// Describes the state of an instance that is not master.
std::string describe_non_master(const Router &router, std::string_view when) {
  if (router.state() == State::backup && router.master())
    return base::format("{} is master {} ({})", router.master()->sender.to_string(), when,
                        router.master()->priority.value());
  return router.state() == State::backup ? "this node is backup, and has heard no master yet"
                                         : base::format("this node is in {}", to_string(router.state()));
}

std::string describe_failback(const Router &router) {
  if (router.state() == State::master) return "this node is master";
  if (router.state() != State::backup || !router.master())
    return describe_non_master(router, "still") + "; the hold has ended";
  if (router.outranks_master())
    return router.master()->sender.to_string() +
           " stays master: another member of the sync group has no higher priority";
  return base::format("{} stays master: its priority {} is not below {}", router.master()->sender.to_string(),
                      router.master()->priority.value(), router.priority().value());
}

/// Returns the last advert of a backup's master. Router::master() is out of date while the backup preempts.
std::optional<HeardAdvert> current_master(const InstanceDriver &instance) {
  if (instance.router().state() != State::backup || !instance.router().master()) return std::nullopt;
  return instance.last_advert();
}

/// Returns whether the instance follows a master that has not advertised after `since`, and may replace it.
bool is_master_unconfirmed(InstanceDriver &instance, Instant since) {
  return std::ranges::all_of(group_members_of(instance), [since](const InstanceDriver *member) {
    const auto &router = member->router();
    return router.state() == State::backup && router.master() && !router.awaits_other() &&
           member->last_advert_at() <= since;
  });
}

/// Returns the master if its checks fail while ours pass, and only this hold keeps us from preempting it.
std::optional<HeardAdvert> failing_master(const InstanceOverride &hold, InstanceDriver &instance) {
  const auto master = current_master(instance);
  if (!master || master->priority >= instance.router().priority()) return std::nullopt;
  if (!std::ranges::all_of(group_members_of(instance), [](const InstanceDriver *it) { return it->health().sound; }))
    return std::nullopt;
  const bool fails = hold.master == master->sender ? instance.has_failed_since(hold.master_priority, *master)
                                                   : instance.seems_to_fail(*master);
  return fails ? master : std::nullopt;
}

/// Returns the hold, updated with the instance's current master.
InstanceOverride updated(InstanceOverride hold, const InstanceDriver &instance) {
  hold.awaits_other = instance.router().awaits_other();
  const auto master = current_master(instance);
  if (!master) return hold;
  if (hold.master == master->sender) {
    hold.master_priority = std::max(hold.master_priority, master->priority);
  } else if (instance.health().sound && !instance.seems_to_fail(*master)) {
    // A new master is compared with our own priority, which is meaningless while our checks fail.
    hold.master = master->sender;
    hold.master_priority = master->priority;
  }
  return hold;
}

std::string describe_rejection(const Refusal &refusal, const Router &router, OperatorCommand::Kind kind) {
  const bool is_failover = kind == OperatorCommand::Kind::failover;
  const auto result =
      router.state() == State::master
          ? base::format("this node is master again; use --force to {} anyway. The peer was master for a moment",
                         is_failover ? "fail over" : "begin the maintenance")
          : base::format(
                "that peer is master, and this node is not {}; correct the peer, run failover there, or accept it with "
                "--force",
                is_failover ? "held" : "in maintenance");
  return base::format("{}: {}{}", to_string(refusal), result,
                      refusal.missing_vip ? "" : ". A healthy peer can have this priority too");
}

/// Returns the last advert after `since` of the instance, or else of another member of its sync group.
std::optional<HeardAdvert> advert_since(InstanceDriver &instance, Instant since) {
  if (instance.last_advert_at() > since) return instance.last_advert();
  for (const auto *member : group_members_of(instance))
    if (member->last_advert_at() > since) return member->last_advert();
  return std::nullopt;
}

/// `partial` is the advert of a router that has taken over some members of the sync group.
std::string describe_no_successor(const std::optional<HeardAdvert> &partial, double after) {
  if (!partial)
    return base::format("nobody took over within {:.1f} s: this node is still master and has kept the VIPs", after);
  return base::format(
      "{} was heard for only a part of the sync group within {:.1f} s: the VIPs have moved and returned, and this node "
      "is master again",
      partial->sender.to_string(), after);
}

std::string describe_hold(const Router &router) {
  return describe_non_master(router, "already") +
         "; this node is now held as backup until 'keepalivedctl failover --back'. To move the VIPs, run failover on "
         "the master";
}

}  // namespace

void Outcome::add_reset_connections(const EndedConnections &connections) {
  const auto subject = [](std::uint64_t count) {
    return base::format("{} {}", count, count == 1 ? "connection was" : "connections were");
  };
  ended = connections;
  if (connections.reset > 0) text += base::format("; {} reset", subject(connections.reset));
  if (connections.not_reset > 0)
    text +=
        base::format("; {} ended on this host only, because no reset could be sent", subject(connections.not_reset));
}

void CommandExecutor::restore(InstanceOverrides overrides, Instant now) {
  overrides_ = std::move(overrides);
  expire(now);
}

void CommandExecutor::restore_holds(Instant now) {
  for (auto *instance : callbacks_.instances())
    if (!is_master(*instance)) restore_hold(*instance);
  review_holds(now);
}

void CommandExecutor::restore_hold(InstanceDriver &instance) const {
  const auto *hold = overrides_.hold_of(instance.plan().name);
  if (hold != nullptr && !is_owner(instance)) instance.router().apply(input::RestoreHold{hold->awaits_other});
}

std::optional<std::string> CommandExecutor::unknown(const OperatorCommand &command) const {
  const auto all = callbacks_.instances();
  for (const auto &name : command.names) {
    const auto has_it = [&](const auto &one) { return one->plan().name == name || group_of(*one) == name; };
    // An empty name would match every instance that is in no sync group.
    if (name.empty() || std::ranges::none_of(all, has_it)) return name;
  }
  return std::nullopt;
}

/// Sync groups are chosen as a whole.
CommandExecutor::Instances CommandExecutor::chosen(const OperatorCommand &command) const {
  const auto is_named = [&](const InstanceDriver *instance) {
    return command.names.empty() || std::ranges::contains(command.names, instance->plan().name) ||
           std::ranges::contains(command.names, group_of(*instance));
  };
  auto found = callbacks_.instances();
  std::erase_if(found, [&](InstanceDriver *one) { return std::ranges::none_of(group_members_of(*one), is_named); });
  return found;
}

void CommandExecutor::execute(OperatorCommand command, Done done, Instant now) {
  auto &pending = pending_.emplace_back(Pending{std::move(command), std::move(done), now, {}, {}});
  if (pending.command.kind == OperatorCommand::Kind::back)
    for (auto *instance : chosen(pending.command)) fail_back(pending, *instance, now);
  else if (pending.command.kind != OperatorCommand::Kind::end_maintenance)
    for (auto *instance : chosen(pending.command)) begin(pending, *instance, now);
  publish(now);
  poll(now);
}

void CommandExecutor::begin(Pending &pending, InstanceDriver &instance, Instant now) {
  const auto &name = instance.plan().name;
  if (pending.command.kind == OperatorCommand::Kind::failover && has_owner(instance))
    return pending.outcomes.push_back(
        {name, false, "the address owner (priority 255) cannot be held as backup; use maintenance instead"});
  switch_over(pending, pending.instances.emplace_back(Waiting{.instance = name}), instance, now);
}

void CommandExecutor::switch_over(const Pending &pending, Waiting &waiting, InstanceDriver &instance, Instant now) {
  const auto &command = pending.command;
  const bool for_maintenance = command.kind == OperatorCommand::Kind::maintenance;
  if (for_maintenance && !command.forced && is_master_unconfirmed(instance, pending.begun))
    return instance.watch_next_advert();
  waiting.begun = now;
  waiting.was_master = is_master(instance);
  instance.begin_switchover({.forced = command.forced, .for_fault = for_maintenance}, now);
  if (for_maintenance) return;
  // A repeated command keeps what the hold knows of the master.
  const auto *before = overrides_.hold_of(waiting.instance);
  auto hold = before != nullptr ? *before : InstanceOverride{.instance = waiting.instance, .by = {}};
  hold.by = command.by;
  hold.since = callbacks_.time_of_day(now);
  overrides_.hold(std::move(hold));
}

/// A command without names applies only to held instances.
void CommandExecutor::fail_back(Pending &pending, InstanceDriver &instance, Instant now) {
  const auto &name = instance.plan().name;
  if (pending.command.names.empty() && overrides_.hold_of(name) == nullptr) return;
  instance.fail_back(now);
  overrides_.release(name);
  pending.instances.push_back({.instance = name, .begun = now});
}

/// Returns false while an earlier `maintenance on` is under way, which would otherwise outlast this command.
bool CommandExecutor::end_maintenance(Pending &pending, Instant now) {
  const auto begins_maintenance = [](const Pending &it) {
    return it.command.kind == OperatorCommand::Kind::maintenance;
  };
  if (std::any_of(pending_.data(), &pending, begins_maintenance)) return false;
  // A router that has just left for maintenance is in FAULT, and recovers only by a change of its health.
  publish(now);
  const bool whole = pending.command.names.empty();
  for (auto *instance : chosen(pending.command)) {
    const auto &name = instance->plan().name;
    if (!whole && overrides_.maintains_node()) {
      pending.outcomes.push_back(
          {name, false, "the whole node is in maintenance: use 'maintenance off' without a name"});
      continue;
    }
    if (overrides_.maintenance_of(name) != nullptr) pending.outcomes.push_back({name, true, "back in service"});
    if (!whole) overrides_.end_maintenance(name);
  }
  if (whole) overrides_.end_maintenance({});
  publish(now);
  return true;
}

void CommandExecutor::poll(Instant now) {
  std::vector<Pending> over;
  for (auto pending = pending_.begin(); pending != pending_.end();) {
    if (!advance(*pending, now)) {
      ++pending;
      continue;
    }
    over.push_back(std::move(*pending));
    pending = pending_.erase(pending);
  }
  review_holds(now);
  publish(now);
  for (const auto &pending : over) pending.done(pending.outcomes);
}

/// Returns whether the command is complete.
bool CommandExecutor::advance(Pending &pending, Instant now) {
  if (pending.command.kind == OperatorCommand::Kind::end_maintenance) return end_maintenance(pending, now);
  const InstancesByName all{callbacks_.instances()};
  for (auto &waiting : pending.instances) {
    if (waiting.reported) continue;
    auto *instance = all.find(waiting.instance);
    if (instance != nullptr && !waiting.begun) switch_over(pending, waiting, *instance, now);
    if (instance != nullptr && (!waiting.begun || is_switching_over(*instance))) continue;
    waiting.reported = true;
    pending.outcomes.push_back(instance == nullptr
                                   ? Outcome{waiting.instance, false, "a reload has removed the instance"}
                                   : conclude(pending, waiting, *instance, now));
  }
  if (!std::ranges::all_of(pending.instances, &Waiting::reported)) return false;
  const auto &command = pending.command;
  const bool all_done = std::ranges::all_of(pending.outcomes, &Outcome::done);
  if (command.kind != OperatorCommand::Kind::maintenance || !command.names.empty() || !all_done) return true;
  // One entry for the whole node also covers the instances that a reload adds.
  for (const auto &name : pending.provisional) overrides_.end_maintenance(name);
  maintain({}, command, now);
  return true;
}

Outcome CommandExecutor::conclude(Pending &pending, Waiting &waiting, InstanceDriver &instance, Instant now) {
  const auto kind = pending.command.kind;
  const auto &name = waiting.instance;
  const auto &router = instance.router();
  const auto after = base::in_seconds(now - *waiting.begun);
  if (router.in_graceful_stop()) return {name, false, "the daemon is stopping, which releases the VIPs"};
  if (kind == OperatorCommand::Kind::back) return {name, true, describe_failback(router)};
  if (waiting.was_master && instance.refusal()) {
    waiting.rejected = *instance.refusal();
    instance.take_back(now);
  }
  const bool is_forced_by_another =
      waiting.was_master && router.snapshot().switchover.forced && !pending.command.forced;
  if (kind == OperatorCommand::Kind::failover && !waiting.rejected && !is_forced_by_another)
    check_successor(pending, instance, now);
  if (waiting.rejected) return {name, false, describe_rejection(*waiting.rejected, router, kind)};
  const auto successor = advert_since(instance, *waiting.begun);
  if (router.state() == State::master)
    return {.instance = name,
            .done = false,
            .text = describe_no_successor(instance.group() != nullptr ? successor : std::nullopt, after),
            .no_successor = true};
  if (kind == OperatorCommand::Kind::maintenance) record_maintenance(pending, name, now);
  if (!waiting.was_master && kind == OperatorCommand::Kind::maintenance) return {name, true, "now in maintenance"};
  if (!waiting.was_master) {
    instance.on_held();
    return {name, true, describe_hold(router)};
  }
  if (!successor || (instance.last_advert_at() <= *waiting.begun && !instance.member_health().follows_group))
    return {name, true, "nobody has taken over: the VIPs are released, and no node is known to have them"};
  return {.instance = name,
          .done = true,
          .text = base::format("{} is master now ({}), after {:.2f} s", successor->sender.to_string(),
                               successor->priority.value(), after),
          .ended = EndedConnections{}};
}

/// Undoes a failover to a peer whose checks fail, for the whole sync group. A forced one accepts the peer as it is.
void CommandExecutor::check_successor(Pending &pending, InstanceDriver &instance, Instant now) {
  const auto members = group_members_of(instance);
  std::optional<HeardAdvert> rejected;
  for (auto *member : members) {
    const auto *hold = overrides_.hold_of(member->plan().name);
    const auto master = current_master(*member);
    if (hold == nullptr || !master) continue;
    if (pending.command.forced) {
      auto accepting = *hold;
      accepting.master = master->sender;
      accepting.master_priority = master->priority;
      overrides_.hold(std::move(accepting));
    } else if (!rejected) {
      rejected = failing_master(*hold, *member);
    }
  }
  if (!rejected) return;
  const InstancesByName group{members};
  for (auto &waiting : pending.instances) {
    auto *member = group.find(waiting.instance);
    if (member == nullptr) continue;
    waiting.rejected = Refusal{.successor = *rejected};
    if (waiting.was_master)
      member->fail_back(now);
    else
      member->end_hold(*rejected, now);
  }
}

void CommandExecutor::record_maintenance(Pending &pending, const std::string &instance, Instant now) {
  const auto &command = pending.command;
  if (command.names.empty()) {
    // The instance's own entry stays as it is.
    if (std::ranges::contains(overrides_.maintenance(), instance, &InstanceOverride::instance)) return;
    pending.provisional.push_back(instance);
  } else {
    for (auto &other : pending_) std::erase(other.provisional, instance);
  }
  maintain(instance, command, now);
}

void CommandExecutor::maintain(const std::string &instance, const OperatorCommand &command, Instant now) {
  const auto since = follow_clock(now);
  overrides_.maintain(
      {.instance = instance, .by = command.by, .since = since, .until = command.until, .is_given_here = true});
}

/// Returns the time of day. A step of the wall clock since the last call is applied to the maintenance.
double CommandExecutor::follow_clock(Instant now) {
  const auto time_of_day = callbacks_.time_of_day(now);
  const auto offset = time_of_day - base::in_seconds(now.time_since_epoch());
  if (const auto step = offset - std::exchange(clock_offset_, offset); std::abs(step) > smallest_clock_step)
    overrides_.follow_clock(step);
  return time_of_day;
}

/// Ends the holds whose master fails, drops those of routers that have become master, and updates the others.
void CommandExecutor::review_holds(Instant now) {
  if (overrides_.held().empty()) return;
  const InstancesByName all{callbacks_.instances()};
  const auto held = overrides_.held();
  for (const auto &hold : held) {
    auto *instance = all.find(hold.instance);
    if (instance == nullptr || !instance->router().is_held_backup() || is_switching_over(*instance)) continue;
    if (const auto master = failing_master(hold, *instance))
      for (auto *member : group_members_of(*instance)) member->end_hold(*master, now);
  }
  for (const auto &hold : held) {
    const auto *instance = all.find(hold.instance);
    if (instance == nullptr) continue;
    if (!instance->router().is_held_backup())
      overrides_.release(hold.instance);
    else if (auto fresh = updated(hold, *instance); fresh != hold)
      overrides_.hold(std::move(fresh));
  }
}

void CommandExecutor::publish(Instant now) {
  if (overrides_ == kept_) return;
  const auto before = std::exchange(kept_, overrides_);
  schedule_next_end(now);
  callbacks_.keep(overrides_);
  if (before.maintenance() != overrides_.maintenance()) callbacks_.refresh(now);
}

void CommandExecutor::schedule_next_end(Instant now) {
  const auto end = overrides_.next_end();
  if (end <= 0) return callbacks_.set_deadline(std::nullopt);
  const std::chrono::duration<double> remaining{std::min(end - callbacks_.time_of_day(now), clock_poll_interval)};
  callbacks_.set_deadline(now + std::chrono::ceil<base::Duration>(remaining));
}

void CommandExecutor::expire(Instant now) {
  overrides_.expire(follow_clock(now));
  schedule_next_end(now);
  publish(now);
}

void CommandExecutor::rename(const NewNames &names) {
  overrides_.rename(names);
  for (auto &pending : pending_) {
    for (auto &name : pending.command.names) apply_new_name(names, name);
    for (auto &waiting : pending.instances) apply_new_name(names, waiting.instance);
    for (auto &name : pending.provisional) apply_new_name(names, name);
  }
}

void CommandExecutor::retain(Instant now) {
  const InstancesByName all{callbacks_.instances()};
  overrides_.retain([&](std::string_view instance) { return is_on_trial_ || all.find(instance) != nullptr; });
  publish(now);
}

void CommandExecutor::cancel_switchovers(Instant now) {
  for (auto &pending : pending_)
    for (auto &waiting : pending.instances)
      if (!waiting.begun && !std::exchange(waiting.reported, true))
        pending.outcomes.push_back({waiting.instance, false, "the daemon is restarting: repeat the command"});
  for (auto *instance : callbacks_.instances())
    if (instance->router().in_switchover()) instance->fail_back(now);
  poll(now);
}

}  // namespace sempervivum::vrrp
