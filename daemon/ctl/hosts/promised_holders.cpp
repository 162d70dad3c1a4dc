// The first promise: each VIP has one holder.

#include <algorithm>
#include <ranges>
#include <set>

#include "base/format.hpp"
#include "daemon/ctl/hosts/promises.hpp"

namespace sempervivum::ctl {
namespace {

using vrrp::InstanceStatus;

/// The last step does not wait for a backup with a longer preempt_delay.
constexpr std::chrono::seconds max_awaited_preempt_delay{30};
/// A sync group preempts only if all its members would.
constexpr std::chrono::seconds max_preemption_wait{45};

/// Returns the node whose priority is about to take the VIP from its holder.
std::optional<std::size_t> preempting_node(const VipRow &vip) {
  if (vip.holders.size() != 1) return std::nullopt;
  const auto priority = vip.instances[vip.holders.front()]->priority.effective;
  const auto found = std::ranges::find_if(vip.instances, [&](const InstanceStatus *one) {
    return one != nullptr && one->state == vrrp::State::backup && one->priority.effective > priority &&
           !one->nopreempt && !one->held &&
           !(one->defers_preemption && vrrp::is_lasting(one->defers_preemption->reason));
  });
  if (found == vip.instances.end()) return std::nullopt;
  return found - vip.instances.begin();
}

class HolderJudge {
 public:
  HolderJudge(const Baseline &before, const Moment &now, Judgement &judgement)
      : before_{before}, now_{now}, out_{now, judgement} {
    for (const auto &node : before.planned)
      for (const auto &instance : node.page.instances)
        if (instance.source) sources_.insert(*instance.source);
    for (const auto &node : now.nodes)
      for (const auto &instance : node.page.instances) {
        if (instance.source) sources_.insert(*instance.source);
        if (instance.source && instance.is_master()) masters_.emplace(*instance.source, instance.vrid);
      }
  }

  void run() {
    const auto table = VipTable::of(now_.nodes);
    for (const auto &vip : table.rows()) judge(vip, former_.find(vip.key));
    const auto watch_time = second_master_watch_time(before_.planned);
    const bool has_reloaded =
        std::ranges::any_of(now_.nodes, [](const auto &node) { return node.reloaded_at.has_value(); });
    if (has_reloaded && now_.time - now_.step_began_at < watch_time)
      out_.await(base::format("a second master, which would appear within {:.0f} s", base::in_seconds(watch_time)));
  }

 private:
  void judge(const VipRow &vip, const VipRow *former) {
    const auto &address = vip.address.ip;
    if (vip.holders.size() > std::max<std::size_t>(1, former == nullptr ? 0 : former->holders.size())) {
      const auto names = vip.holders | std::views::transform([this](std::size_t node) { return before_.names[node]; });
      out_.breach(ClusterResult::two_masters,
                  base::format("{} is held by {}", address.to_string(), base::join(names, " and ")));
    } else if (vip.holders.empty() && !dropped_.contains(address) && !address.is_any()) {
      judge_absence(vip, former);
    } else if (now_.is_last_step && !dropped_.contains(address)) {
      await_preemption(vip, former);
    }
  }

  /// Returns whether the instance follows a router that is none of the nodes, and that has its VIPs.
  bool follows_other_holder(const InstanceStatus &instance) const {
    if (instance.state != vrrp::State::backup || !instance.master || sources_.contains(instance.master->address))
      return false;
    return std::ranges::none_of(instance.heard, [&](const vrrp::HeardStatus &router) {
      return router.address == instance.master->address && router.other_vips;
    });
  }

  bool will_take_over(const InstanceStatus &instance) const {
    if (instance.state == vrrp::State::init) return true;
    if (instance.state != vrrp::State::backup || (!instance.takes_over_in && !instance.waits)) return false;
    return !instance.master || (sources_.contains(instance.master->address) &&
                                !masters_.contains({instance.master->address, instance.vrid}));
  }

  void judge_absence(const VipRow &vip, const VipRow *former) {
    const auto any_instance = [&](const auto &test) {
      return std::ranges::any_of(vip.instances,
                                 [&](const InstanceStatus *one) { return one != nullptr && test(*one); });
    };
    const auto &address = vip.address.ip;
    const bool was_held = former != nullptr && !former->holders.empty();
    // An instance that drops a link-local VIP cannot be told from one that keeps the same address.
    if (!now_.is_last_step && (!was_held || needs_scope(address))) return;
    if (any_instance([this](const InstanceStatus &one) { return follows_other_holder(one); })) {
      if (was_held) out_.cannot_verify(address, "its master is none of these nodes");
    } else if (any_instance([this](const InstanceStatus &one) { return will_take_over(one); })) {
      out_.await("an election");
    } else if (was_held ||
               (former == nullptr && any_instance([](const InstanceStatus &one) { return takes_part(one.state); }))) {
      out_.breach(ClusterResult::no_master, "no node holds " + address.to_string());
    }
  }

  void await_preemption(const VipRow &vip, const VipRow *former) {
    const auto node = preempting_node(vip);
    if (!node || (former != nullptr && preempting_node(*former) == node)) return;
    if (vip.instances[*node]->preempt_delay <= base::in_seconds(max_awaited_preempt_delay) &&
        now_.time - now_.step_began_at < max_preemption_wait)
      out_.await("the preemption by " + before_.names[*node]);
    else
      out_.cannot_verify(vip.address.ip, before_.names[*node] + " may take it over later");
  }

  const Baseline &before_;
  const Moment &now_;
  JudgementBuilder out_;
  VipTable former_ = VipTable::of(before_.planned);
  std::set<base::IpAddress> dropped_ = dropped_vips(before_.planned);
  /// The addresses from which the nodes send adverts, or did so before.
  std::set<base::IpAddress> sources_;
  std::set<std::pair<base::IpAddress, base::Vrid>> masters_;
};

}  // namespace

void judge_holders(const Baseline &before, const Moment &now, Judgement &judgement) {
  HolderJudge{before, now, judgement}.run();
}

}  // namespace sempervivum::ctl
