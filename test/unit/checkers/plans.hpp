/// Plans of checkers for tests: out of configuration text, as the daemon makes them.
#pragma once

#include <netinet/in.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/format.hpp"
#include "checkers/plan/plan.hpp"
#include "checkers/service/virtual_server.hpp"
#include "parser/load.hpp"

namespace sempervivum::checkers::test {

/// A command is run as it is written.
inline std::optional<base::Command> as_written(const parser::Command &command,
                                               const std::optional<parser::Identity> & = {}) {
  return base::Command{command.argv.front(), command.argv, 0, 0};
}

inline Plan plan_of(std::string text) {
  parser::MemoryFiles files{{{"main.conf", std::move(text)}}};
  parser::LoadOptions options;
  options.source.file = "main.conf";
  return make_plan(parser::load(options, files).config, as_written);
}

/// One line of a table in ipvsadm's format, limited to what the tests compare.
inline std::string to_text(const netlink::IpvsService &service) {
  const auto &key = service.key;
  auto text = key.fwmark != 0 ? base::format("-A -f {}", key.fwmark)
                              : base::format("-A {} {}:{}", key.protocol == IPPROTO_TCP ? "-t" : "-u",
                                             key.address.to_string(), key.port);
  text += " -s " + service.scheduler;
  if ((service.flags & netlink::IpvsService::persistent) != 0) text += base::format(" -p {}", service.timeout);
  if (service.persistence_prefix != base::full_prefix(key.family))
    text += base::format(" -M {}", service.persistence_prefix);
  if ((service.flags & netlink::IpvsService::one_packet) != 0) text += " -o";
  if (const auto bits = service.flags / netlink::IpvsService::scheduler_1 % 8; bits != 0)
    text += base::format(" -b {}", bits);
  if (!service.persistence_engine.empty()) text += " --pe " + service.persistence_engine;
  return key.family == base::Family::ipv6 ? text + " -6" : text;
}

inline std::string to_text(const netlink::IpvsDestination &server) {
  const char method = server.forwarding == netlink::IpvsForwarding::nat      ? 'm'
                      : server.forwarding == netlink::IpvsForwarding::direct ? 'g'
                                                                             : 'i';
  auto text =
      base::format(" -a {}:{} -{} -w {}", server.key.address.to_string(), server.key.port, method, server.weight);
  if (server.upper_threshold != 0) text += base::format(" -x {} -y {}", server.upper_threshold, server.lower_threshold);
  if (server.tunnel != netlink::IpvsTunnel{})
    text += base::format(" tun {} {} {}", server.tunnel.type, server.tunnel.port, server.tunnel.flags);
  return text;
}

inline std::vector<std::string> to_text(const netlink::IpvsTableState &ipvs_table) {
  std::vector<std::string> lines;
  for (const auto &[key, entry] : ipvs_table) {
    lines.push_back(to_text(entry.service));
    for (const auto &server : entry.destinations) lines.push_back(to_text(server));
  }
  return lines;
}

inline std::shared_ptr<const ServicePlan> only_service(std::string text) {
  auto plan = std::make_shared<const Plan>(plan_of(std::move(text)));
  return {plan, &plan->services.front()};
}

inline std::vector<std::string> table_of(const VirtualServer &service) {
  netlink::IpvsTableState ipvs_table;
  service.fill(ipvs_table);
  return to_text(ipvs_table);
}

}  // namespace sempervivum::checkers::test
