/// Queues adverts until the end of the event loop's turn, and then sends them with one sendmmsg(2) per socket.
///
/// A caller that cannot wait calls flush(). A full queue is sent first, so nothing is allocated per packet, except for
/// copies. They are sent behind all originals of the turn, because a peer's full buffer drops the end of a burst.
///
/// Thread: the protocol thread only.
#pragma once

#include <array>
#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <cstdint>
#include <list>
#include <span>
#include <vector>

#include "base/system_error.hpp"
#include "event/once_per_turn.hpp"
#include "vrrp/adverts/advert_socket.hpp"
#include "vrrp/adverts/outgoing.hpp"

namespace sempervivum::vrrp {

class Outbox {
 public:
  /// Receives the result of sending each of its adverts.
  class Sender {
   public:
    Sender() = default;
    Sender(const Sender &) = delete;
    Sender &operator=(const Sender &) = delete;
    virtual ~Sender() = default;

    virtual void report(const base::SystemResult<void> &sent) = 0;
  };

  /// A copy repeats an advert in case the original is lost.
  enum class Rank : std::uint8_t { original, copy };

  explicit Outbox(boost::asio::io_context &io);
  Outbox(const Outbox &) = delete;
  Outbox &operator=(const Outbox &) = delete;
  ~Outbox();

  /// Copies `message`. The socket and the sender must outlive the turn, unless forget() is called first. `seal` is null
  /// without AH.
  void add(AdvertSocket &socket, std::span<const std::byte> message, const Arrival &way, AhAuth *seal, Sender &sender,
           Rank rank);
  void flush();
  /// Discards the queued adverts of this sender.
  void forget(const Sender &sender);
  void forget_copies(const Sender &sender);

 private:
  static constexpr std::size_t max_queued = 64;
  static constexpr std::size_t max_queued_bytes = std::size_t{4} * max_advert_size;

  struct Slot {
    AdvertSocket *socket = nullptr;
    Sender *sender = nullptr;
    OutgoingPacket packet;
  };
  struct Copy {
    Slot slot;
    std::vector<std::byte> message;
  };
  static bool is_forgotten(const Slot *slot) { return slot->socket == nullptr; }

  std::span<const std::byte> keep(std::span<const std::byte> message);
  void send_waiting();
  std::size_t collect_headers(std::size_t first);
  std::size_t transmit(std::size_t first, std::size_t count);

  std::vector<Slot> slots_;
  std::array<Slot *, max_queued> waiting_{};
  std::size_t count_ = 0;
  std::vector<std::byte> bytes_;
  std::size_t used_ = 0;
  std::list<Copy> copies_;
  std::array<mmsghdr, max_queued> headers_{};
  event::OncePerTurn flush_later_;
};

}  // namespace sempervivum::vrrp
