#include "vrrp/plan/plan_diff.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace sempervivum::vrrp {
namespace {

/// Unicast instances may share a key: they are matched in order.
using Index = std::map<InstanceKey, std::vector<std::size_t>>;

Index index_by_key(const std::vector<InstanceKey> &keys) {
  Index index;
  for (std::size_t at = 0; at < keys.size(); ++at) index[keys[at]].push_back(at);
  return index;
}

/// Pairs the instances in order. Unpaired ones are removed or added.
void match(const std::vector<std::size_t> &before, const std::vector<std::size_t> &after, PlanDiff &result) {
  const auto kept = std::min(before.size(), after.size());
  for (std::size_t at = 0; at < kept; ++at) result.kept.emplace_back(before[at], after[at]);
  result.removed.insert(result.removed.end(), before.begin() + static_cast<std::ptrdiff_t>(kept), before.end());
  result.added.insert(result.added.end(), after.begin() + static_cast<std::ptrdiff_t>(kept), after.end());
}

InstanceKey without_source(InstanceKey key) {
  key.unicast_source.reset();
  return key;
}

/// Pairs the removed and added unicast instances that differ only in that one of them leaves its source address to
/// the interface. The address in unicast_src_ip is usually that same one.
void match_default_sources(const std::vector<InstanceKey> &before, const std::vector<InstanceKey> &after,
                           PlanDiff &result) {
  Index added;
  for (const auto at : result.added)
    if (after[at].unicast) added[without_source(after[at])].push_back(at);
  std::vector<bool> is_paired(after.size());
  std::vector<std::size_t> removed;
  for (const auto old : result.removed) {
    const auto &candidates = added[without_source(before[old])];
    const auto fresh = std::ranges::find_if(candidates, [&](std::size_t at) {
      return !is_paired[at] && (!before[old].unicast_source || !after[at].unicast_source);
    });
    if (fresh == candidates.end()) {
      removed.push_back(old);
      continue;
    }
    is_paired[*fresh] = true;
    result.kept.emplace_back(old, *fresh);
  }
  result.removed = std::move(removed);
  std::erase_if(result.added, [&](std::size_t at) -> bool { return is_paired[at]; });
}

}  // namespace

std::vector<InstanceKey> keys_of(const std::vector<InstancePlan> &instances) {
  std::vector<InstanceKey> keys;
  for (const auto &instance : instances) keys.push_back(instance.key());
  return keys;
}

PlanDiff diff(const std::vector<InstanceKey> &before, const std::vector<InstanceKey> &after) {
  PlanDiff result;
  const auto old_index = index_by_key(before);
  const auto new_index = index_by_key(after);
  static const std::vector<std::size_t> none;
  for (const auto &[key, old] : old_index) {
    const auto fresh = new_index.find(key);
    match(old, fresh == new_index.end() ? none : fresh->second, result);
  }
  for (const auto &[key, fresh] : new_index)
    if (!old_index.contains(key)) match(none, fresh, result);
  match_default_sources(before, after, result);
  return result;
}

bool is_same_script(const base::Command &before, const base::Command &after) {
  return before.argv == after.argv && before.user == after.user && before.group == after.group;
}

}  // namespace sempervivum::vrrp
