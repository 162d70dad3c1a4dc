#include "vrrp/plan/plan_diff.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <numeric>
#include <ranges>
#include <utility>

namespace sempervivum::vrrp {
namespace {

using Identities = std::vector<InstanceIdentity>;

/// What two instances must have in common, besides the rest of their keys.
struct PairingRule {
  bool same_name;
  /// Otherwise one of them must leave its source address to the interface. The address in unicast_src_ip is usually
  /// that same one.
  bool same_source;

  InstanceIdentity compared_part(InstanceIdentity identity) const {
    if (!same_name) identity.name.clear();
    if (!same_source && identity.key.unicast) identity.key.unicast_source.reset();
    return identity;
  }
};

/// Each rule pairs the instances that those before it have left.
constexpr std::array<PairingRule, 4> pairing_rules{{
    {.same_name = true, .same_source = true},
    {.same_name = false, .same_source = true},
    {.same_name = true, .same_source = false},
    {.same_name = false, .same_source = false},
}};

std::vector<std::size_t> indices_by_key(const Identities &identities) {
  std::vector<std::size_t> indices(identities.size());
  std::iota(indices.begin(), indices.end(), std::size_t{0});
  std::ranges::sort(indices, {}, [&](std::size_t at) { return std::pair{identities[at].key, at}; });
  return indices;
}

/// Moves the pairs that satisfy the rule from `removed` and `added` to `kept`.
void pair_by(const PairingRule &rule, const Identities &before, const Identities &after, PlanDiff &result) {
  std::map<InstanceIdentity, std::vector<std::size_t>> added;
  for (const auto at : result.added) added[rule.compared_part(after[at])].push_back(at);
  std::vector<bool> is_paired(after.size());
  for (const auto old : std::exchange(result.removed, {})) {
    const auto &candidates = added[rule.compared_part(before[old])];
    const auto fresh = std::ranges::find_if(candidates, [&](std::size_t at) {
      return !is_paired[at] && (rule.same_source || !before[old].key.unicast_source || !after[at].key.unicast_source);
    });
    if (fresh == candidates.end()) {
      result.removed.push_back(old);
      continue;
    }
    is_paired[*fresh] = true;
    result.kept.emplace_back(old, *fresh);
  }
  std::erase_if(result.added, [&](std::size_t at) -> bool { return is_paired[at]; });
}

}  // namespace

InstanceIdentity identity_of(const InstancePlan &instance) { return {instance.key(), instance.name}; }

Identities identities_of(const std::vector<InstancePlan> &instances) {
  return instances | std::views::transform(identity_of) | std::ranges::to<std::vector>();
}

PlanDiff diff(const Identities &before, const Identities &after) {
  PlanDiff result{.removed = indices_by_key(before), .added = indices_by_key(after), .kept = {}, .renamed = {}};
  for (const auto &rule : pairing_rules) pair_by(rule, before, after, result);
  std::ranges::sort(result.kept, {}, [&](const auto &pair) { return std::pair{before[pair.first].key, pair.first}; });
  for (const auto &[old, fresh] : result.kept)
    if (before[old].name != after[fresh].name) result.renamed.emplace(before[old].name, after[fresh].name);
  return result;
}

std::vector<bool> with_group_members(std::vector<bool> is_running, const std::vector<GroupPlan> &groups) {
  for (const auto &group : groups)
    if (std::ranges::any_of(group.members, [&](std::size_t at) -> bool { return is_running[at]; }))
      for (const auto at : group.members) is_running[at] = true;
  return is_running;
}

bool is_same_script(const base::Command &before, const base::Command &after) {
  return before.argv == after.argv && before.user == after.user && before.group == after.group;
}

}  // namespace sempervivum::vrrp
