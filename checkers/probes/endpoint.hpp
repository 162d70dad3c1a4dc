/// Opens, binds and connects the sockets of checks according to a Target.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "base/fd.hpp"
#include "base/system_error.hpp"
#include "checkers/probes/deadline.hpp"
#include "checkers/probes/probe.hpp"

namespace sempervivum::checkers {

/// Returns the interface to bind to; empty for any.
std::string interface_of(const Target &target);

boost::asio::ip::address to_asio(const base::IpAddress &address, const std::string &interface = {});

/// Opens the socket and applies the configured mark, interface, address and port. A failure is a local error and says
/// nothing about the server.
base::SystemResult<void> prepare(boost::asio::ip::udp::socket &socket, const Target &target);

/// Applies only the mark and the interface, for sockets of other kinds.
base::SystemResult<void> mark_socket(int fd, const Target &target);

/// Returns the outcome for an error that connect(2) itself returns. As in keepalived, only an error that says the
/// server cannot be reached is a failure. Any other, such as a denial or a lack of source ports, is local and so
/// `untried`.
Outcome connect_failure(int code);

/// Returns the outcome for a datagram that could not be sent. As in keepalived, it is a failure even if this host
/// forbids it. A shortage is postponed().
Outcome send_failure(const boost::system::error_code &error);

/// Has `socket` own and watch a descriptor. Returns an outcome only on failure.
std::optional<Outcome> adopt(boost::asio::ip::tcp::socket &socket, base::UniqueFd fd, const Target &target);

/// Which side sends data first. If we do, our first data also carries the final ACK of the handshake, which saves a
/// packet.
enum class FirstSender : std::uint8_t { either, ours };

/// Connects within the timeout. Returns an outcome only on failure.
boost::asio::awaitable<std::optional<Outcome>> connect(boost::asio::ip::tcp::socket &socket, const Target &target,
                                                       Watchdog &watchdog, FirstSender first = FirstSender::either);

}  // namespace sempervivum::checkers
