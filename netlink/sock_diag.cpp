#include "netlink/sock_diag.hpp"

#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>

#include <boost/endian/conversion.hpp>
#include <span>

#include "netlink/batch.hpp"

namespace sempervivum::netlink {

base::IpAddress TcpSocket::local_address() const { return {family, std::as_bytes(std::span{id.idiag_src})}; }

base::IpAddress TcpSocket::remote_address() const { return {family, std::as_bytes(std::span{id.idiag_dst})}; }

std::uint16_t TcpSocket::local_port() const { return boost::endian::big_to_native(id.idiag_sport); }

Parsed<TcpSocket> parse_tcp_socket(const Message &message) {
  if (message.type != SOCK_DIAG_BY_FAMILY) return std::unexpected(ParseError::wrong_type);
  auto payload = message.payload;
  const auto header = take<inet_diag_msg>(payload);
  if (!header) return std::unexpected(header.error());
  const auto family = family_of(header->idiag_family);
  if (!family) return std::unexpected(ParseError::bad_value);
  return TcpSocket{*family, header->idiag_state, header->id};
}

base::SystemResult<SockDiag> SockDiag::open() {
  constexpr int buffer_bytes = 1 << 20;
  auto channel = Channel::open(NETLINK_SOCK_DIAG, buffer_bytes);
  if (!channel) return std::unexpected(base::SystemError{channel.error().code, "open a sock_diag socket"});
  return SockDiag{std::move(*channel)};
}

base::SystemResult<std::vector<TcpSocket>> SockDiag::tcp_sockets(base::Family family, TcpStates states) {
  inet_diag_req_v2 header{};
  header.sdiag_family = static_cast<std::uint8_t>(base::socket_family(family));
  header.sdiag_protocol = IPPROTO_TCP;
  header.idiag_states = states;
  Batch request;
  request.begin(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, header);
  std::vector<TcpSocket> sockets;
  const auto asked = request_and_wait(channel_, std::move(request), [&sockets](const Message &message) {
    if (const auto socket = parse_tcp_socket(message)) sockets.push_back(*socket);
  });
  if (!asked) return std::unexpected(base::SystemError{asked.error().code, "list TCP sockets through sock_diag"});
  return sockets;
}

}  // namespace sempervivum::netlink
