#include "vrrp/guard/takeover_listener.hpp"

#include <net/ethernet.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>

#include <algorithm>
#include <array>
#include <set>

#include "vrrp/auth/auth_ah.hpp"
#include "vrrp/packet/advert.hpp"
#include "vrrp/packet/ipv4_packet.hpp"

namespace sempervivum::vrrp {
namespace {

// RFC 9568 section 5.1; version 2 has the same offsets.
constexpr std::size_t advert_priority_at = 2;
constexpr std::size_t advert_count_at = 3;
constexpr std::size_t advert_addresses_at = 8;

/// Accepts VRRP and AH. `offset` is that of the protocol number in the IP header.
constexpr std::array<sock_filter, 5> vrrp_or_ah_filter(std::uint32_t offset) {
  return {{
      BPF_STMT(BPF_LD | BPF_B | BPF_ABS, offset),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ip_protocol, 1, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ah_protocol, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, PacketSocket::whole_packet),
      BPF_STMT(BPF_RET | BPF_K, 0),
  }};
}

std::span<const std::byte> skip_bytes(std::span<const std::byte> bytes, std::size_t count) {
  return bytes.subspan(std::min(count, bytes.size()));
}

std::span<const std::byte> vrrp_message_in(base::Family family, std::span<const std::byte> packet) {
  if (family == base::Family::ipv6) return skip_bytes(packet, sizeof(ip6_hdr));
  const auto parsed = parse_ipv4(packet);
  if (!parsed) return {};
  return skip_bytes(parsed->payload, parsed->protocol == ah_protocol ? ah_header_size : 0);
}

}  // namespace

std::optional<InstancePlan> taken_over_part(const InstancePlan &instance, std::span<const std::byte> message) {
  if (message.size() < advert_addresses_at || claimed_vrid(message) != instance.router.vrid) return std::nullopt;
  if (std::to_integer<std::uint8_t>(message[advert_priority_at]) == base::resign_priority.value()) return std::nullopt;
  const auto size = base::IpAddress::any(instance.family).bytes().size();
  std::set<base::IpAddress> advertised;
  auto rest = message.subspan(advert_addresses_at);
  for (auto count = std::to_integer<unsigned>(message[advert_count_at]); count > 0 && rest.size() >= size; --count) {
    advertised.emplace(instance.family, rest.first(size));
    rest = rest.subspan(size);
  }
  auto part = instance;
  std::erase_if(part.addresses, [&](const PlannedAddress &vip) { return !advertised.contains(vip.address.address); });
  if (part.addresses.empty() && !(instance.addresses.empty() && advertised.empty())) return std::nullopt;
  part.routes.clear();
  part.rules.clear();
  return part;
}

bool is_on_network_of(const InstancePlan &instance, const netlink::Link &link, const netlink::LinkCache &link_cache) {
  const auto &name = instance.base_interface.empty() ? instance.vrf : instance.base_interface;
  if (name.empty()) return true;
  const auto *own = link_cache.link(name);
  if (own == nullptr) return false;
  // A VMAC or an ipvlan shares the network of the link below it.
  const auto lowest = [&link_cache](const netlink::Link &one) {
    const auto *below = link_cache.link_below(one);
    return below != nullptr ? below->index : one.index;
  };
  return lowest(link) == lowest(*own) || link_cache.vrf_of(link) == own->index;
}

TakeoverListener::TakeoverListener(boost::asio::io_context &io, std::vector<InstancePlan> instances, Callback callback)
    : io_{io}, callback_{std::move(callback)}, retry_{io, [this] { open_sockets(); }} {
  for (auto &instance : instances) {
    const std::pair key{instance.family, instance.router.vrid};
    sockets_.try_emplace(instance.family);
    instances_.emplace(key, Watched{std::move(instance)});
  }
  open_sockets();
}

void TakeoverListener::open_sockets() {
  if (!monitor_) {
    auto opened = netlink::Monitor::open(io_);
    if (!opened) return retry_.schedule();
    monitor_ = std::move(*opened);
  }
  for (auto &[family, socket] : sockets_) {
    if (socket) continue;
    const bool is_ipv4 = family == base::Family::ipv4;
    const auto filter = vrrp_or_ah_filter(is_ipv4 ? offsetof(iphdr, protocol) : offsetof(ip6_hdr, ip6_nxt));
    auto opened =
        PacketSocket::open(io_, is_ipv4 ? ETHERTYPE_IP : ETHERTYPE_IPV6, {}, filter,
                           [this, which = family](base::InterfaceIndex link, std::span<const std::byte> packet) {
                             on_packet(which, link, packet);
                           });
    if (opened)
      socket = std::move(*opened);
    else
      retry_.schedule();
  }
}

void TakeoverListener::on_packet(base::Family family, base::InterfaceIndex arrived_on,
                                 std::span<const std::byte> packet) {
  const auto *link = monitor_->link(arrived_on);
  if (link == nullptr) return;
  const auto message = vrrp_message_in(family, packet);
  for (auto [at, end] = instances_.equal_range({family, claimed_vrid(message)}); at != end; ++at) {
    if (!is_on_network_of(at->second.instance, *link, monitor_->link_cache())) continue;
    auto part = taken_over_part(at->second.instance, message);
    if (part && !std::exchange(at->second.heard, base::Clock::now())) callback_(std::move(*part));
  }
}

// One more advert interval stands for the skew time.
bool TakeoverListener::is_successor_silent(base::Instant now) const {
  return std::ranges::any_of(instances_, [now](const auto &entry) {
    const auto &[instance, heard] = entry.second;
    return heard && now - *heard > (instance.router.down_timer_adverts + 1) * instance.router.advert_interval;
  });
}

}  // namespace sempervivum::vrrp
