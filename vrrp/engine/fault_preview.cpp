#include "vrrp/engine/fault_preview.hpp"

#include <algorithm>
#include <utility>

#include "base/format.hpp"
#include "vrrp/engine/reload_preview.hpp"
#include "vrrp/kernel/only_addresses.hpp"
#include "vrrp/plan/plan_diff.hpp"
#include "vrrp/track/instance_health.hpp"

namespace sempervivum::vrrp {
namespace {

/// The faults of one instance under one plan.
struct PredictedFaults {
  std::vector<std::string> known;
  /// The trackers without a result that could add one.
  std::vector<std::string> unknown;
};

Verdict running_verdict(const std::map<std::string, bool> &results, const std::string &name) {
  const auto found = results.find(name);
  if (found == results.end()) return Verdict::unknown;
  return found->second ? Verdict::good : Verdict::bad;
}

/// Evaluates the instances of a plan as the engine would right after it has replaced `running`.
class FaultPredictor {
 public:
  FaultPredictor(const ProbedPlan &probed, const Plan &running, const PreviewHost &host)
      : plan_{probed.plan},
        running_{running},
        host_{host},
        own_{host.link_cache},
        new_scripts_{new_scripts(running, plan_)},
        results_{.script = [this](const std::string &name) { return script_verdict(name); },
                 .file = probed.file,
                 .process = probed.process,
                 .bfd = [this](const std::string &name) { return session_verdict(name); }} {
    own_.set_plan(plan_);
    own_.update();
    only_addresses_ = only_addresses(plan_.instances, host.link_cache);
    for (const auto &link : plan_.links)
      if (host.link_cache.link(link.name) == nullptr) future_links_.emplace(link.name, &link);
  }

  /// Each argument has an entry for each instance of the plan, and so has the result.
  std::vector<PredictedFaults> predict(const std::vector<bool> &is_kept_in_fault,
                                       const std::vector<bool> &is_running) const {
    std::vector<PredictedFaults> all;
    for (std::size_t at = 0; at < plan_.instances.size(); ++at) {
      all.push_back(predict(on_existing_links(plan_.instances[at]), is_running[at]));
      if (is_kept_in_fault[at]) all.back().known.emplace_back("maintenance, or no socket");
    }
    for (const auto &group : plan_.groups) spread(group, all);
    return all;
  }

 private:
  Verdict script_verdict(const std::string &name) const {
    if (!new_scripts_.contains(name)) return running_verdict(host_.running.scripts, name);
    // An edited script keeps its verdict only until its new command has run.
    if (host_.running.scripts.contains(name)) return Verdict::unknown;
    const auto &script = *std::ranges::find(plan_.scripts, name, &ScriptPlan::name);
    return ScriptTracker{script.rise, script.fall, script.init_fail}.verdict();
  }

  bool is_new_session(const std::string &name) const {
    return !std::ranges::contains(running_.trackers.sessions, name, &SessionPlan::name);
  }

  /// A session is down until the BFD process first reports it.
  Verdict session_verdict(const std::string &name) const {
    if (is_new_session(name)) return Verdict::bad;
    const auto &sessions = plan_.trackers.sessions;
    const auto planned = std::ranges::find(sessions, name, &SessionPlan::name);
    const auto &before = *std::ranges::find(running_.trackers.sessions, name, &SessionPlan::name);
    if (planned != sessions.end() && planned->neighbor != before.neighbor) return Verdict::unknown;
    return running_verdict(host_.running.sessions, name);
  }

  /// A VMAC or ipvlan that the reload creates has the state of its base.
  InstancePlan on_existing_links(InstancePlan instance) const {
    if (const auto link = future_links_.find(instance.interface.text()); link != future_links_.end())
      instance.interface = base::InterfaceName{link->second->base};
    for (auto &tracked : instance.trackers)
      if (const auto link = future_links_.find(tracked.name);
          tracked.kind == TrackKind::interface && link != future_links_.end())
        tracked.name = link->second->base;
    return instance;
  }

  /// Returns whether the plan itself sets an address that the instance can send from.
  bool gets_source(const InstancePlan &instance) const {
    const auto is_source = [&](const PlannedAddress &planned) {
      const auto &address = planned.address.address;
      if (instance.source) return address == *instance.source;
      return planned.interface == instance.base_interface && address.family() == instance.family &&
             (instance.family == base::Family::ipv4 || address.is_link_local());
    };
    const auto has_source = [&](const auto &link) {
      return link.second->address && link.second->address->address == instance.source;
    };
    return std::ranges::any_of(future_links_, has_source) ||
           std::ranges::any_of(plan_.static_resources, [&](const StaticPlan &group) {
             return std::ranges::any_of(group.resources.addresses, is_source);
           });
  }

  std::string cause_of(const Fault &fault) const {
    if (fault.reason == FaultReason::tracked_script_failed && new_scripts_.contains(fault.subject))
      return base::format("{} has init_fail, so it counts as failed until it succeeds", fault.subject);
    if (fault.reason == FaultReason::tracked_bfd_down && is_new_session(fault.subject))
      return base::format("the new BFD session {} is down until it is established", fault.subject);
    return describe(FaultSet{fault});
  }

  PredictedFaults predict(const InstancePlan &instance, bool is_running) const {
    auto results = results_;
    results.is_running = is_running;
    const bool has_planned_source = gets_source(instance);
    const Host host{host_.link_cache, own_, host_.sends_from_anywhere,
                    has_planned_source || (instance.needs_source() && host_.has_local_source(instance))};
    PredictedFaults predicted;
    for (const auto &fault : evaluate_health(instance, host, results).faults)
      if (fault.reason != FaultReason::no_source_address || !has_planned_source)
        predicted.known.push_back(cause_of(fault));
    if (const auto fault = only_address_fault(instance, only_addresses_)) predicted.known.push_back(cause_of(*fault));
    for (const auto &track : tracks(instance, host_.link_cache, results))
      if (is_pending(track)) predicted.unknown.emplace_back(track.subject);
    return predicted;
  }

  /// A sync group is in FAULT while any member is.
  void spread(const GroupPlan &group, std::vector<PredictedFaults> &all) const {
    const auto failed = std::ranges::find_if(group.members, [&](std::size_t at) { return !all[at].known.empty(); });
    std::set<std::string> unknown;
    for (const auto at : group.members) unknown.insert_range(all[at].unknown);
    for (const auto at : group.members) {
      all[at].unknown.assign_range(unknown);
      if (failed != group.members.end() && all[at].known.empty())
        all[at].known.push_back(
            base::format("fault of {} in sync group {}", plan_.instances[*failed].name, group.name));
    }
  }

  const Plan &plan_;
  const Plan &running_;
  const PreviewHost &host_;
  OwnAddresses own_;
  std::vector<PlannedAddress> only_addresses_;
  std::set<std::string> new_scripts_;
  TrackerResults results_;
  /// The virtual links of the plan that do not exist yet, by name.
  std::map<std::string, const VirtualLinkPlan *> future_links_;
};

std::optional<FaultChange> fault_change(const InstancePlan &instance, const PredictedFaults &before,
                                        const PredictedFaults &after) {
  FaultChange change{.name = instance.name};
  if (!after.known.empty()) {
    if (!before.known.empty()) return std::nullopt;
    change.causes = after.known;
    change.scripts = scripts_at(Event::fault, instance);
  } else if (!after.unknown.empty()) {
    if (before.known.empty() && before.unknown == after.unknown) return std::nullopt;
    change.change = FaultOutcome::unknown;
    change.causes = after.unknown;
  } else {
    if (before.known.empty()) return std::nullopt;
    change.change = FaultOutcome::leaves;
    change.causes = before.known;
  }
  return change;
}

}  // namespace

std::set<std::string> new_scripts(const Plan &before, const Plan &after) {
  std::map<std::string_view, const base::Command *> running;
  for (const auto &script : before.scripts) running.emplace(script.name, &script.command);
  std::set<std::string> names;
  for (const auto &script : after.scripts)
    if (const auto found = running.find(script.name);
        found == running.end() || !is_same_script(*found->second, script.command))
      names.insert(script.name);
  return names;
}

std::vector<FaultChange> preview_faults(const ProbedPlan &before, const ProbedPlan &after, const PreviewHost &host) {
  const auto &old_instances = before.plan.instances;
  const auto &instances = after.plan.instances;
  const std::set<std::string> kept_in_fault{host.running.kept_in_fault.begin(), host.running.kept_in_fault.end()};
  std::vector<bool> was_kept(old_instances.size());
  for (std::size_t at = 0; at < old_instances.size(); ++at)
    was_kept[at] = kept_in_fault.contains(old_instances[at].name);
  std::vector<bool> is_kept(instances.size());
  std::vector<bool> is_running(instances.size());
  std::vector<std::optional<std::size_t>> origins(instances.size());
  for (const auto &[old, fresh] : diff(identities_of(old_instances), identities_of(instances)).kept) {
    origins[fresh] = old;
    is_running[fresh] = true;
    is_kept[fresh] = was_kept[old];
  }
  const auto old_faults =
      FaultPredictor{before, before.plan, host}.predict(was_kept, std::vector<bool>(old_instances.size(), true));
  const auto faults =
      FaultPredictor{after, before.plan, host}.predict(is_kept, with_group_members(is_running, after.plan.groups));
  std::vector<FaultChange> changes;
  for (std::size_t at = 0; at < instances.size(); ++at) {
    const auto origin = origins[at];
    auto change = fault_change(instances[at], origin ? old_faults[*origin] : PredictedFaults{}, faults[at]);
    if (!change) continue;
    if (origin) change->was = old_instances[*origin].name;
    changes.push_back(std::move(*change));
  }
  return changes;
}

}  // namespace sempervivum::vrrp
