/// The request that ends a TCP socket of any process (SOCK_DESTROY, as `ss --kill`). Send it on NETLINK_SOCK_DIAG.
///
/// The kernel sends the peer a reset if it can route one, and the socket's owner gets ECONNABORTED.
#pragma once

#include "netlink/batch.hpp"
#include "netlink/sock_diag.hpp"

namespace sempervivum::netlink {

/// Fails with ENOENT or ESTALE (the socket has gone), EPERM (no CAP_NET_ADMIN), EOPNOTSUPP (a kernel without
/// CONFIG_INET_DIAG_DESTROY) or EINVAL (before Linux 4.5).
void destroy_tcp_socket(Batch &batch, const TcpSocket &socket);

}  // namespace sempervivum::netlink
