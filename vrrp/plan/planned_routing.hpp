/// Turns a line of virtual_routes, virtual_rules, static_routes or static_rules into a kernel route or rule.
#pragma once

#include <cstdint>
#include <expected>
#include <string>

#include "netlink/iproute_names.hpp"
#include "parser/model/model.hpp"
#include "vrrp/plan/resources.hpp"

namespace sempervivum::vrrp {

/// The defaults are keepalived's: table main, keepalived's protocol and scope global. A tracked route always has that
/// protocol. Local routes default to scope host, and broadcast, multicast and anycast routes to scope link, as the
/// kernel requires. An rtt or rttvar below 200 ms becomes 200 ms.
///
/// The error names the unknown or invalid value in the line.
std::expected<PlannedRoute, std::string> planned_route(const parser::Route &line, const netlink::IprouteNames &names);

/// Assigns preferences to rules that have none, from 16384 downwards and separately for each family.
class RulePreferences {
 public:
  std::uint32_t next(base::Family family) { return (family == base::Family::ipv4 ? ipv4_ : ipv6_)--; }

 private:
  static constexpr std::uint32_t first = 16384;
  std::uint32_t ipv4_ = first;
  std::uint32_t ipv6_ = first;
};

/// A tracked rule always has keepalived's protocol, by which it is recognised. A no_track rule has the configured
/// protocol, or none.
///
/// The error names the unknown, invalid or missing value in the line.
std::expected<PlannedRule, std::string> planned_rule(const parser::Rule &line, const netlink::IprouteNames &names,
                                                     RulePreferences &preferences);

}  // namespace sempervivum::vrrp
