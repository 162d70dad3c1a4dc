/// From the lines of virtual_ipaddress, virtual_routes and virtual_rules, and of static_ipaddress,
/// static_routes and static_rules, to what the kernel is asked for.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "netlink/iproute_names.hpp"
#include "parser/model/model.hpp"
#include "vrrp/plan/planned_routing.hpp"
#include "vrrp/plan/resources.hpp"

namespace sempervivum::vrrp {

/// The interface a line's address is put on.
using Placing = std::function<std::string(const parser::VirtualAddress &line)>;

/// keepalived's choices for what a line leaves open: scope global, no broadcast
/// address, the instance's interface; IPv6 without duplicate detection, and a
/// /128 deprecated so that nothing chooses it as source. The kernel is told the
/// address is keepalived's (IFA_PROTO 18, since 2.3.2).
std::vector<PlannedAddress> planned_addresses(const std::vector<parser::VirtualAddress> &lines, const Placing &place);

/// Plans routes and rules, one owner's after the other, and gathers what has to be left out.
class RoutePlanner {
 public:
  explicit RoutePlanner(const netlink::IprouteNames &names) : names_{names} {}

  /// `owner` is the instance's name, or "static".
  std::vector<PlannedRoute> routes(const std::string &owner, const std::vector<parser::Route> &lines);
  std::vector<PlannedRule> rules(const std::string &owner, const std::vector<parser::Rule> &lines);
  /// "(VI_1) route 10.20.0.0/16: there is no routing table nonsense"
  const std::vector<std::string> &left_out() const { return left_out_; }

 private:
  const netlink::IprouteNames &names_;
  RulePreferences preferences_;
  std::vector<std::string> left_out_;
};

/// What is restored under the same conditions.
struct StaticPlan {
  /// Its track_group; empty for what names none.
  std::string group;
  /// The group's instances; none: it is restored always.
  std::vector<std::string> members;
  Resources resources;

  bool operator==(const StaticPlan &) const = default;
};

/// One for what names no group, then one for each group that is named. An address
/// without an interface is on default_interface, else on eth0.
std::vector<StaticPlan> static_plans(const parser::Config &config, RoutePlanner &routes);

}  // namespace sempervivum::vrrp
