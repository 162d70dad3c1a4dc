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
    : monitor_{monitor}, log_{log}, flush_later_{io, [this] { flush(); }}, retry_{io, [this] { apply(); }} {}

void Firewall::set_wanted(FirewallPlan plan) {
  if (plan == plan_ && generation_ && generation_ == socket_.generation()) return;
  plan_ = std::move(plan);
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
      if (!is_ours) return base::unexpected(is_ours.error());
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
  const auto *added = std::get_if<netlink::LinkAdded>(&change);
  if (added == nullptr || has_new_interface_ || !plan_.needs_index_of(added->link.name)) return;
  has_new_interface_ = true;
  flush_later_.ask();
}

void Firewall::flush() {
  if (has_new_interface_) apply();
}

void Firewall::apply() {
  has_new_interface_ = false;
  generation_.reset();
  families_.clear();
  const auto done = install();
  const bool repeats = may_succeed_later(done);
  if (!done && !(repeats && retry_.is_failing()))
    log_.error("Cannot set the nftables rules for no_accept, strict mode and use_vmac: {}{}", done.error().message(),
               lacks_filter_feature(done) ? " (the kernel lacks nf_tables or a part of it)" : "");
  if (!repeats) return retry_.reset();
  failure_ = done.error().message();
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
      if (!exists) return base::unexpected(exists.error());
      if (*exists) netlink::FilterTable{batch, family, table}.remove();
    }
  auto families = add_firewall_tables(batch, plan_, monitor_.link_cache(), vmac_rules);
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
