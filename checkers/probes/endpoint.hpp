/// Sockets of checks: opened as a Target asks for it, and connected.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "base/expected.hpp"
#include "checkers/probes/deadline.hpp"
#include "checkers/probes/probe.hpp"

namespace sempervivum::checkers {

/// Empty: any.
std::string interface_of(const Target &target);

boost::asio::ip::address to_asio(const base::IpAddress &address, const std::string &interface = {});

/// Opens the socket and binds it to the mark, interface, address and port asked
/// for. A failure is our own, not the server's.
base::SystemResult<void> prepare(boost::asio::ip::udp::socket &socket, const Target &target);

/// Mark and interface alone, for sockets of other kinds.
base::SystemResult<void> mark_socket(int fd, const Target &target);

/// Who speaks first on it. Where we do, the last packet of the handshake is spared:
/// our first bytes acknowledge too.
enum class FirstWord : std::uint8_t { anybodys, ours };

/// Connects within the timeout: `socket` is connected unless there is an outcome.
boost::asio::awaitable<std::optional<Outcome>> connect(boost::asio::ip::tcp::socket &socket, const Target &target,
                                                       Watchdog &watchdog, FirstWord first = FirstWord::anybodys);

}  // namespace sempervivum::checkers
