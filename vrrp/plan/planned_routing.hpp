/// From a line of virtual_routes, virtual_rules, static_routes or static_rules to what the kernel
/// is asked for.
#pragma once

#include <cstdint>
#include <string>

#include "base/expected.hpp"
#include "netlink/iproute_names.hpp"
#include "parser/model/model.hpp"
#include "vrrp/plan/resources.hpp"

namespace sempervivum::vrrp {

/// keepalived's choices for what a line leaves open: table main, its own protocol
/// (also instead of another for a route that is tracked), scope global; but the
/// scope the kernel wants for local (host), broadcast, multicast and anycast (link)
/// routes. A round-trip time or its variance below 200 ms becomes 200 ms.
///
/// The error says what the line names and nobody knows.
base::Expected<PlannedRoute, std::string> planned_route(const parser::Route &line, const netlink::IprouteNames &names);

/// The preferences of rules that name none: 16384 and then downwards, for each
/// family by itself.
class RulePreferences {
 public:
  std::uint32_t next(base::Family family) { return (family == base::Family::ipv4 ? ipv4_ : ipv6_)--; }

 private:
  static constexpr std::uint32_t first = 16384;
  std::uint32_t ipv4_ = first;
  std::uint32_t ipv6_ = first;
};

/// A rule that is tracked is known by keepalived's protocol, whatever the line says;
/// one that is not has the protocol of the line, or none.
///
/// The error says what the line names and nobody knows, or what it lacks.
base::Expected<PlannedRule, std::string> planned_rule(const parser::Rule &line, const netlink::IprouteNames &names,
                                                      RulePreferences &preferences);

}  // namespace sempervivum::vrrp
