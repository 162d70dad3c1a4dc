#include "daemon/ctl/hosts/client_view.hpp"

#include <algorithm>
#include <optional>
#include <ranges>
#include <set>

#include "base/format.hpp"
#include "daemon/ctl/doctor/hints.hpp"
#include "daemon/ctl/hosts/vip_table.hpp"

namespace sempervivum::ctl {
namespace {

/// A port at which the holder of a VIP listens.
struct HeldPort {
  Endpoint endpoint;
  const VipRow *vip;
  std::size_t holder;
};

class ClientExamination {
 public:
  ClientExamination(std::span<const ServingNode> nodes, const ProbeAll &probe) : nodes_{nodes}, probe_{probe} {}

  ClientView run() {
    std::vector<HeldPort> ports;
    for (const auto &vip : table_.rows()) {
      if (!is_served(vip)) continue;
      const auto holder = vip.holders.front();
      for (const auto port : nodes_[holder].ports.ports_to_probe(vip.address.ip) | std::views::take(max_probed_ports))
        ports.push_back({{vip.address.ip, port}, &vip, holder});
    }
    for (const auto &port : ports) find_missing_ipv6(port);
    const auto results = probe_(ports | std::views::transform(&HeldPort::endpoint) | std::ranges::to<std::vector>());
    std::erase_if(ports, [&](const HeldPort &port) {
      const auto result = results.at(port.endpoint);
      if (result == ProbeResult::open) view_.answering.push_back(port.endpoint);
      const bool has_no_ipv4 =
          result == ProbeResult::closed && nodes_[port.holder].ports.may_refuse_ipv4(port.endpoint);
      return result == ProbeResult::open || result == ProbeResult::unasked || has_no_ipv4;
    });
    find_filters(ports);
    for (auto &[node, causes] : causes_)
      for (auto &cause : condensed(std::move(causes))) view_.findings.push_back({nodes_[node].name, std::move(cause)});
    return std::move(view_);
  }

 private:
  /// A director's own IPVS table would answer the probes of its virtual servers.
  bool is_served(const VipRow &vip) const {
    return vip.holders.size() == 1 && !needs_scope(vip.address.ip) &&
           vip.instances[vip.holders.front()]->vip_traffic == vrrp::VipTraffic::accepted &&
           nodes_[vip.holders.front()].page.services.empty();
  }

  void add(const HeldPort &port, std::size_t node, std::string name, std::string text, std::string help) {
    auto &causes = causes_[node];
    if (std::ranges::contains(causes, text, &Cause::text)) return;
    causes.push_back({std::move(name), vrrp::FindingLevel::warning, port.vip->instances[port.holder]->name,
                      std::move(text), std::move(help)});
  }

  /// The IPv6 VIPs of the same instance, or of the one with the same VRID and interface, should have the same services.
  void find_missing_ipv6(const HeldPort &port) {
    const auto &[address, number] = port.endpoint;
    if (address.family() != base::Family::ipv4 || !nodes_[port.holder].ports.is_used(port.endpoint)) return;
    const auto &instance = *port.vip->instances[port.holder];
    const VipRow *unserved = nullptr;
    for (const auto &twin : table_.rows()) {
      const auto *other = twin.instances[port.holder];
      if (twin.address.ip.family() != base::Family::ipv6 || other == nullptr || other->vrid != instance.vrid ||
          other->interface != instance.interface || !is_served(twin))
        continue;
      if (nodes_[twin.holders.front()].ports.listens_at({twin.address.ip, number})) return;
      unserved = unserved == nullptr ? &twin : unserved;
    }
    if (unserved != nullptr)
      add(port, unserved->holders.front(), "no-ipv6-listener",
          base::format("TCP port {} has clients at {}, and nothing listens at that port of {}", number,
                       address.to_string(), unserved->address.ip.to_string()),
          "let the service listen for IPv6 too, on all nodes");
  }

  /// Returns the port at the address from which a node sends its adverts.
  static std::optional<Endpoint> at_own_address(const HeldPort &port, std::size_t node) {
    const auto *instance = port.vip->instances[node];
    if (instance == nullptr || !instance->source || needs_scope(*instance->source)) return std::nullopt;
    return Endpoint{*instance->source, port.endpoint.port};
  }

  void find_filters(std::span<const HeldPort> unanswered) {
    std::set<Endpoint> endpoints;
    for (const auto &port : unanswered) {
      view_.unanswered.push_back(port.endpoint);
      for (std::size_t node = 0; node < nodes_.size(); ++node)
        if (const auto own = at_own_address(port, node); own && nodes_[node].ports.listens_at(*own))
          endpoints.insert(*own);
      endpoints.insert({port.endpoint.address, any_port});
    }
    const auto results = probe_(std::vector(endpoints.begin(), endpoints.end()));
    const auto is_open = [&results](const std::optional<Endpoint> &endpoint) {
      return endpoint && results.contains(*endpoint) && results.at(*endpoint) == ProbeResult::open;
    };
    for (const auto &port : unanswered) {
      // The filter names the VIP, or else the other nodes have no route to it. It may admit the clients.
      if (is_open(at_own_address(port, port.holder)) &&
          (nodes_[port.holder].ports.has_clients(port.endpoint) || !is_open(Endpoint{port.endpoint.address, any_port})))
        continue;
      const auto others = std::views::iota(std::size_t{0}, nodes_.size());
      const auto open = std::ranges::find_if(
          others, [&](std::size_t node) { return node != port.holder && is_open(at_own_address(port, node)); });
      if (open == others.end()) continue;
      const auto &holder = nodes_[port.holder].name;
      add(port, port.holder, "port-filtered",
          base::format("TCP port {} of {} has a listener and answers no other node, although that port of {} does",
                       port.endpoint.port, port.endpoint.address.to_string(), nodes_[*open].name),
          base::format("compare the packet filters of {} and {}; if the one of {} admits the clients, all is well",
                       holder, nodes_[*open].name, holder));
    }
  }

  std::span<const ServingNode> nodes_;
  const ProbeAll &probe_;
  VipTable table_ = VipTable::of(nodes_);
  std::map<std::size_t, std::vector<Cause>> causes_;
  ClientView view_;
};

}  // namespace

ClientView examine_as_client(std::span<const ServingNode> nodes, const ProbeAll &probe) {
  return ClientExamination{nodes, probe}.run();
}

}  // namespace sempervivum::ctl
