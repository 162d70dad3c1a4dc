#include "vrrp/kernel/firewall.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <optional>
#include <utility>

#include "netlink/transient.hpp"

namespace sempervivum::vrrp {
namespace {

/// Without its rules a blocked VIP is open at once, whereas a VMAC only answers the next query of a switch itself.
constexpr std::chrono::seconds vip_watch_interval{1};
constexpr std::chrono::seconds vmac_watch_interval{3};

/// The kernel answers ENOENT to an expression that it does not know, and EOPNOTSUPP to an unknown argument.
bool lacks_filter_feature(const base::SystemResult<void> &result) {
  return !result && (result.error().code == ENOENT || result.error().code == EOPNOTSUPP);
}

/// EMSGSIZE means that the send buffer could not be enlarged for the transaction.
bool may_succeed_later(const base::SystemResult<void> &result) {
  return netlink::failed_transiently(result) || (!result && result.error().code == EMSGSIZE);
}

}  // namespace

Firewall::Firewall(boost::asio::io_context &io, const netlink::Monitor &monitor, base::Log log,
                   const std::string &runtime_file)
    : monitor_{monitor},
      log_{log},
      tables_{io,
              log,
              firewall_layout(),
              {.write = [this](auto &batch, const auto &target) { write_tables(batch, target); },
               .restore = [this] { apply(); }}},
      flush_later_{io, [this] { flush(); }},
      unblock_later_{io, [this] { unblock_released(); }},
      retry_{io, [this] { apply(); }} {
  tables_.set_daemon(runtime_file);
}

void Firewall::set_wanted(FirewallPlan plan) {
  if (plan == plan_ && tables_.are_intact()) return;
  plan_ = std::move(plan);
  tables_.set_watch_interval(plan_.vips.empty() ? vmac_watch_interval : vip_watch_interval);
  std::erase_if(requested_, [this](const FilteredVip &vip) { return !plan_.vips.contains(vip); });
  apply();
}

void Firewall::remove_stale(const std::string &table, bool is_alone) {
  if (is_alone)
    tables_.adopt(table);
  else
    tables_.adopt_stamped(table);
  apply();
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
  // The change fails if another program has removed a table.
  if (!tables_.change([&](auto &batch, const auto &table) { block_vips(batch, table, fresh, monitor_.link_cache()); }))
    apply();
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
  const auto unblock = [&](auto &batch, const auto &table) {
    unblock_vips(batch, table, released, blocked_, monitor_.link_cache());
  };
  if (!tables_.change(unblock)) apply();
}

void Firewall::flush() {
  if (has_new_interface_ || has_new_source_) apply();
}

void Firewall::apply() {
  has_new_interface_ = has_new_source_ = false;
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
  if (plan_.empty() && !tables_.may_exist()) return {};
  const auto known = vmac_rules_;
  auto done = tables_.replace(plan_.empty() ? std::nullopt : std::optional{plan_.table});
  const bool has_vmacs = !plan_.vmacs4.empty() || !plan_.vmacs6.empty();
  while (has_vmacs && vmac_rules_ != VmacRules::none && lacks_filter_feature(done)) {
    vmac_rules_ = vmac_rules_ == VmacRules::all ? VmacRules::without_oifkind : VmacRules::none;
    done = tables_.replace(plan_.table);
  }
  if (!done) vmac_rules_ = known;
  if (vmac_rules_ == VmacRules::none && known != VmacRules::none)
    log_.warning(
        "The kernel lacks nf_tables or its dup expression: VMACs send their own IGMP and MLD reports, so a switch may "
        "learn a virtual MAC at a backup's port");
  return done;
}

void Firewall::write_tables(netlink::Batch &batch, const netlink::FilterTarget &target) const {
  add_firewall_tables(batch, target, plan_, blocked_, monitor_.link_cache(), vmac_rules_);
}

}  // namespace sempervivum::vrrp
