#include "checkers/probes/endpoint.hpp"

#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/async_result.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cerrno>
#include <cstring>
#include <expected>
#include <system_error>
#include <utility>

#include "base/denial.hpp"
#include "base/fd.hpp"
#include "base/shortage.hpp"
#include "base/system_error.hpp"

namespace sempervivum::checkers {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

auto failure(int code, const char *action) { return std::unexpected(base::SystemError{code, action}); }

asio::ip::tcp::endpoint endpoint_of(const base::IpAddress &address, const Target &target, std::uint16_t port) {
  return {to_asio(address, interface_of(target)), port};
}

bool needs_bind(const Source &source) { return source.address.has_value() || source.port != 0; }

base::SystemResult<void> bind_socket(int fd, const Target &target) {
  if (!target.source || !needs_bind(*target.source)) return {};
  const int yes = 1;
  if (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 && base::is_shortage(errno))
    return failure(errno, "set a socket option");
  const auto local = endpoint_of(target.source->address.value_or(base::IpAddress::any(target.address.family())), target,
                                 target.source->port);
  if (::bind(fd, local.data(), static_cast<socklen_t>(local.size())) != 0) return failure(errno, "bind the socket");
  return {};
}

void acknowledge_later(int fd) {
  const int no = 0;
  setsockopt(fd, IPPROTO_TCP, TCP_QUICKACK, &no, sizeof no);
}

int pending_error(int fd) {
  int code = 0;
  socklen_t size = sizeof code;
  return getsockopt(fd, SOL_SOCKET, SO_ERROR, &code, &size) != 0 ? errno : code;
}

Outcome outcome_of(int code) {
  if (code == 0) return good();
  return socket_failure({code, boost::system::system_category()}, bad(base::errno_text(code)));
}

bool is_unreachable(int code) {
  return code == ENETUNREACH || code == EHOSTUNREACH || code == ENETDOWN || code == EHOSTDOWN || code == ECONNREFUSED ||
         code == ECONNRESET || code == ECONNABORTED || code == ETIMEDOUT;
}

/// Only for the error of a call: one that arrives later can be EACCES too, from a router's ICMPv6 "prohibited".
Outcome with_denial_hint(Outcome outcome, int code) {
  if (!base::is_denial(code)) return outcome;
  return explained(std::move(outcome), "this host forbids it, by SELinux or by a local routing or firewall rule");
}

}  // namespace

Outcome connect_failure(int code) {
  if (is_unreachable(code) || base::is_shortage(code)) return outcome_of(code);
  return with_denial_hint(local_failure({code, "connect"}), code);
}

Outcome send_failure(const error_code &error) {
  return socket_failure(error, with_denial_hint(bad(error.message()), error.value()));
}

std::string interface_of(const Target &target) { return target.source ? target.source->interface : std::string{}; }

asio::ip::address to_asio(const base::IpAddress &address, const std::string &interface) {
  const auto bytes = address.bytes();
  if (address.family() == base::Family::ipv4) {
    asio::ip::address_v4::bytes_type octets{};
    std::ranges::transform(bytes, octets.begin(), [](std::byte b) { return std::to_integer<unsigned char>(b); });
    return asio::ip::address_v4{octets};
  }
  asio::ip::address_v6::bytes_type octets{};
  std::ranges::transform(bytes, octets.begin(), [](std::byte b) { return std::to_integer<unsigned char>(b); });
  const auto scope = address.is_link_local() && !interface.empty() ? if_nametoindex(interface.c_str()) : 0U;
  return asio::ip::address_v6{octets, scope};
}

base::SystemResult<void> mark_socket(int fd, const Target &target) {
  if (!target.source) return {};
  const auto &[address, port, interface, mark] = *target.source;
  if (mark != 0 && setsockopt(fd, SOL_SOCKET, SO_MARK, &mark, sizeof mark) != 0)
    return failure(errno, "mark the socket");
  if (interface.empty()) return {};
  const auto length = static_cast<socklen_t>(interface.size());
  if (setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, interface.data(), length) != 0)
    return failure(errno, "bind the socket to its interface");
  return {};
}

base::SystemResult<void> prepare(asio::ip::udp::socket &socket, const Target &target) {
  error_code error;
  const bool is_ipv4 = target.address.family() == base::Family::ipv4;
  socket.open(is_ipv4 ? asio::ip::udp::v4() : asio::ip::udp::v6(), error);
  if (error) return failure(error.value(), "open a socket");
  // Without this option the kernel reports only "port unreachable", and not a host that is off.
  const int yes = 1;
  const int level = is_ipv4 ? IPPROTO_IP : IPPROTO_IPV6;
  const int option = is_ipv4 ? IP_RECVERR : IPV6_RECVERR;
  if (setsockopt(socket.native_handle(), level, option, &yes, sizeof yes) != 0 && base::is_shortage(errno))
    return failure(errno, "set a socket option");
  if (auto marked = mark_socket(socket.native_handle(), target); !marked) return marked;
  return bind_socket(socket.native_handle(), target);
}

namespace {

/// A connection attempt.
struct Attempt {
  base::UniqueFd fd;
  /// Set if it has ended already.
  std::optional<Outcome> ended;
};

Attempt request_connection(const Target &target, FirstSender first) {
  Attempt attempt;
  attempt.fd = base::UniqueFd{
      ::socket(base::socket_family(target.address.family()), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_TCP)};
  const auto local_error = [&](const base::SystemError &error) {
    attempt.ended = local_failure(error);
    return std::move(attempt);
  };
  if (!attempt.fd) return local_error({errno, "open a socket"});
  const int fd = attempt.fd.number();
  if (const auto marked = mark_socket(fd, target); !marked) return local_error(marked.error());
  if (const auto bound = bind_socket(fd, target); !bound) return local_error(bound.error());
  if (first == FirstSender::ours) acknowledge_later(fd);
  const auto remote = endpoint_of(target.address, target, target.port);
  const int done = ::connect(fd, remote.data(), static_cast<socklen_t>(remote.size()));
  if (done == 0 || errno != EINPROGRESS) attempt.ended = done == 0 ? good() : connect_failure(errno);
  return attempt;
}

/// A local server may answer before connect(2) returns, which saves the wait in the event loop.
std::optional<Outcome> poll_connect(base::Fd socket) {
  pollfd state{socket.number(), POLLOUT, 0};
  if (poll(&state, 1, 0) <= 0) return std::nullopt;
  const bool clean = (state.revents & (POLLERR | POLLHUP)) == 0;
  return clean ? good() : outcome_of(pending_error(socket.number()));
}

/// Asio ignores a failure of epoll_ctl in this wait, which would then look like the server's timeout.
asio::awaitable<error_code> wait_until_writable(asio::ip::tcp::socket &socket) {
  error_code error;
  error_code shortage;
  const auto start = [&socket, &shortage](auto handler) {
    errno = 0;
    socket.async_wait(asio::socket_base::wait_write, std::move(handler));
    if (!base::is_shortage(errno)) return;
    shortage.assign(errno, boost::system::system_category());
    socket.cancel();
  };
  auto token = asio::redirect_error(asio::use_awaitable, error);
  // NOLINTNEXTLINE(clang-analyzer-core.NullDereference): the analyzer misses the coroutine frame's set-up
  co_await asio::async_initiate<decltype(token), void(error_code)>(start, token);
  co_return shortage ? shortage : error;
}

}  // namespace

std::optional<Outcome> adopt(asio::ip::tcp::socket &socket, base::UniqueFd fd, const Target &target) {
  const bool is_ipv4 = target.address.family() == base::Family::ipv4;
  error_code error;
  socket.assign(is_ipv4 ? asio::ip::tcp::v4() : asio::ip::tcp::v6(), fd.number(), error);
  if (error) return local_failure({error.value(), "watch the socket"});
  fd.release();
  return std::nullopt;
}

asio::awaitable<std::optional<Outcome>> connect(asio::ip::tcp::socket &socket, const Target &target, Watchdog &watchdog,
                                                FirstSender first) {
  auto attempt = request_connection(target, first);
  if (!attempt.ended) attempt.ended = poll_connect(attempt.fd.borrow());
  if (attempt.ended && attempt.ended->kind != Outcome::Kind::good) co_return *attempt.ended;
  const auto fd = attempt.fd.borrow();
  if (auto failed = adopt(socket, std::move(attempt.fd), target)) co_return failed;
  if (attempt.ended) co_return std::nullopt;
  watchdog.allow(target.timeout);
  const auto error = co_await wait_until_writable(socket);
  if (watchdog.expired()) co_return watchdog.timeout("connection timeout");
  if (error) co_return socket_failure(error, bad(error.message()));
  auto outcome = outcome_of(pending_error(fd.number()));
  if (outcome.kind == Outcome::Kind::good) co_return std::nullopt;
  co_return outcome;
}

Probing probe(const TcpProbe &plan, ProbeTools tools, base::Instant end) {
  asio::ip::tcp::socket socket{tools.loop};
  Watchdog watchdog{socket, end};
  const auto failed = co_await connect(socket, plan.target, watchdog);
  co_return failed.value_or(good());
}

}  // namespace sempervivum::checkers
