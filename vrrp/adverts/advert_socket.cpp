#include "vrrp/adverts/advert_socket.hpp"

#include <sys/socket.h>

#include <cerrno>
#include <utility>

#include "base/descriptor.hpp"
#include "base/retry.hpp"
#include "base/shortage.hpp"
#include "vrrp/adverts/incoming.hpp"
#include "vrrp/adverts/outgoing.hpp"

namespace sempervivum::vrrp {
namespace {

using base::Family;
using base::SystemError;
using base::SystemResult;

constexpr std::size_t packets_at_once = 8;
/// The number of batches that are read before other work runs.
constexpr int rounds_per_turn = 4;
/// Enough rounds to empty a full receive buffer. The limit keeps a flood from holding up the loop.
constexpr int backlog_rounds = 512;
/// Packets that arrive closer together than this belong to a burst.
constexpr std::chrono::microseconds burst_gap{200};
/// The longest IPv4 header, the longest advert, and a margin for the authentication header (24) and the trailer (28).
constexpr std::size_t packet_size = 60 + max_advert_size + 64;
using Batch = IncomingBatch<packets_at_once, packet_size>;

}  // namespace

class AdvertSocket::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(boost::asio::io_context &loop, base::UniqueFd fd, const Config &its_config, Receiver receiver)
      : config{its_config},
        fd_{std::move(fd)},
        waiter_{loop, fd_.borrow()},
        receiver_{std::move(receiver)},
        retry_{loop, [this] { wait(); }, base::Retry::first_delay} {}
  Impl(const Impl &) = delete;
  Impl &operator=(const Impl &) = delete;

  SystemResult<void> make(OutgoingPacket &packet, std::span<const std::byte> message, const Arrival &way, AhAuth *seal);
  void wait();
  void receive_backlog(base::Instant now);
  base::Fd fd() const { return fd_.borrow(); }

  const Config config;

 private:
  /// Keeps the object alive during a call, because the receiver may destroy the socket.
  using KeepAlive = std::shared_ptr<Impl>;
  static bool is_still_open(const KeepAlive &self) { return self.use_count() > 1; }
  static void on_readable(const KeepAlive &self);
  static bool deliver_some(const KeepAlive &self, Batch &batch);
  void deliver(Batch &batch, std::size_t index, const ArrivalClock &clock);

  struct ReadResult {
    std::size_t count;
    bool may_be_more;
    ArrivalClock clock;
  };
  ReadResult take(Batch &batch);

  base::UniqueFd fd_;
  base::Descriptor waiter_;
  Receiver receiver_;
  /// After a failed receive the packet stays queued, so waiting for it would be a busy loop.
  base::Retry retry_;
  std::uint16_t identification_ = 0;
  /// The number of packets that the next read asks for.
  std::size_t read_count_ = packets_at_once;
  base::Instant last_read_{};
  base::Instant backlog_read_{};
};

SystemResult<void> AdvertSocket::Impl::make(OutgoingPacket &packet, std::span<const std::byte> message,
                                            const Arrival &way, AhAuth *seal) {
  if (way.source.family() != config.family || way.destination.family() != config.family)
    return std::unexpected(SystemError{EAFNOSUPPORT, "send advert"});
  if (config.family == Family::ipv6) {
    packet.make_ipv6(message, way, config.link);
    return {};
  }
  // The kernel would replace an identification of 0 with its own.
  if (++identification_ == 0) ++identification_;
  packet.make_ipv4(message, way, identification_, seal);
  return {};
}

void AdvertSocket::Impl::wait() {
  waiter_.when_readable([this] { on_readable(shared_from_this()); });
}

void AdvertSocket::Impl::on_readable(const KeepAlive &self) {
  Batch batch;
  for (int round = 0; round < rounds_per_turn && deliver_some(self, batch); ++round) continue;
  if (is_still_open(self) && !self->retry_.is_pending()) self->wait();
}

// All timers of one wake-up get the same `now`, so the queue is read once for all of them.
void AdvertSocket::Impl::receive_backlog(base::Instant now) {
  if (std::exchange(backlog_read_, now) == now) return;
  const auto self = shared_from_this();
  Batch batch;
  read_count_ = packets_at_once;
  for (int round = 0; round < backlog_rounds && deliver_some(self, batch); ++round) continue;
}

/// Returns whether more packets may be queued.
bool AdvertSocket::Impl::deliver_some(const KeepAlive &self, Batch &batch) {
  const auto found = self->take(batch);
  for (std::size_t i = 0; i < found.count && is_still_open(self); ++i) self->deliver(batch, i, found.clock);
  return found.may_be_more && is_still_open(self);
}

// Outside bursts one packet is read at a time, because recvmmsg would look for a second in vain.
// If there is a second one, the next wait ends at once.
AdvertSocket::Impl::ReadResult AdvertSocket::Impl::take(Batch &batch) {
  const auto wanted = read_count_;
  const auto count = batch.take(fd_.borrow(), wanted);
  if (count == 0 && errno != EAGAIN && base::is_shortage(errno)) retry_.schedule();
  const auto clock = ArrivalClock::read();
  const bool at_once = clock.present - std::exchange(last_read_, clock.present) < burst_gap;
  read_count_ = count > 1 || at_once ? packets_at_once : 1;
  return {count, count == wanted && wanted > 1, clock};
}

void AdvertSocket::Impl::deliver(Batch &batch, std::size_t index, const ArrivalClock &clock) {
  auto delivery = batch.read(index, config);
  if (!delivery || !is_for(config, delivery->arrival.destination)) return;
  clock.date(delivery->arrival, batch.header(index));
  receiver_(delivery->message, delivery->arrival);
}

AdvertSocket::AdvertSocket(std::shared_ptr<Impl> impl) : impl_{std::move(impl)} {}
AdvertSocket::AdvertSocket(AdvertSocket &&) noexcept = default;
AdvertSocket &AdvertSocket::operator=(AdvertSocket &&) noexcept = default;
AdvertSocket::~AdvertSocket() = default;

SystemResult<AdvertSocket> AdvertSocket::open(boost::asio::io_context &loop, const Config &config, Receiver receiver) {
  auto fd = open_raw_socket(config);
  if (!fd) return std::unexpected(std::move(fd.error()));
  auto impl = std::make_shared<Impl>(loop, std::move(*fd), config, std::move(receiver));
  impl->wait();
  return AdvertSocket{std::move(impl)};
}

SystemResult<void> AdvertSocket::make(OutgoingPacket &packet, std::span<const std::byte> message, const Arrival &way,
                                      AhAuth *seal) {
  return impl_->make(packet, message, way, seal);
}

void AdvertSocket::receive_backlog(base::Instant now) { impl_->receive_backlog(now); }

base::Fd AdvertSocket::fd() const { return impl_->fd(); }

const AdvertSocket::Config &AdvertSocket::config() const { return impl_->config; }

}  // namespace sempervivum::vrrp
