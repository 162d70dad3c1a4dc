#include "vrrp/kernel/firewall.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "netlink/transient.hpp"

namespace sempervivum::vrrp {
namespace {

/// The kernel answers ENOENT to an expression that it does not know, and EOPNOTSUPP to an unknown argument.
bool lacks_filter_feature(const base::SystemResult<void> &result) {
  return !result && (result.error().code == ENOENT || result.error().code == EOPNOTSUPP);
}

/// EMSGSIZE means that the send buffer could not be enlarged for the transaction.
bool may_succeed_later(const base::SystemResult<void> &result) {
  return netlink::failed_transiently(result) || (!result && result.error().code == EMSGSIZE);
}

}  // namespace

Firewall::Firewall(boost::asio::io_context &io, const netlink::Monitor &monitor, base::Log log)
    : monitor_{monitor},
      log_{log},
      flush_later_{io, [this] { flush(); }},
      unblock_later_{io, [this] { unblock_released(); }},
      retry_{io, [this] { apply(); }} {}

void Firewall::set_wanted(FirewallPlan plan) {
  if (plan == plan_ && generation_ && generation_ == socket_.generation()) return;
  plan_ = std::move(plan);
  std::erase_if(requested_, [this](const FilteredVip &vip) { return !plan_.vips.contains(vip); });
  apply();
}

void Firewall::remove_stale(const std::string &table) {
  stale_table_ = table;
  apply();
}

base::SystemResult<void> Firewall::find_stale() {
  if (!stale_table_) return {};
  for (const auto family : {base::Family::ipv4, base::Family::ipv6}) {
    for (const auto *set : {vip_set, vmac_map}) {
      const auto is_ours = socket_.has_set(family, *stale_table_, set);
      if (!is_ours) return std::unexpected(is_ours.error());
      if (*is_ours) installed_tables_.insert(*stale_table_);
    }
  }
  stale_table_.reset();
  return {};
}

bool Firewall::lacks_tables() const {
  return std::ranges::any_of(
      families_, [this](base::Family family) { return !socket_.has_table(family, plan_.table).value_or(true); });
}

void Firewall::on_netlink_change(const netlink::Change &change) {
  if (!blocked_.empty() && std::holds_alternative<netlink::AddressRemoved>(change)) unblock_later_.ask();
  if (const auto *added = std::get_if<netlink::LinkAdded>(&change))
    has_new_interface_ = has_new_interface_ || plan_.needs_index_of(added->link.name);
  if (const auto *added = std::get_if<netlink::AddressAdded>(&change); added && is_own_link_local(added->address)) {
    const auto is_above = [&](const auto &vmac) {
      return monitor_.link(vmac.second) == monitor_.link(added->address.link);
    };
    has_new_source_ = has_new_source_ || std::ranges::any_of(plan_.vmacs6, is_above);
  }
  if (has_new_interface_ || has_new_source_) flush_later_.ask();
}

void Firewall::on_request(const Resources &removed, const Resources &added) {
  // A VMAC reports the solicited-node group of an address as soon as it has that address.
  if (has_new_interface_ && !added.addresses.empty()) apply();
  if (plan_.vips.empty()) return;
  for (const auto &planned : removed.addresses)
    if (requested_.erase(filtered_vip(planned.interface, planned.address)) != 0) unblock_later_.ask();
  FilteredVips fresh;
  for (const auto &planned : added.addresses) {
    const auto vip = plan_.vips.find(filtered_vip(planned.interface, planned.address));
    if (vip == plan_.vips.end()) continue;
    requested_.insert(vip->first);
    if (blocked_.insert(*vip).second) fresh.insert(*vip);
  }
  if (fresh.empty()) return;
  auto transaction = netlink::begin_filter_transaction();
  block_vips(transaction, plan_.table, fresh, monitor_.link_cache());
  change_sets(std::move(transaction));
}

// A VIP may be on its interface without a request: after a handover, or when a reload has added no_accept.
bool Firewall::must_block(const FilteredVip &vip) const {
  if (requested_.contains(vip)) return true;
  auto [interface, key] = vip;
  const auto *link = monitor_.link(interface.view());
  if (link == nullptr) return false;
  key.link = link->index;
  return monitor_.link_cache().address(key) != nullptr;
}

void Firewall::unblock_released() {
  FilteredVips released;
  for (const auto &entry : blocked_)
    if (!must_block(entry.first)) released.insert(entry);
  if (released.empty()) return;
  for (const auto &[vip, set] : released) blocked_.erase(vip);
  auto transaction = netlink::begin_filter_transaction();
  unblock_vips(transaction, plan_.table, released, blocked_, monitor_.link_cache());
  change_sets(std::move(transaction));
}

/// If the transaction fails, for example because another program has removed a table, the tables are made anew.
void Firewall::change_sets(netlink::Batch transaction) {
  if (families_.empty()) return;
  const bool is_unchanged = generation_ && generation_ == socket_.generation();
  if (!socket_.commit(std::move(transaction))) return apply();
  if (is_unchanged) ++*generation_;
}

void Firewall::flush() {
  if (has_new_interface_ || has_new_source_) apply();
}

void Firewall::apply() {
  has_new_interface_ = has_new_source_ = false;
  generation_.reset();
  families_.clear();
  blocked_ = plan_.vips;
  std::erase_if(blocked_, [this](const auto &entry) { return !must_block(entry.first); });
  const auto done = install();
  const bool repeats = may_succeed_later(done);
  if (!done && !(repeats && retry_.is_failing()))
    log_.error("Cannot set the nftables rules for no_accept, strict mode and use_vmac: {}{}", done.error().message(),
               lacks_filter_feature(done) ? " (the kernel lacks nf_tables or a part of it)" : "");
  failure_ = done ? std::string{} : done.error().message();
  if (!repeats) return retry_.reset();
  retry_.schedule();
}

base::SystemResult<void> Firewall::install() {
  if (auto found = find_stale(); !found) return found;
  if (plan_.empty() && installed_tables_.empty()) return {};
  auto rules = vmac_rules_;
  auto done = commit(rules);
  const bool has_vmacs = !plan_.vmacs4.empty() || !plan_.vmacs6.empty();
  while (has_vmacs && rules != VmacRules::none && lacks_filter_feature(done)) {
    rules = rules == VmacRules::all ? VmacRules::without_oifkind : VmacRules::none;
    done = commit(rules);
  }
  if (!done) return done;
  if (rules == VmacRules::none && vmac_rules_ != VmacRules::none)
    log_.warning(
        "The kernel lacks nf_tables or its dup expression: VMACs send their own IGMP and MLD reports, so a switch may "
        "learn a virtual MAC at a backup's port");
  vmac_rules_ = rules;
  return {};
}

base::SystemResult<void> Firewall::commit(VmacRules vmac_rules) {
  // The generation is read first, so that a commit of another program right after ours is not taken for ours.
  const auto before = socket_.generation();
  auto batch = netlink::begin_filter_transaction();
  auto replaced = installed_tables_;
  if (!plan_.empty()) replaced.insert(plan_.table);
  for (const auto &table : replaced)
    for (const auto family : {base::Family::ipv4, base::Family::ipv6}) {
      const auto exists = socket_.has_table(family, table);
      if (!exists) return std::unexpected(exists.error());
      if (*exists) netlink::FilterTable{batch, family, table}.remove();
    }
  auto families = add_firewall_tables(batch, plan_, blocked_, monitor_.link_cache(), vmac_rules);
  auto done = socket_.commit(std::move(batch));
  if (netlink::failed_transiently(done)) installed_tables_ = std::move(replaced);
  if (!done) return done;
  installed_tables_.clear();
  if (!plan_.empty()) installed_tables_.insert(plan_.table);
  families_ = std::move(families);
  if (before) generation_ = *before + 1;
  return {};
}

}  // namespace sempervivum::vrrp
