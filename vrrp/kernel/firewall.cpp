#include "vrrp/kernel/firewall.hpp"

#include <cerrno>
#include <set>
#include <utility>

namespace sempervivum::vrrp {
namespace {

/// The kernel answers ENOENT to an expression that it does not know, and EOPNOTSUPP to an unknown argument.
bool lacks_filter_feature(const base::SystemResult<void> &result) {
  return !result && (result.error().code == ENOENT || result.error().code == EOPNOTSUPP);
}

}  // namespace

Firewall::Firewall(boost::asio::io_context &io, const netlink::Monitor &monitor, base::Log log)
    : monitor_{monitor}, log_{log}, flush_later_{io, [this] { flush(); }} {}

void Firewall::want(FirewallPlan plan) {
  if (plan == plan_ && generation_ && generation_ == socket_.generation()) return;
  plan_ = std::move(plan);
  apply();
}

void Firewall::remove_stale(const std::string &table) {
  if (!socket_.has_set(base::Family::ipv4, table, vip_set) && !socket_.has_set(base::Family::ipv6, table, vip_set))
    return;
  installed_table_ = table;
  apply();
}

void Firewall::note(const netlink::Change &change) {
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
  if (plan_.empty() && installed_table_.empty()) return;

  auto rules = vmac_rules_;
  auto done = commit(rules);
  const bool has_vmacs = !plan_.vmacs4.empty() || !plan_.vmacs6.empty();
  while (has_vmacs && rules != VmacRules::none && lacks_filter_feature(done)) {
    rules = rules == VmacRules::all ? VmacRules::without_oifkind : VmacRules::none;
    done = commit(rules);
  }
  if (!done) {
    log_.error("Cannot set the nftables rules for no_accept, strict mode and use_vmac: {}{}", done.error().message(),
               lacks_filter_feature(done) ? " (the kernel lacks nf_tables or a part of it)" : "");
    return;
  }
  if (rules == VmacRules::none && vmac_rules_ != VmacRules::none)
    log_.warning(
        "The kernel lacks nf_tables or its dup expression: VMACs send their own IGMP and MLD reports, so a switch may "
        "learn a virtual MAC at a backup's port");
  vmac_rules_ = rules;
  installed_table_ = plan_.empty() ? "" : plan_.table;
}

base::SystemResult<void> Firewall::commit(VmacRules vmac_rules) {
  // The generation is read first, so that a commit of another program right after ours is not taken for ours.
  const auto before = socket_.generation();
  auto batch = netlink::begin_filter_transaction();
  std::set<std::string> replaced;
  if (!installed_table_.empty()) replaced.insert(installed_table_);
  if (!plan_.empty()) replaced.insert(plan_.table);
  for (const auto &table : replaced)
    for (const auto family : {base::Family::ipv4, base::Family::ipv6})
      if (socket_.has_table(family, table)) netlink::FilterTable{batch, family, table}.remove();
  add_firewall_tables(batch, plan_, monitor_.picture(), vmac_rules);
  auto done = socket_.commit(std::move(batch));
  if (done && before) generation_ = *before + 1;
  return done;
}

}  // namespace sempervivum::vrrp
