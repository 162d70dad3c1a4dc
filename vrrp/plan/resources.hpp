/// The addresses, routes and rules that a master sets in the kernel, as plain values. They refer to interfaces by name,
/// and resolve() looks up the indices.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/interface_name.hpp"
#include "netlink/address.hpp"
#include "netlink/link_cache.hpp"
#include "netlink/route.hpp"
#include "netlink/rule.hpp"

namespace sempervivum::vrrp {

struct PlannedAddress {
  base::InterfaceName interface;
  netlink::Address address;
  /// no_track clears it. The address is then not restored when it is removed.
  bool track = true;

  bool operator==(const PlannedAddress &) const = default;
};

/// An address that the host had before we started. It has no link index, so it survives a recreated interface.
struct OwnAddress {
  explicit OwnAddress(const PlannedAddress &planned) : interface(planned.interface), key(planned.address.key()) {
    key.link = {};
  }

  base::InterfaceName interface;
  netlink::AddressKey key;

  auto operator<=>(const OwnAddress &) const = default;
};

struct PlannedRoute {
  netlink::Route route;
  netlink::RouteInsert insert = netlink::RouteInsert::prepend;
  /// The interface of each hop. If a name is empty, the kernel derives the interface from the gateway.
  std::vector<std::string> interfaces;
  /// If it is not empty, the route goes into the table of this VRF.
  std::string vrf;
  bool track = true;

  bool operator==(const PlannedRoute &) const = default;
};

struct PlannedRule {
  netlink::Rule rule;
  bool track = true;

  bool operator==(const PlannedRule &) const = default;
};

/// The members are in the order in which they are set. They are removed in reverse, so that no route outlives the
/// address that it needs.
struct Resources {
  std::vector<PlannedAddress> addresses;
  std::vector<PlannedRoute> routes;
  std::vector<PlannedRule> rules;

  std::size_t size() const { return addresses.size() + routes.size() + rules.size(); }
  bool empty() const { return size() == 0; }
  bool operator==(const Resources &) const = default;
};

/// Shared immutable resources; null stands for none.
using SharedResources = std::shared_ptr<const Resources>;
SharedResources share(Resources resources);
const Resources &contents(const SharedResources &holdings);

/// Routes with the same key differ in their next hops.
struct RouteIdentity {
  netlink::RouteKey key;
  std::vector<std::optional<base::IpAddress>> gateways;
  std::vector<std::string> interfaces;

  auto operator<=>(const RouteIdentity &) const = default;
};

/// Tells one resource from all others. It has no link index, so it survives a recreated interface.
using ResourceKey = std::variant<OwnAddress, RouteIdentity, netlink::Rule>;
inline ResourceKey resource_key(const PlannedAddress &planned) { return OwnAddress{planned}; }
ResourceKey resource_key(const PlannedRoute &planned);
inline ResourceKey resource_key(const PlannedRule &planned) { return planned.rule; }

/// "address 10.9.0.100 on eth0"
std::string describe(const PlannedAddress &planned);
/// "route 10.20.0.0/16 via 10.9.0.3 dev eth0 table 100"
std::string describe(const PlannedRoute &planned);
/// "rule 500 from 10.1.0.0/16"
std::string describe(const PlannedRule &planned);

/// Returns the interfaces that the tracked resources name.
std::vector<std::string> tracked_interfaces(const Resources &resources);

struct Resolved {
  /// The resources whose interfaces exist, with their indices filled in.
  Resources found;
  /// The description of a resource, and the interface that it waits for.
  struct Missing {
    std::string what;
    std::string interface;
  };
  std::vector<Missing> missing;
  /// The resources of `missing`, as they were given.
  Resources waiting;
};
/// Looks up the interfaces of `wanted`, and drops duplicates.
Resolved resolve(const Resources &wanted, const netlink::LinkCache &link_cache);

/// Returns the resources of `left` that `right` lacks or has with other options.
Resources difference(const Resources &left, const Resources &right);

}  // namespace sempervivum::vrrp
