/// Turns virtual_ipaddress, virtual_routes, virtual_rules and their static counterparts into kernel resources.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "netlink/iproute_names.hpp"
#include "parser/model/model.hpp"
#include "vrrp/plan/planned_routing.hpp"
#include "vrrp/plan/resources.hpp"

namespace sempervivum::vrrp {

/// Returns the interface for the address of a line.
using InterfaceFor = std::function<std::string(const parser::VirtualAddress &line)>;

/// The defaults are keepalived's: scope global, no broadcast address and the instance's interface. IPv6 addresses skip
/// duplicate address detection, and a /128 is deprecated so that it is not selected as a source. Each address is marked
/// as keepalived's (IFA_PROTO 18, as in keepalived since 2.3.2).
std::vector<PlannedAddress> planned_addresses(const std::vector<parser::VirtualAddress> &lines,
                                              const InterfaceFor &interface_for);

/// Plans the routes and rules of one owner after another, and collects the errors of the lines that are left out.
class RoutePlanner {
 public:
  explicit RoutePlanner(const netlink::IprouteNames &names) : names_{names} {}

  /// `owner` is the instance's name, or "static".
  std::vector<PlannedRoute> routes(const std::string &owner, const std::vector<parser::Route> &lines);
  std::vector<PlannedRule> rules(const std::string &owner, const std::vector<parser::Rule> &lines);
  /// Returns texts such as "(VI_1) route 10.20.0.0/16: there is no routing table nonsense".
  const std::vector<std::string> &left_out() const { return left_out_; }

 private:
  const netlink::IprouteNames &names_;
  RulePreferences preferences_;
  std::vector<std::string> left_out_;
};

/// The static resources of one track_group, which are restored under the same conditions.
struct StaticPlan {
  /// The track_group; empty for the resources without one.
  std::string group;
  /// The instances of the group. If there are none, the resources are always restored.
  std::vector<std::string> members;
  Resources resources;

  bool operator==(const StaticPlan &) const = default;
};

/// Returns a plan for the resources without a track_group, then one for each group in use. An address without an
/// interface goes on default_interface, or else on eth0.
std::vector<StaticPlan> static_plans(const parser::Config &config, RoutePlanner &routes);

}  // namespace sempervivum::vrrp
