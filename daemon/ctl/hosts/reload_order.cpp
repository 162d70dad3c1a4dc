#include "daemon/ctl/hosts/reload_order.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <ranges>
#include <set>
#include <tuple>

#include "base/format.hpp"

namespace sempervivum::ctl {
namespace {

using AddressSet = std::set<base::IpAddress>;

/// The two instances may have different masters, which would both hold the VIP until both have the new file.
bool moves_vip_between_instances(const daemon::ReloadPreview &preview) {
  std::map<std::string, std::string> former_owners;
  for (const auto &change : preview.instances)
    for (const auto &address : change.lost_addresses) former_owners.emplace(address, former_name(change));
  for (const auto &change : preview.instances)
    for (const auto &address : change.new_addresses)
      if (const auto owner = former_owners.find(address);
          owner != former_owners.end() && owner->second != former_name(change))
        return true;
  return false;
}

bool changes_adverts(const PlannedReload &node) {
  return !changed_adverts(node.preview).empty() || moves_vip_between_instances(node.preview);
}

auto rank_of(const PlannedReload &node) {
  const auto &instances = node.page.instances;
  unsigned priorities = 0;
  for (const auto &instance : instances) priorities += instance.priority.effective.value();
  return std::tuple{std::ranges::count_if(instances, &vrrp::InstanceStatus::is_master), has_edit(node), priorities};
}

const vrrp::InstanceStatus *running_instance(const PlannedReload &node, const std::string &name) {
  const auto found = std::ranges::find(node.page.instances, name, &vrrp::InstanceStatus::name);
  return found == node.page.instances.end() ? nullptr : &*found;
}

/// An instance that replaces one in FAULT starts in FAULT, and that is no news.
bool is_new_fault(const PlannedReload &node, const vrrp::FaultChange &fault) {
  if (fault.change != vrrp::FaultOutcome::enters) return false;
  const auto &changes = node.preview.instances;
  const auto change =
      std::ranges::find_if(changes, [&](const auto &one) { return one.name == fault.name && one.replaces; });
  const auto *replaced = change == changes.end() ? nullptr : running_instance(node, former_name(*change));
  return replaced == nullptr || replaced->state != vrrp::State::fault;
}

std::string foretold_fault_text(const vrrp::FaultChange &fault) {
  return base::format("{} would be in FAULT: {}", fault.name, base::join(fault.causes, ", "));
}

std::optional<std::string> foretold_failure(const PlannedReload &node) {
  for (const auto &fault : node.preview.faults)
    if (is_new_fault(node, fault)) return foretold_fault_text(fault);
  for (const auto &service : node.preview.services)
    if (service.loses_quorum) return service.service + " would lose its quorum";
  return std::nullopt;
}

std::optional<std::string> first_changed_check(const PlannedReload &node) {
  const auto &checks = node.preview.checks;
  if (!checks || checks->empty()) return std::nullopt;
  return checks->trackers.empty() ? "of " + checks->servers.front().server : checks->trackers.front().name;
}

/// Returns whether any node has the virtual router of this instance in that state.
bool is_anywhere_in(vrrp::State state, const vrrp::InstanceStatus &instance, std::span<const PlannedReload> nodes) {
  const auto is_it = [&](const vrrp::InstanceStatus &one) {
    return one.state == state && one.vrid == instance.vrid && one.family == instance.family;
  };
  return std::ranges::any_of(nodes, [&](const auto &node) { return std::ranges::any_of(node.page.instances, is_it); });
}

bool is_master_without_backup(const vrrp::InstanceStatus &instance, std::span<const PlannedReload> nodes) {
  return instance.is_master() && !is_anywhere_in(vrrp::State::backup, instance, nodes);
}

AddressSet addresses_of(const PlannedReload &node) {
  AddressSet all;
  for (const auto &instance : node.page.instances)
    if (instance.source) all.insert(*instance.source);
  for (const auto &change : node.preview.instances) all.insert_range(change.own_addresses);
  return all;
}

/// Finds the routers that take part in an instance and are none of the nodes.
class UnnamedRouters {
 public:
  explicit UnnamedRouters(std::span<const PlannedReload> nodes) : nodes_{nodes} {
    for (const auto &node : nodes) {
      addresses_.push_back(addresses_of(node));
      named_.insert(addresses_.back().begin(), addresses_.back().end());
    }
  }

  std::optional<base::IpAddress> find(std::size_t node) const {
    for (const auto &change : nodes_[node].preview.instances) {
      const auto *running = running_instance(nodes_[node], former_name(change));
      if (change.keeps_peers == true || running == nullptr) continue;
      if (const auto master = running->known_master(); master && !is_named(master->address) && !has_master(*running))
        return master->address;
      if (const auto peer = unnamed_peer(addresses_[node], change, *running)) return peer;
    }
    return std::nullopt;
  }

 private:
  bool is_named(const base::IpAddress &address) const { return named_.contains(address); }

  bool has_master(const vrrp::InstanceStatus &instance) const {
    return is_anywhere_in(vrrp::State::master, instance, nodes_);
  }

  /// Behind NAT no node has the address by which its peers know it. So a peer that is in use counts only if there are
  /// more peers than other nodes.
  std::optional<base::IpAddress> unnamed_peer(const AddressSet &own, const daemon::InstancePreview &change,
                                              const vrrp::InstanceStatus &running) const {
    auto peers = change.peers;
    std::erase_if(peers, [&](const base::IpAddress &peer) { return own.contains(peer); });
    for (const auto &peer : peers)
      if (!is_named(peer) && (peers.size() >= nodes_.size() || !std::ranges::contains(running.peers, peer)))
        return peer;
    return std::nullopt;
  }

  std::span<const PlannedReload> nodes_;
  std::vector<AddressSet> addresses_;
  AddressSet named_;
};

bool has_only_faults(const PlannedReload &node) {
  return std::ranges::all_of(node.page.instances, [](const auto &one) { return one.state == vrrp::State::fault; });
}

std::optional<ReloadRisk> risk_together(std::span<const PlannedReload> nodes) {
  const bool has_vip_to_lose = !std::ranges::all_of(nodes, has_only_faults);
  for (std::size_t at = 0; has_vip_to_lose && at < nodes.size(); ++at) {
    if (const auto failure = foretold_failure(nodes[at])) return ReloadRisk{ReloadRisk::Kind::would_fail, at, *failure};
    if (const auto check = first_changed_check(nodes[at])) return ReloadRisk{ReloadRisk::Kind::mixed_edit, at, *check};
  }
  const UnnamedRouters unnamed{nodes};
  for (std::size_t at = 0; at < nodes.size(); ++at)
    if (const auto address = unnamed.find(at))
      return ReloadRisk{ReloadRisk::Kind::unnamed_node, at, address->to_string()};
  return std::nullopt;
}

/// Finds a master that the edit would put into FAULT while it has no backup. Reloading the other nodes first would not
/// reveal that: they are in FAULT or in maintenance already, so they get no new critical problem.
std::optional<ReloadRisk> risk_to_last_holder(std::span<const PlannedReload> nodes) {
  for (std::size_t at = 0; at < nodes.size(); ++at)
    for (const auto &fault : nodes[at].preview.faults) {
      const auto *running = running_instance(nodes[at], fault.was.value_or(""));
      if (fault.change == vrrp::FaultOutcome::enters && running != nullptr && is_master_without_backup(*running, nodes))
        return ReloadRisk{ReloadRisk::Kind::last_holder, at, foretold_fault_text(fault)};
    }
  return std::nullopt;
}

}  // namespace

bool has_edit(const PlannedReload &node) { return node.preview.changes.value_or(0) > 0; }

ReloadOrder choose_order(std::span<const PlannedReload> nodes) {
  std::vector<std::size_t> all(nodes.size());
  std::iota(all.begin(), all.end(), 0);
  if (std::ranges::any_of(nodes, changes_adverts)) return {ReloadMode::together, {all}};
  std::ranges::stable_sort(all, {}, [&](std::size_t at) { return rank_of(nodes[at]); });
  ReloadOrder order;
  for (const auto at : all) order.steps.push_back({at});
  return order;
}

std::optional<ReloadRisk> find_risk(std::span<const PlannedReload> nodes) {
  return std::ranges::any_of(nodes, changes_adverts) ? risk_together(nodes) : risk_to_last_holder(nodes);
}

std::vector<base::IpAddress> retired_peers(std::span<const PlannedReload> nodes) {
  AddressSet named;
  for (const auto &node : nodes) named.merge(addresses_of(node));
  AddressSet retired;
  for (const auto &node : nodes)
    for (const auto &change : node.preview.instances) {
      const auto *running = running_instance(node, former_name(change));
      if (change.keeps_peers == true || running == nullptr) continue;
      for (const auto &peer : running->peers)
        if (!named.contains(peer) && !std::ranges::contains(change.peers, peer)) retired.insert(peer);
    }
  return {retired.begin(), retired.end()};
}

daemon::ChangedChecks changed_checks(std::span<const PlannedReload> nodes) {
  daemon::ChangedChecks all;
  for (const auto &node : nodes) {
    if (!node.preview.checks) continue;
    all.trackers.append_range(node.preview.checks->trackers);
    all.servers.append_range(node.preview.checks->servers);
  }
  return all;
}

base::Duration second_master_watch_time(std::span<const PlannedReload> nodes) {
  // Within this time the adverts of a second master have been noticed.
  constexpr double detection_time = 2;
  constexpr double max_watch_time = 90;
  double longest = 0;
  for (const auto &node : nodes)
    for (const auto &change : node.preview.instances)
      if (change.keeps_peers != true && change.down_interval)
        longest = std::max(longest, *change.down_interval + detection_time);
  return std::chrono::duration_cast<base::Duration>(std::chrono::duration<double>{std::min(longest, max_watch_time)});
}

std::optional<double> election_time(std::span<const PlannedReload> nodes) {
  // The node with the shortest time wins the election of a VIP.
  std::map<std::string_view, double> by_vip;
  for (const auto &node : nodes)
    for (const auto *change : instances_with_election(node.preview))
      for (const auto &vip : change->new_addresses) {
        auto &time = by_vip.try_emplace(vip, change->election.value_or(0)).first->second;
        time = std::min(time, change->election.value_or(0));
      }
  if (by_vip.empty()) return std::nullopt;
  return std::ranges::max(by_vip | std::views::values);
}

}  // namespace sempervivum::ctl
