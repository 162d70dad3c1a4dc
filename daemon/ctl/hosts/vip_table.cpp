#include "daemon/ctl/hosts/vip_table.hpp"

#include <algorithm>

namespace sempervivum::ctl {

VipTable::VipTable(std::span<const daemon::StatusPage *const> pages) {
  for (std::size_t node = 0; node < pages.size(); ++node) {
    if (pages[node] == nullptr) continue;
    for (const auto &instance : pages[node]->instances) {
      for (const auto &vip : instance.addresses) {
        const VipKey key{vip.address.ip, needs_scope(vip.address.ip) ? instance.vrid : base::Vrid{}};
        const auto [entry, is_new] = indexes_.try_emplace(key, rows_.size());
        if (is_new) rows_.push_back({key, vip.address, std::vector<const vrrp::InstanceStatus *>(pages.size())});
        auto &row = rows_[entry->second];
        if (std::ranges::contains(row.holders, node)) continue;
        row.instances[node] = &instance;
        if (instance.is_master() && vip.present) row.holders.push_back(node);
      }
    }
  }
}

const VipRow *VipTable::find(const VipKey &key) const {
  const auto found = indexes_.find(key);
  return found == indexes_.end() ? nullptr : &rows_[found->second];
}

}  // namespace sempervivum::ctl
