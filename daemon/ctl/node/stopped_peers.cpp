#include "daemon/ctl/node/stopped_peers.hpp"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
// This needs the declarations above.
#include <linux/errqueue.h>

#include <algorithm>
#include <array>
#include <boost/asio/ip/udp.hpp>
#include <cerrno>
#include <cstring>
#include <optional>
#include <set>

#include "base/clock.hpp"
#include "base/fd.hpp"
#include "vrrp/kernel/clean_up.hpp"
#include "vrrp/packet/advert.hpp"

namespace sempervivum::ctl {
namespace {

/// The kernel needs three seconds to give up on a neighbour.
constexpr std::chrono::seconds peer_error_timeout{5};

base::UniqueFd open_error_socket(base::Family family) {
  base::UniqueFd fd{socket(base::socket_family(family), SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, vrrp::ip_protocol)};
  if (!fd) return fd;
  vrrp::mark_listen_only(fd.borrow());
  const int on = 1;
  // Without the option no error arrives, and each peer counts as running.
  if (family == base::Family::ipv4)
    setsockopt(fd.number(), IPPROTO_IP, IP_RECVERR, &on, sizeof on);
  else
    setsockopt(fd.number(), IPPROTO_IPV6, IPV6_RECVERR, &on, sizeof on);
  return fd;
}

/// Reads one error, and returns the destination of the advert if that has no VRRP socket or is down.
std::optional<base::IpAddress> read_stopped_peer(int fd) {
  boost::asio::ip::udp::endpoint destination;
  alignas(cmsghdr) std::array<char, 256> control{};
  msghdr message{};
  message.msg_name = destination.data();
  message.msg_namelen = static_cast<socklen_t>(destination.capacity());
  message.msg_control = control.data();
  message.msg_controllen = control.size();
  if (recvmsg(fd, &message, MSG_ERRQUEUE) < 0 || CMSG_FIRSTHDR(&message) == nullptr) return std::nullopt;
  sock_extended_err error{};
  std::memcpy(&error, CMSG_DATA(CMSG_FIRSTHDR(&message)), sizeof error);
  if (error.ee_errno != ENOPROTOOPT && error.ee_errno != EPROTO && error.ee_errno != EHOSTUNREACH) return std::nullopt;
  const auto text = destination.address().to_string();
  return base::IpAddress::parse(text.substr(0, text.find('%')));
}

}  // namespace

std::vector<base::IpAddress> find_stopped_peers(std::span<const base::IpAddress> peers) {
  if (peers.empty()) return {};
  const std::array sockets{open_error_socket(base::Family::ipv4), open_error_socket(base::Family::ipv6)};
  std::array waits{pollfd{sockets[0].number(), 0, 0}, pollfd{sockets[1].number(), 0, 0}};
  std::set<base::IpAddress> stopped;
  const auto end = base::Clock::now() + peer_error_timeout;
  for (auto now = base::Clock::now(); stopped.size() < peers.size() && now < end; now = base::Clock::now()) {
    const auto timeout = std::chrono::ceil<std::chrono::milliseconds>(end - now);
    if (poll(waits.data(), waits.size(), static_cast<int>(timeout.count())) <= 0) continue;
    for (const auto &wait : waits)
      if (const auto peer = wait.revents == 0 ? std::nullopt : read_stopped_peer(wait.fd);
          peer && std::ranges::contains(peers, *peer))
        stopped.insert(*peer);
  }
  return {stopped.begin(), stopped.end()};
}

}  // namespace sempervivum::ctl
