#include "vrrp/adverts/owner_watch.hpp"

#include <net/ethernet.h>
#include <netinet/in.h>
#include <netinet/ip.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/shortage.hpp"
#include "vrrp/announce/packet_socket.hpp"
#include "vrrp/packet/ipv4_packet.hpp"

namespace sempervivum::vrrp {
namespace {

using Bytes = std::span<const std::byte>;

/// The time to listen, in advert intervals. An owner sends at least two adverts within it.
constexpr int adverts_to_wait_for = 3;

/// The third byte of an advert is the priority.
constexpr std::array<sock_filter, 7> owners_only{{
    BPF_STMT(BPF_LD | BPF_B | BPF_ABS, offsetof(iphdr, protocol)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ip_protocol, 0, 4),
    BPF_STMT(BPF_LDX | BPF_B | BPF_MSH, 0),
    BPF_STMT(BPF_LD | BPF_B | BPF_IND, 2),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, base::owner_priority.value(), 0, 1),
    BPF_STMT(BPF_RET | BPF_K, PacketSocket::whole_packet),
    BPF_STMT(BPF_RET | BPF_K, 0),
}};

}  // namespace

struct OwnerWatch::Listening {
  Listening(std::unique_ptr<PacketSocket> its_socket, event::Timers &timers, event::Alarm::Callback at_end)
      : socket{std::move(its_socket)}, end{timers, std::move(at_end)} {}

  std::unique_ptr<PacketSocket> socket;
  event::Alarm end;
};

OwnerWatch::OwnerWatch(boost::asio::io_context &loop, event::Timers &timers, SocketPool &sockets,
                       const netlink::LinkCache &link_cache, const OwnAddresses &own)
    : loop_{loop}, timers_{timers}, sockets_{sockets}, link_cache_{link_cache}, own_{own}, retry_{loop, [this] {
                                                                                                    listen_again();
                                                                                                  }} {}

OwnerWatch::~OwnerWatch() = default;

// An instance with a VMAC receives adverts from its own VIPs anyway, because accept_local is set on the VMAC.
void OwnerWatch::set_plan(const Plan &plan) {
  interval_ = {};
  for (const auto &instance : plan.instances)
    if (instance.family == base::Family::ipv4 && instance.router.priority != base::owner_priority)
      interval_ = std::max(interval_, instance.router.advert_interval);
}

bool OwnerWatch::holds_as_vip(base::InterfaceIndex link, const base::IpAddress &address) const {
  const auto is_held = [&](const netlink::Address &known) {
    return known.address == address && own_.is_virtual(known);
  };
  return link_cache_.first_address(link, is_held) != nullptr;
}

void OwnerWatch::on_announcement(base::InterfaceIndex link, const base::IpAddress &address) {
  if (address.family() == base::Family::ipv4 && interval_ != base::Duration{} && holds_as_vip(link, address))
    listen(link);
}

void OwnerWatch::listen(base::InterfaceIndex link) {
  auto &listening = links_[link];
  if (!listening) {
    auto socket = PacketSocket::open(loop_, ETHERTYPE_IP, link, owners_only,
                                     [this](base::InterfaceIndex from, Bytes packet) { on_packet(from, packet); });
    if (!socket && base::is_shortage(socket.error().code)) {
      unopened_.insert(link);
      retry_.schedule();
    }
    // Any other error means that the link has just been deleted, and the address with it.
    if (!socket) return void(links_.erase(link));
    listening =
        std::make_unique<Listening>(std::move(*socket), timers_, [this, link](base::Instant) { links_.erase(link); });
  }
  listening->end.arm(base::Clock::now() + adverts_to_wait_for * interval_);
}

void OwnerWatch::listen_again() {
  for (const auto link : std::exchange(unopened_, {})) listen(link);
  if (unopened_.empty()) retry_.reset();
}

void OwnerWatch::on_packet(base::InterfaceIndex link, Bytes bytes) {
  auto packet = parse_ipv4(bytes);
  if (!packet || !holds_as_vip(link, packet->arrival.source)) return;
  packet->arrival.at = base::Clock::now();
  sockets_.dispatch_owner_advert(link, packet->payload, packet->arrival);
}

}  // namespace sempervivum::vrrp
