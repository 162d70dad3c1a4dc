#include "checkers/probes/ping_probe.hpp"

#include <fcntl.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/ip_icmp.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/generic/datagram_protocol.hpp>
#include <boost/asio/ip/icmp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cerrno>
#include <cstdio>
#include <tuple>
#include <utility>

#include "base/fd.hpp"
#include "base/format.hpp"
#include "checkers/probes/endpoint.hpp"

namespace sempervivum::checkers {
namespace {

namespace asio = boost::asio;
using asio::generic::datagram_protocol;
using boost::system::error_code;
using Endpoint = datagram_protocol::endpoint;

constexpr const char *setting = "/proc/sys/net/ipv4/ping_group_range";

auto failure() { return std::unexpected(base::SystemError{errno, std::string{"change "} + setting}); }

base::SystemResult<std::string> read_setting() {
  const base::UniqueFd file{open(setting, O_RDONLY | O_CLOEXEC)};
  std::array<char, 64> bytes{};
  const auto size = file ? read(file.number(), bytes.data(), bytes.size() - 1) : -1;
  if (size < 0) return failure();
  return std::string{bytes.data(), static_cast<std::size_t>(size)};
}

[[nodiscard]] bool write_setting(std::string_view text) {
  const base::UniqueFd file{open(setting, O_WRONLY | O_CLOEXEC)};
  return file && write(file.number(), text.data(), text.size()) == static_cast<ssize_t>(text.size());
}

GroupRange parsed(const std::string &text) {
  GroupRange range;
  // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): the kernel's numbers have 32 bits
  if (std::sscanf(text.c_str(), "%lld %lld", &range.first, &range.last) != 2) return {};
  return range;
}

std::string range_text(const GroupRange &range) { return base::format("{}\t{}\n", range.first, range.last); }

constexpr std::size_t icmp_header_size = 8;
constexpr std::size_t sequence_offset = 6;

constexpr std::uint16_t own_sequence = 1;

Endpoint endpoint_of(const base::IpAddress &address, const std::string &interface) {
  const asio::ip::icmp::endpoint whole{to_asio(address, interface), 0};
  return {whole.data(), whole.size()};
}

base::SystemResult<void> open(datagram_protocol::socket &socket, const Target &target) {
  const bool is_ipv4 = target.address.family() == base::Family::ipv4;
  error_code error;
  socket.open(is_ipv4 ? datagram_protocol{AF_INET, IPPROTO_ICMP} : datagram_protocol{AF_INET6, IPPROTO_ICMPV6}, error);
  if (error) return std::unexpected(base::SystemError{error.value(), "open an ICMP socket (ping_group_range)"});
  if (auto marked = mark_socket(socket.native_handle(), target); !marked) return marked;
  if (target.source && target.source->address)
    socket.bind(endpoint_of(*target.source->address, interface_of(target)), error);
  if (error) return std::unexpected(base::SystemError{error.value(), "bind the ICMP socket"});
  return {};
}

std::optional<Outcome> send(datagram_protocol::socket &socket, const Target &target) {
  const auto request = encode_echo(target.address.family(), own_sequence);
  error_code error;
  socket.connect(endpoint_of(target.address, interface_of(target)), error);
  if (!error) socket.non_blocking(true, error);
  if (!error) socket.send(asio::buffer(request), 0, error);
  if (error) return send_failure(error);
  return std::nullopt;
}

}  // namespace

GroupRange widened(GroupRange range, long long group) {
  if (range.first > range.last) return {group, group};
  return {std::min(range.first, group), std::max(range.last, group)};
}

base::SystemResult<PingPermission> PingPermission::get() {
  auto text = read_setting();
  if (!text) return std::unexpected(text.error());
  PingPermission permission;
  const auto wanted = range_text(widened(parsed(*text), getegid()));
  if (wanted == *text) return permission;
  if (!write_setting(wanted)) return failure();
  permission.original_ = std::move(*text);
  return permission;
}

PingPermission::PingPermission(PingPermission &&other) noexcept
    : original_{std::exchange(other.original_, std::nullopt)} {}

PingPermission::~PingPermission() {
  if (!original_) return;
  const auto now = read_setting();
  if (!now || *now != range_text(widened(parsed(*original_), getegid()))) return;
  // Nothing is left to try again. The wider range only lets our own group send echo requests.
  std::ignore = write_setting(*original_);
}

EchoRequest encode_echo(base::Family family, std::uint16_t sequence) {
  EchoRequest request{};
  request[0] = static_cast<std::byte>(family == base::Family::ipv4 ? ICMP_ECHO : ICMP6_ECHO_REQUEST);
  request[sequence_offset] = static_cast<std::byte>(sequence >> 8);
  request[sequence_offset + 1] = static_cast<std::byte>(sequence & 0xff);
  return request;
}

bool is_echo_reply(base::Family family, std::span<const std::byte> message, std::uint16_t sequence) {
  if (message.size() < icmp_header_size) return false;
  const auto type = static_cast<std::byte>(family == base::Family::ipv4 ? ICMP_ECHOREPLY : ICMP6_ECHO_REPLY);
  const auto received = std::to_integer<unsigned>(message[sequence_offset]) << 8 |
                        std::to_integer<unsigned>(message[sequence_offset + 1]);
  return message[0] == type && received == sequence;
}

Probing probe(const PingProbe &plan, ProbeTools tools, base::Instant end) {
  const auto &target = plan.target;
  datagram_protocol::socket socket{tools.loop};
  if (const auto opened = open(socket, target); !opened) co_return local_failure(opened.error());
  if (auto failed = send(socket, target)) co_return *failed;
  Watchdog watchdog{socket, end};
  watchdog.allow(target.timeout);
  for (;;) {
    std::array<std::byte, 256> bytes{};
    error_code error;
    const auto size =
        co_await socket.async_receive(asio::buffer(bytes), asio::redirect_error(asio::use_awaitable, error));
    if (watchdog.expired()) co_return watchdog.timeout("timeout");
    if (error) co_return socket_failure(error, bad(error.message()));
    if (is_echo_reply(target.address.family(), std::span{bytes}.first(size), own_sequence)) co_return good();
  }
}

}  // namespace sempervivum::checkers
