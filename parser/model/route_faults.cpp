#include "parser/model/route_faults.hpp"

namespace sempervivum::parser {

namespace {

/// Collects the address families that the options of a line require.
class RequiredFamilies {
 public:
  void add(const std::optional<base::Family> &family) {
    ipv4_ = ipv4_ || family == base::Family::ipv4;
    ipv6_ = ipv6_ || family == base::Family::ipv6;
  }
  void add(const std::optional<base::IpAddress> &address) {
    if (address) add(address->family());
  }
  void add(const std::optional<Prefix> &prefix) {
    if (prefix) add(prefix->address.family());
  }

  bool has_ipv4() const { return ipv4_; }
  bool has_ipv6() const { return ipv6_; }
  bool are_mixed() const { return ipv4_ && ipv6_; }

 private:
  bool ipv4_ = false;
  bool ipv6_ = false;
};

RequiredFamilies families_of(const Route &route) {
  RequiredFamilies families;
  families.add(route.family);
  families.add(route.destination);
  families.add(route.src);
  families.add(route.from);
  families.add(route.via);
  families.add(route.or_via);
  return families;
}

}  // namespace

std::optional<LineError> error_of(const Route &route) {
  constexpr auto id = FindingId::address_family;
  const auto families = families_of(route);
  const bool has_ipv6_option = route.from || route.expires || route.pref;
  if (families.are_mixed()) return LineError{id, "a route cannot mix IPv4 and IPv6"};
  if (has_ipv6_option && families.has_ipv4()) return LineError{id, "from, expires and pref are for IPv6 routes"};
  if (route.realms && (has_ipv6_option || families.has_ipv6())) return LineError{id, "realms are for IPv4 routes"};
  return std::nullopt;
}

std::optional<LineError> error_of(const Rule &rule) {
  RequiredFamilies families;
  families.add(rule.family);
  families.add(rule.from);
  families.add(rule.to);
  if (families.are_mixed()) return LineError{FindingId::address_family, "a rule cannot mix IPv4 and IPv6"};
  if (rule.realms && families.has_ipv6()) return LineError{FindingId::address_family, "realms are for IPv4 rules"};
  const bool looks_up = rule.action == RuleAction::table || rule.action == RuleAction::l3mdev;
  if (!looks_up && (rule.realms || rule.suppress_prefixlength || rule.suppress_ifgroup))
    return LineError{FindingId::rule_conflict, "realms, suppress_prefixlength and suppress_ifgroup need a table"};
  return std::nullopt;
}

std::size_t usable_nexthops(const Route &route) {
  auto families = families_of(route);
  for (std::size_t count = 0; count < route.nexthop.size(); ++count) {
    families.add(route.nexthop[count].via);
    if (route.nexthop[count].realms) families.add(base::Family::ipv4);
    if (families.are_mixed()) return count;
  }
  return route.nexthop.size();
}

void remove_invalid(std::vector<Route> &routes) {
  std::erase_if(routes, [](const Route &route) { return error_of(route).has_value(); });
  for (auto &route : routes) {
    route.nexthop.resize(usable_nexthops(route));
    // Of `default` and a prefix on one line, the prefix is used.
    if (route.destination) route.is_default = false;
  }
}

void remove_invalid(std::vector<Rule> &rules) {
  std::erase_if(rules, [](const Rule &rule) { return error_of(rule).has_value(); });
}

}  // namespace sempervivum::parser
