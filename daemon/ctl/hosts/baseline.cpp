#include "daemon/ctl/hosts/baseline.hpp"

#include <algorithm>
#include <optional>
#include <ranges>

#include "base/format.hpp"
#include "daemon/ctl/hosts/vip_table.hpp"

namespace sempervivum::ctl {
namespace {

using VipSet = std::set<base::IpAddress>;

/// Returns the VIPs that any node has before the reload, or after it.
VipSet configured_vips(std::span<const PlannedReload> nodes, bool after) {
  VipSet all;
  for (const auto &node : nodes) {
    std::map<base::IpAddress, int> counts;
    for (const auto &instance : node.page.instances)
      for (const auto &vip : instance.addresses) ++counts[vip.address.ip];
    const auto add = [&counts](const std::vector<std::string> &addresses, int count) {
      for (const auto &text : addresses)
        if (const auto vip = vrrp::Cidr::parse(text)) counts[vip->ip] += count;
    };
    for (const auto &change : node.preview.instances) {
      add(change.new_addresses, after ? 1 : 0);
      add(change.lost_addresses, after ? -1 : 0);
    }
    for (const auto &[address, count] : counts)
      if (count > 0) all.insert(address);
  }
  return all;
}

VipSet vips_without(VipSet all, const VipSet &others) {
  std::erase_if(all, [&](const base::IpAddress &address) { return others.contains(address); });
  return all;
}

bool has_connections(const daemon::ServiceReport &service) {
  return std::ranges::any_of(service.servers, [](const auto &server) { return server.active.value_or(0) > 0; });
}

/// Returns the virtual servers that a node's reload removes, or whose VIP is dropped.
std::set<std::string> ending_services(const PlannedReload &node, const VipSet &dropped) {
  std::set<std::string> names;
  for (const auto &change : node.preview.services)
    if (change.change == daemon::Change::removed) names.insert(change.service);
  for (const auto &[service, address] : node.preview.balanced)
    if (address && dropped.contains(*address)) names.insert(service);
  return names;
}

/// Decides which VIPs get probes.
class ProbeScope {
 public:
  explicit ProbeScope(std::span<const PlannedReload> nodes) : dropped_{dropped_vips(nodes)} {
    for (const auto &node : nodes)
      for (const auto &one : node.preview.balanced) balanced_.insert(one.address);
  }

  /// Returns why a VIP gets none; null if it does. A director's own IPVS table would answer the probe of a service.
  const char *obstacle(const VipRow &vip) const {
    const auto &address = vip.address.ip;
    if (dropped_.contains(address)) return "all files drop it, and no TCP client was seen there";
    if (vip.holders.empty()) return "none of these nodes holds it before the reload";
    if (needs_scope(address) || address.is_any()) return "a link-local address is not probed";
    if (balanced_.contains(address) || balanced_.contains(std::nullopt))
      return "virtual servers are not probed, and only their checks and their quorum count";
    return nullptr;
  }

 private:
  VipSet dropped_;
  std::set<std::optional<base::IpAddress>> balanced_;
};

/// A VIP and the ports of its holder.
struct ProbedVip {
  base::IpAddress address;
  const NodePorts *ports;
  std::vector<std::uint16_t> candidates;
};

/// Adds the ports of a VIP that have answered to `answering`, and returns the others.
std::vector<std::uint16_t> sort_ports(const ProbedVip &vip, const ProbeResults &results,
                                      std::vector<AnsweringPort> &answering) {
  std::vector<std::uint16_t> others;
  for (const auto port : vip.candidates) {
    const Endpoint endpoint{vip.address, port};
    const auto result = results.contains(endpoint) ? results.at(endpoint) : ProbeResult::unasked;
    if (result == ProbeResult::open)
      answering.push_back({endpoint, vip.ports->is_service(endpoint), vip.ports->has_clients(endpoint)});
    else if (result != ProbeResult::closed || !vip.ports->may_refuse_ipv4(endpoint))
      others.push_back(port);
  }
  return others;
}

}  // namespace

std::set<base::IpAddress> dropped_vips(std::span<const PlannedReload> nodes) {
  return vips_without(configured_vips(nodes, false), configured_vips(nodes, true));
}

std::set<base::IpAddress> added_vips(std::span<const PlannedReload> nodes) {
  return vips_without(configured_vips(nodes, true), configured_vips(nodes, false));
}

std::vector<Endpoint> ports_to_watch(std::span<const PlannedReload> nodes, std::span<const NodePorts> ports,
                                     std::size_t node) {
  const auto dropped = dropped_vips(nodes);
  const auto table = VipTable::of(nodes);
  std::vector<Endpoint> endpoints;
  for (const auto &vip : table.rows()) {
    if (!std::ranges::contains(vip.holders, node)) continue;
    for (const auto port : ports[node].ports_to_probe(vip.address.ip)) {
      const Endpoint endpoint{vip.address.ip, port};
      const auto is_open = [&](const NodePorts &other) { return other.listens_at(endpoint); };
      if (!ports[node].has_clients(endpoint) &&
          (dropped.contains(endpoint.address) || !std::ranges::all_of(ports, is_open)))
        endpoints.push_back(endpoint);
    }
  }
  return endpoints;
}

std::vector<std::string> dropped_with_clients(std::span<const PlannedReload> nodes, std::span<const NodePorts> ports) {
  const auto dropped = dropped_vips(nodes);
  const auto table = VipTable::of(nodes);
  std::set<std::string> names;
  for (const auto &vip : table.rows()) {
    if (!dropped.contains(vip.address.ip)) continue;
    for (const auto holder : vip.holders)
      for (const auto port : ports[holder].open_at(vip.address.ip))
        if (ports[holder].has_clients({vip.address.ip, port})) names.insert(vip.address.ip.to_string());
  }
  for (const auto &node : nodes) {
    const auto ending = ending_services(node, dropped);
    for (const auto &service : node.page.services)
      if (ending.contains(service.service) && has_connections(service)) names.insert(service.title);
  }
  return {names.begin(), names.end()};
}

std::vector<AnsweringPort> find_answering_ports(std::span<const PlannedReload> nodes, std::span<const NodePorts> ports,
                                                const ProbeAll &probe, std::vector<NotVerified> &not_verified) {
  const ProbeScope scope{nodes};
  const auto table = VipTable::of(nodes);
  std::vector<ProbedVip> vips;
  std::vector<Endpoint> endpoints;
  for (const auto &vip : table.rows()) {
    if (const auto *why = scope.obstacle(vip)) {
      not_verified.push_back({vip.address.ip, why});
      continue;
    }
    const auto &held = ports[vip.holders.front()];
    vips.push_back({vip.address.ip, &held, held.ports_to_probe(vip.address.ip)});
    for (const auto port : vips.back().candidates | std::views::take(max_probed_ports))
      endpoints.push_back({vip.address.ip, port});
  }
  const auto results = probe(endpoints);
  std::vector<AnsweringPort> answering;
  std::map<base::IpAddress, std::string> gaps;
  endpoints.clear();
  for (const auto &vip : vips) {
    const auto count = answering.size();
    if (const auto others = sort_ports(vip, results, answering); !others.empty())
      gaps[vip.address] = "the other nodes get no answer at TCP port " + base::join(others, ", ");
    if (answering.size() == count) endpoints.push_back({vip.address, any_port});
  }
  for (const auto &[endpoint, result] : probe(endpoints)) {
    if (result == ProbeResult::open)
      answering.push_back({endpoint});
    else
      gaps[endpoint.address] =
          result == ProbeResult::unasked ? "no other node can probe it" : "it answers no other node by TCP";
  }
  for (auto &[address, why] : gaps) not_verified.push_back({address, std::move(why)});
  if (std::ranges::any_of(nodes, [](const auto &node) { return node.preview.changes_routes; }))
    for (const auto &vip : vips)
      not_verified.push_back({vip.address, "the edit changes routes or rules, which may affect only the clients"});
  return answering;
}

}  // namespace sempervivum::ctl
