#include "vrrp/adverts/owner_watch.hpp"

#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <cerrno>
#include <utility>

#include "base/lifeline.hpp"
#include "base/socket_options.hpp"
#include "vrrp/protocol/ipv4_packet.hpp"

namespace sempervivum::vrrp {
namespace {

using Bytes = std::span<const std::byte>;

/// An owner has sent two adverts by then.
constexpr int adverts_to_wait_for = 3;
constexpr std::size_t packets_per_turn = 64;

// Of Ethernet and IPv4: behind the header come both addresses of the sender, then both that are asked for.
constexpr std::uint32_t arp_sender = sizeof(arphdr) + ETH_ALEN;
constexpr std::uint32_t arp_target = arp_sender + 4 + ETH_ALEN;
constexpr std::uint32_t whole_packet = 0xffff;

/// Gratuitous ARP: the sender asks for itself.
constexpr std::array<sock_filter, 7> announcements_only{{
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, arp_target),
    BPF_STMT(BPF_MISC | BPF_TAX, 0),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, arp_sender),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_X, 0, 0, 1),
    BPF_STMT(BPF_RET | BPF_K, whole_packet),
    BPF_STMT(BPF_RET | BPF_K, 0),
    BPF_STMT(BPF_RET | BPF_K, 0),
}};

/// VRRP's third byte is the priority.
constexpr std::array<sock_filter, 7> owners_only{{
    BPF_STMT(BPF_LD | BPF_B | BPF_ABS, offsetof(iphdr, protocol)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ip_protocol, 0, 4),
    BPF_STMT(BPF_LDX | BPF_B | BPF_MSH, 0),
    BPF_STMT(BPF_LD | BPF_B | BPF_IND, 2),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, base::owner_priority.value(), 0, 1),
    BPF_STMT(BPF_RET | BPF_K, whole_packet),
    BPF_STMT(BPF_RET | BPF_K, 0),
}};

base::SystemResult<base::UniqueFd> open_packet_socket(std::uint16_t protocol, base::InterfaceIndex link,
                                                      std::span<const sock_filter> filter) {
  // Deaf until the filter is there.
  base::UniqueFd fd{socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  if (!fd) return base::unexpected(base::SystemError{errno, "open packet socket"});
  if (auto done = base::attach_filter(fd.borrow(), filter, "filter packets"); !done)
    return base::unexpected(std::move(done.error()));
  sockaddr_ll address{};
  address.sll_family = AF_PACKET;
  address.sll_protocol = htons(protocol);
  address.sll_ifindex = static_cast<int>(link.value());
  if (bind(fd.number(), reinterpret_cast<const sockaddr *>(&address), sizeof address) != 0)
    return base::unexpected(base::SystemError{errno, "listen at interface"});
  return fd;
}

}  // namespace

/// Hands over what comes to this host, or to all.
class OwnerWatch::PacketSocket {
 public:
  using Receiver = std::function<void(base::InterfaceIndex link, Bytes packet)>;

  PacketSocket(boost::asio::io_context &loop, base::UniqueFd fd, Receiver receiver)
      : fd_{std::move(fd)}, waiter_{loop, fd_.number()}, receiver_{std::move(receiver)} {
    wait();
  }
  ~PacketSocket() { waiter_.release(); }
  PacketSocket(const PacketSocket &) = delete;
  PacketSocket &operator=(const PacketSocket &) = delete;

 private:
  void wait() {
    waiter_.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                       lifeline_.guard([this](const boost::system::error_code &error) {
                         if (error) return;
                         for (std::size_t i = 0; i < packets_per_turn && read(); ++i) continue;
                         wait();
                       }));
  }

  bool read() {
    std::array<std::byte, 60 + max_advert_size> packet;
    sockaddr_ll sender{};
    socklen_t length = sizeof sender;
    const auto size =
        recvfrom(fd_.number(), packet.data(), packet.size(), 0, reinterpret_cast<sockaddr *>(&sender), &length);
    if (size < 0) return false;
    if (sender.sll_pkttype != PACKET_OTHERHOST && sender.sll_pkttype != PACKET_OUTGOING)
      receiver_(base::InterfaceIndex{static_cast<std::uint32_t>(sender.sll_ifindex)},
                Bytes{packet}.first(static_cast<std::size_t>(size)));
    return true;
  }

  base::UniqueFd fd_;
  boost::asio::posix::stream_descriptor waiter_;
  Receiver receiver_;
  base::Lifeline lifeline_;
};

struct OwnerWatch::Listening {
  Listening(boost::asio::io_context &loop, base::UniqueFd fd, PacketSocket::Receiver receiver, event::Timers &timers,
            event::Alarm::Callback at_end)
      : socket{loop, std::move(fd), std::move(receiver)}, end{timers, std::move(at_end)} {}

  PacketSocket socket;
  event::Alarm end;
};

OwnerWatch::OwnerWatch(boost::asio::io_context &loop, event::Timers &timers, SocketPool &sockets,
                       const netlink::Picture &picture, const OwnAddresses &own, base::Log log)
    : loop_{loop}, timers_{timers}, sockets_{sockets}, picture_{picture}, own_{own}, log_{log} {}

OwnerWatch::~OwnerWatch() = default;

// Instances with a virtual MAC hear whoever has their address, for accept_local is set there.
void OwnerWatch::adopt(const Plan &plan) {
  interval_ = {};
  for (const auto &instance : plan.instances)
    if (instance.family == base::Family::ipv4 && instance.router.priority != base::owner_priority)
      interval_ = std::max(interval_, instance.router.advert_interval);
  if (interval_ == base::Duration{}) return announcements_.reset();
  if (announcements_) return;
  auto fd = open_packet_socket(ETHERTYPE_ARP, {}, announcements_only);
  if (!fd)
    return log_.warning("Owners that come back are not noticed while we have their address: {}", fd.error().message());
  announcements_ = std::make_unique<PacketSocket>(
      loop_, std::move(*fd), [this](base::InterfaceIndex link, Bytes packet) { note_announcement(link, packet); });
}

bool OwnerWatch::stands_in(base::InterfaceIndex link, const base::IpAddress &address) const {
  const auto is_held = [&](const netlink::Address &known) {
    return known.address == address && own_.is_virtual(known);
  };
  return picture_.first_address(link, is_held) != nullptr;
}

void OwnerWatch::note_announcement(base::InterfaceIndex link, Bytes packet) {
  if (packet.size() < arp_target + 4) return;
  const base::IpAddress address{base::Family::ipv4, packet.subspan(arp_sender, 4)};
  if (stands_in(link, address)) listen(link);
}

void OwnerWatch::listen(base::InterfaceIndex link) {
  auto &place = links_[link];
  if (!place) {
    auto fd = open_packet_socket(ETHERTYPE_IP, link, owners_only);
    // The link has just gone, and the address with it.
    if (!fd) return void(links_.erase(link));
    place = std::make_unique<Listening>(
        loop_, std::move(*fd), [this](base::InterfaceIndex from, Bytes packet) { note_packet(from, packet); }, timers_,
        [this, link](base::Instant) { links_.erase(link); });
  }
  place->end.arm(base::Clock::now() + adverts_to_wait_for * interval_);
}

void OwnerWatch::note_packet(base::InterfaceIndex link, Bytes bytes) {
  auto packet = parse_ipv4(bytes);
  if (!packet || !stands_in(link, packet->arrival.source)) return;
  packet->arrival.at = base::Clock::now();
  sockets_.hear_owner(link, packet->payload, packet->arrival);
}

}  // namespace sempervivum::vrrp
