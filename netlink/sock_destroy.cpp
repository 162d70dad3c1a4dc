#include "netlink/sock_destroy.hpp"

#include <linux/sock_diag.h>
#include <netinet/in.h>

#include <cstdint>

namespace sempervivum::netlink {

// The id has the socket's cookie, so a later socket with the same addresses and ports does not match.
void destroy_tcp_socket(Batch &batch, const TcpSocket &socket) {
  inet_diag_req_v2 header{};
  header.sdiag_family = static_cast<std::uint8_t>(base::socket_family(socket.family));
  header.sdiag_protocol = IPPROTO_TCP;
  header.id = socket.id;
  batch.begin(SOCK_DESTROY, 0, header);
}

}  // namespace sempervivum::netlink
