#include "daemon/ctl/hosts/node_ports.hpp"

#include <algorithm>

#include "base/format.hpp"
#include "daemon/ctl/control/reload_outcome.hpp"
#include "vrrp/examination/diagnosis.hpp"

namespace sempervivum::ctl {

NodePorts::NodePorts(const NodeReply &reply) : listeners_{reply.listeners.begin(), reply.listeners.end()} {
  if (!reply.used_ports) return;
  for (const auto &port : *reply.used_ports) used_.emplace(port.endpoint, port.has_clients);
}

std::set<std::uint16_t> NodePorts::open_at(const base::IpAddress &address) const {
  return vrrp::open_ports(address, listeners_);
}

bool NodePorts::may_refuse_ipv4(const Endpoint &endpoint) const { return vrrp::is_open_by_ipv6(endpoint, listeners_); }

std::vector<std::uint16_t> NodePorts::ports_to_probe(const base::IpAddress &vip) const {
  std::vector<std::uint16_t> ports;
  for (const auto port : open_at(vip))
    if (port != vrrp::ssh_port || is_service({vip, port})) ports.push_back(port);
  std::ranges::stable_partition(ports, [&](std::uint16_t port) { return is_service({vip, port}); });
  return ports;
}

std::string ports_text(std::span<const Endpoint> ports) {
  std::map<base::IpAddress, std::vector<std::uint16_t>> by_vip;
  for (const auto &[vip, port] : ports) by_vip[vip].push_back(port);
  std::vector<std::string> vips;
  for (const auto &[vip, numbers] : by_vip) {
    const auto which = numbers.front() == any_port ? "the address alone" : "TCP " + base::join(numbers, " ");
    vips.push_back(base::format("{} ({})", vip.to_string(), which));
  }
  return name_list(vips);
}

}  // namespace sempervivum::ctl
