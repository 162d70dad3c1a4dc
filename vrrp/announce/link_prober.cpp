#include "vrrp/announce/link_prober.hpp"

#include <net/ethernet.h>
#include <net/if_arp.h>
#include <netinet/icmp6.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <ranges>
#include <tuple>
#include <utility>

#include "vrrp/announce/announcements.hpp"
#include "vrrp/packet/announcement_frame.hpp"

namespace sempervivum::vrrp {
namespace {

/// The first VIP is often a link-local address.
constexpr std::size_t max_heard_vips = 4;

constexpr std::array<sock_filter, 1> every_arp_packet{{BPF_STMT(BPF_RET | BPF_K, PacketSocket::whole_packet)}};

constexpr std::array<sock_filter, 5> neighbour_discovery_only{{
    BPF_STMT(BPF_LD | BPF_B | BPF_ABS, offsetof(icmp6_hdr, icmp6_type)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ND_NEIGHBOR_SOLICIT, 1, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ND_NEIGHBOR_ADVERT, 0, 1),
    BPF_STMT(BPF_RET | BPF_K, PacketSocket::whole_packet),
    BPF_STMT(BPF_RET | BPF_K, 0),
}};

/// Returns whether virtual machines or containers of this host may send to the link without using its uplink.
bool may_have_guests(const netlink::LinkCache &link_cache, const netlink::Link *link) {
  // The parent of a VLAN may be in another namespace, where its index means something else; so the depth is limited.
  constexpr int max_vlan_depth = 2;
  for (int depth = 0; depth < max_vlan_depth && link != nullptr && link->kind == "vlan"; ++depth)
    link = link_cache.link(link->lower);
  if (link == nullptr) return false;
  if (link->kind != "bridge")
    return link->kind == "openvswitch" || link->kind == netlink::Macvlan::name || link->kind == netlink::Ipvlan::name;
  int ports = 0;
  link_cache.for_each_link([&](const netlink::Link &port) { ports += port.master == link->index ? 1 : 0; });
  return ports > 1;
}

}  // namespace

LinkProber::LinkProber(const Dependencies &dependencies, decltype(LinkWaiter::Callbacks::report) report)
    : dependencies_{dependencies},
      waiter_{{.targets = [this](const InstancePlan &plan) { return targets(plan); },
               .probe = [this](const auto &interface, const auto &target) { probe(interface, target); },
               .report = std::move(report),
               .has_guests =
                   [this](const std::string &interface) {
                     return may_have_guests(dependencies_.link_cache, dependencies_.link_cache.link(interface));
                   }}},
      tick_{dependencies.timers, [this](base::Instant now) { tick(now); }} {}

void LinkProber::begin(InstanceDriver &instance, base::Instant at) {
  if (!instance.plan().awaits_link()) return;
  const auto *link = dependencies_.link_cache.link(instance.plan().base_interface.view());
  if (link == nullptr || !link->is_up() || !has_hardware_address(*link)) return;
  waiter_.begin(instance, at);
  tick_.arm(at);
}

void LinkProber::tick(base::Instant now) {
  waiter_.expire(now);
  next_hops_.clear();
  if (!probes_.empty())
    burst_ = dependencies_.announcer.announce(
        std::make_shared<const std::vector<Announcement>>(std::exchange(probes_, {})), 1);
  if (const auto next = waiter_.deadline()) return tick_.arm(*next);
  arp_.reset();
  discovery_.reset();
}

std::vector<base::IpAddress> LinkProber::targets(const InstancePlan &plan) {
  const auto *link = dependencies_.link_cache.link(plan.base_interface.view());
  if (link == nullptr) return {};
  if (!next_hops_.contains(plan.family)) {
    auto read = netlink::read_next_hops(plan.family);
    if (!read) give_up(read.error());
    next_hops_[plan.family] = read ? std::move(*read) : netlink::NextHops{};
  }
  std::vector<base::IpAddress> found;
  for (const auto &gateway : next_hops_[plan.family][link->index])
    if (!dependencies_.own.is_planned(gateway)) found.push_back(gateway);
  if (plan.await_link == AwaitLink::always)
    for (const auto &peer : plan.peers)
      if (const auto *own = own_address_near(*link, peer.address); own != nullptr && own->address != peer.address)
        found.push_back(peer.address);
  if (!found.empty() && !listen(plan.family)) found.clear();
  if (!found.empty())
    for (const auto &vip : plan.addresses | std::views::take(max_heard_vips))
      hear_solicitations(*link, vip.address.address);
  return found;
}

/// Unlike an ARP request, a solicitation reaches only the members of its target's group.
void LinkProber::hear_solicitations(const netlink::Link &link, const base::IpAddress &target) {
  if (target.family() != base::Family::ipv6 || !discovery_) return;
  // Without the membership the wait ends by another packet, or at its limit.
  std::ignore = discovery_->join(link.index, solicited_node(target));
}

/// Returns an address of the host in the network of `neighbour`, or null.
const netlink::Address *LinkProber::own_address_near(const netlink::Link &link,
                                                     const base::IpAddress &neighbour) const {
  return dependencies_.link_cache.first_address(link.index, [&](const netlink::Address &own) {
    return own.address.family() == neighbour.family() && own.is_usable() && !dependencies_.own.is_virtual(own) &&
           netlink::network_address(own.address, own.prefix_length) ==
               netlink::network_address(neighbour, own.prefix_length);
  });
}

/// Returns whether the answers to probes in this family can be received.
bool LinkProber::listen(base::Family family) {
  const auto keep = [this](std::unique_ptr<PacketSocket> &socket, PacketSocket::Opened opened) {
    if (!opened) return give_up(opened.error());
    socket = std::move(*opened);
  };
  if (!arp_)
    keep(arp_, PacketSocket::open(dependencies_.loop, ETHERTYPE_ARP, {}, every_arp_packet,
                                  [this](auto link, auto packet) { on_arp(link, packet); }));
  if (family == base::Family::ipv4) return arp_ != nullptr;
  if (!discovery_)
    keep(discovery_,
         PacketSocket::open_icmpv6(dependencies_.loop, neighbour_discovery_only,
                                   [this](auto link, auto packet) { on_neighbour_discovery(link, packet); }));
  return arp_ && discovery_;
}

void LinkProber::give_up(const base::SystemError &error) {
  if (!std::exchange(failure_logged_, true))
    dependencies_.log.warning("--await-link cannot probe the links, so instances do not wait: {}", error.message());
}

void LinkProber::probe(const std::string &interface, const base::IpAddress &target) {
  const auto *link = dependencies_.link_cache.link(interface);
  if (link == nullptr) return;
  const auto *near = own_address_near(*link, target);
  const auto source = near != nullptr ? near->address : dependencies_.own.source(link->index, target.family());
  // An ARP request may come from 0.0.0.0 (RFC 5227), but a solicitation from :: would be taken for an address conflict.
  if (!source && target.family() == base::Family::ipv6) return;
  hear_solicitations(*link, target);
  probes_.push_back({.address = source.value_or(base::IpAddress::any(target.family())),
                     .link = link->index,
                     .hardware_type = link->hardware_type,
                     .hardware = link->address,
                     .broadcast = link->broadcast,
                     .probed = target});
}

// The sender's hardware address follows the header, and its IP address follows that. A switch may echo our probes.
void LinkProber::on_arp(base::InterfaceIndex index, std::span<const std::byte> packet) {
  const auto *link = dependencies_.link_cache.link(index);
  if (link == nullptr) return;
  const auto own = link->address.bytes();
  if (packet.size() < sizeof(arphdr) + own.size() + sizeof(in_addr)) return;
  const auto sender = packet.subspan(sizeof(arphdr));
  if (std::ranges::equal(sender.first(own.size()), own)) return;
  waiter_.on_neighbour(link->name, {base::Family::ipv4, sender.subspan(own.size(), sizeof(in_addr))},
                       base::Clock::now());
}

// Both messages have their target in the same place. The first option of a solicitation has the sender's hardware
// address, after its type and length.
void LinkProber::on_neighbour_discovery(base::InterfaceIndex index, std::span<const std::byte> packet) {
  const auto *link = dependencies_.link_cache.link(index);
  if (link == nullptr || packet.size() < sizeof(nd_neighbor_advert)) return;
  const base::IpAddress target{base::Family::ipv6,
                               packet.subspan(offsetof(nd_neighbor_advert, nd_na_target), sizeof(in6_addr))};
  if (packet.front() == std::byte{ND_NEIGHBOR_ADVERT})
    return waiter_.on_neighbour(link->name, target, base::Clock::now());
  const auto own = link->address.bytes();
  constexpr auto sender_at = sizeof(nd_neighbor_solicit) + sizeof(nd_opt_hdr);
  if (packet.size() >= sender_at + own.size() && !std::ranges::equal(packet.subspan(sender_at, own.size()), own))
    waiter_.on_solicitation(link->name, base::Clock::now());
}

}  // namespace sempervivum::vrrp
