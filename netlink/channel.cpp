#include "netlink/channel.hpp"

#include <fcntl.h>
#include <libmnl/libmnl.h>
#include <linux/netlink.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <optional>
#include <thread>
#include <utility>

#include "base/socket_options.hpp"

namespace sempervivum::netlink {

namespace {

auto failure(const char *action) { return std::unexpected(base::SystemError{errno, action}); }

constexpr std::size_t reply_buffer_size = 1 << 16;
constexpr std::size_t short_reply_buffer_size = 512;

auto failure(int code) { return std::unexpected(base::SystemError{code, "ask the kernel through netlink"}); }

/// Waits until `fd` may be readable, and returns false if `end` comes first.
bool wait_for(base::Fd fd, base::Instant end) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - base::Clock::now()).count();
  pollfd waited{fd.number(), POLLIN, 0};
  const int ready = left > 0 ? poll(&waited, 1, static_cast<int>(left)) : 0;
  if (ready < 0) std::this_thread::sleep_for(std::chrono::milliseconds{1});
  return ready != 0;
}

/// Returns the errno that ends the reply (0 for success), or nothing if more messages follow.
std::optional<int> end_of(const Message &message) {
  if (message.type == NLMSG_DONE) return code_of_done(message);
  if (message.type != NLMSG_ERROR) return std::nullopt;
  const auto ack = parse_ack(message);
  return ack ? ack->code : EBADMSG;
}

std::optional<int> read_answer(Bytes datagram, const std::function<void(const Message &)> &visit) {
  while (!datagram.empty()) {
    const auto message = take_message(datagram);
    if (!message) return EBADMSG;
    if (const auto end = end_of(*message)) return end;
    visit(*message);
  }
  return std::nullopt;
}

/// A request that has failed may have left replies, or an unfinished dump that would block the next one.
base::SystemResult<void> discard_unread(Channel &channel, ReceiveBuffer &buffer) {
  for (;;) {
    const auto received = channel.receive(buffer);
    if (received.arrival == Channel::Arrival::nothing) return {};
    if (received.arrival == Channel::Arrival::failed) return failure(received.error);
  }
}

base::SystemResult<void> exchange_with_kernel(Channel &channel, Batch request,
                                              const std::function<void(const Message &)> &visit, base::Duration timeout,
                                              std::size_t buffer_size) {
  const auto end = base::Clock::now() + timeout;
  ReceiveBuffer buffer(buffer_size);
  if (auto discarded = discard_unread(channel, buffer); !discarded) return discarded;
  if (auto sent = channel.send(request.slice(0, request.bytes().size()).bytes); !sent) return sent;
  for (bool readable = false;;) {
    const auto received = channel.receive(buffer);
    const bool was_readable = std::exchange(readable, received.arrival == Channel::Arrival::nothing);
    switch (received.arrival) {
      case Channel::Arrival::datagram:
        if (const auto code = read_answer(received.datagram, visit)) {
          if (*code != 0) return failure(*code);
          return {};
        }
        break;
      case Channel::Arrival::nothing:
        if (was_readable) return failure(EAGAIN);
        if (!wait_for(channel.fd(), end)) return failure(ETIMEDOUT);
        break;
      case Channel::Arrival::foreign: break;
      case Channel::Arrival::overrun:
      case Channel::Arrival::truncated: return failure(ENOBUFS);
      case Channel::Arrival::failed: return failure(received.error);
    }
  }
}

}  // namespace

void Channel::Close::operator()(mnl_socket *socket) const { mnl_socket_close(socket); }

base::SystemResult<Channel> Channel::open(int bus, int receive_buffer) {
  // RHEL 7 has libmnl 1.0.3, which lacks mnl_socket_open2() and so takes no flags.
  Channel channel{mnl_socket_open(bus)};
  if (!channel.socket_ || fcntl(channel.fd().number(), F_SETFD, FD_CLOEXEC) != 0 ||
      fcntl(channel.fd().number(), F_SETFL, O_NONBLOCK) != 0)
    return failure("open netlink socket");
  if (mnl_socket_bind(channel.socket_.get(), 0, MNL_SOCKET_AUTOPID) != 0) return failure("bind netlink socket");
  base::set_receive_buffer(channel.fd(), static_cast<std::size_t>(receive_buffer));
  channel.set(NETLINK_EXT_ACK, 1);
  channel.set(NETLINK_CAP_ACK, 1);
  channel.set(NETLINK_GET_STRICT_CHK, 1);
  return channel;
}

// Older kernels lack some options; everything works without them.
void Channel::set(int option, int value) { mnl_socket_setsockopt(socket_.get(), option, &value, sizeof value); }

base::SystemResult<void> Channel::join(std::initializer_list<unsigned> groups) {
  for (auto group : groups)
    if (mnl_socket_setsockopt(socket_.get(), NETLINK_ADD_MEMBERSHIP, &group, sizeof group) != 0)
      return failure("join netlink group");
  return {};
}

void Channel::leave(std::initializer_list<unsigned> groups) {
  for (auto group : groups) mnl_socket_setsockopt(socket_.get(), NETLINK_DROP_MEMBERSHIP, &group, sizeof group);
}

base::SystemResult<void> Channel::attach(std::span<const sock_filter> program) {
  return base::attach_filter(fd(), program, "attach netlink filter");
}

base::SystemResult<void> Channel::send(std::span<const std::byte> requests) {
  if (mnl_socket_sendto(socket_.get(), requests.data(), requests.size()) < 0) return failure("send netlink requests");
  return {};
}

Channel::Received Channel::receive(ReceiveBuffer &buffer) {
  sockaddr_nl sender{};
  iovec destination{buffer.data(), buffer.size()};
  msghdr header{};
  header.msg_name = &sender;
  header.msg_namelen = sizeof sender;
  header.msg_iov = &destination;
  header.msg_iovlen = 1;
  const auto size = recvmsg(fd().number(), &header, MSG_TRUNC);
  // The kernel reports an overrun once. A second ENOBUFS in a row means that nothing can be received now.
  const bool overran_before = std::exchange(overran_, size < 0 && errno == ENOBUFS);
  if (size < 0 && (errno == EAGAIN || errno == EINTR)) return {Arrival::nothing, {}, 0};
  if (size < 0) return {overran_ && !overran_before ? Arrival::overrun : Arrival::failed, {}, errno};
  if (header.msg_namelen != sizeof sender || sender.nl_pid != 0) return {Arrival::foreign, {}, 0};
  const auto length = static_cast<std::size_t>(size);
  if (length <= buffer.size()) return {Arrival::datagram, Bytes{buffer}.first(length), 0};
  buffer.resize(length);
  return {Arrival::truncated, {}, 0};
}

std::uint32_t Channel::port() const { return mnl_socket_get_portid(socket_.get()); }

base::Fd Channel::fd() const { return base::Fd{mnl_socket_get_fd(socket_.get())}; }

base::SystemResult<void> request_and_wait(Channel &channel, Batch request,
                                          const std::function<void(const Message &)> &visit, base::Duration timeout) {
  return exchange_with_kernel(channel, std::move(request), visit, timeout, reply_buffer_size);
}

base::SystemResult<void> request_short_reply(Channel &channel, Batch request,
                                             const std::function<void(const Message &)> &visit) {
  return exchange_with_kernel(channel, std::move(request), visit, default_reply_timeout, short_reply_buffer_size);
}

}  // namespace sempervivum::netlink
