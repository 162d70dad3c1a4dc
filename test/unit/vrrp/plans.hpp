/// Plans and kernel caches for the tests of the code around the protocol core.
#pragma once

#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include <string>
#include <utility>
#include <vector>

#include "netlink/link_cache.hpp"
#include "vrrp/plan/own_addresses.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::test {

inline base::IpAddress ip_address(std::string_view text) { return base::IpAddress::parse(text).value(); }

inline vrrp::PlannedAddress planned(std::string_view address, std::uint8_t length = 24,
                                    const std::string &interface = "eth0") {
  auto plain = netlink::plain_address({}, ip_address(address), length);
  plain.protocol = netlink::keepalived_protocol;
  return {interface, plain};
}

inline vrrp::InstancePlan instance(const std::string &name, std::uint8_t vrid, const std::string &interface = "eth0") {
  vrrp::InstancePlan plan;
  plan.name = name;
  plan.interface = interface;
  plan.router.vrid = base::Vrid{vrid};
  plan.addresses = {planned("192.0.2.100")};
  return plan;
}

inline base::Command command(const std::string &path) { return {.path = path, .argv = {path}}; }

/// A cache of links and addresses, filled with netlink messages.
class LinkCacheBuilder {
 public:
  LinkCacheBuilder &link(unsigned index, const std::string &name,
                         unsigned flags = IFF_UP | IFF_RUNNING | IFF_MULTICAST) {
    netlink::Batch batch;
    ifinfomsg header{};
    header.ifi_index = static_cast<int>(index);
    header.ifi_flags = flags;
    batch.begin(RTM_NEWLINK, 0, header);
    batch.put_text(IFLA_IFNAME, name);
    return feed(batch);
  }

  /// Adds or changes a link of a kind such as "vrf".
  LinkCacheBuilder &typed_link(unsigned index, const std::string &name, const std::string &kind,
                               std::uint32_t master = 0, std::uint32_t group = 0) {
    netlink::Batch batch;
    ifinfomsg header{};
    header.ifi_index = static_cast<int>(index);
    batch.begin(RTM_NEWLINK, 0, header);
    batch.put_text(IFLA_IFNAME, name);
    batch.put(IFLA_MASTER, master);
    batch.put(IFLA_GROUP, group);
    {
      const auto info = batch.nest_unmarked(IFLA_LINKINFO);
      batch.put_text(IFLA_INFO_KIND, kind);
    }
    return feed(batch);
  }

  LinkCacheBuilder &address(unsigned index, std::string_view text, std::uint8_t length,
                            std::uint8_t flags = IFA_F_PERMANENT, std::uint8_t protocol = 0) {
    const auto address = ip_address(text);
    netlink::Batch batch;
    ifaddrmsg header{};
    header.ifa_family = static_cast<std::uint8_t>(base::socket_family(address.family()));
    header.ifa_prefixlen = length;
    header.ifa_flags = flags;
    header.ifa_index = index;
    batch.begin(RTM_NEWADDR, 0, header);
    batch.put(IFA_ADDRESS, address.bytes());
    if (address.family() == base::Family::ipv4) batch.put(IFA_LOCAL, address.bytes());
    if (protocol != 0) batch.put(IFA_PROTO, protocol);
    return feed(batch);
  }

  const netlink::LinkCache &link_cache() const { return link_cache_; }
  const netlink::Changes &changes() const { return changes_; }

 private:
  LinkCacheBuilder &feed(const netlink::Batch &batch) {
    auto bytes = batch.bytes();
    link_cache_.apply(netlink::take_message(bytes).value(), changes_);
    return *this;
  }

  netlink::LinkCache link_cache_;
  netlink::Changes changes_;
};

/// The host's own addresses where these instances run.
struct Own {
  Own(const netlink::LinkCache &link_cache, std::vector<vrrp::InstancePlan> instances) : addresses{link_cache} {
    vrrp::Plan plan;
    plan.instances = std::move(instances);
    addresses.set_plan(plan);
    addresses.update();
  }
  vrrp::OwnAddresses addresses;
};

}  // namespace sempervivum::test
