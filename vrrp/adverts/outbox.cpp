#include "vrrp/adverts/outbox.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

namespace sempervivum::vrrp {

Outbox::Outbox(boost::asio::io_context &io)
    : slots_(max_queued), bytes_(max_queued_bytes), flush_later_{io, [this] { flush(); }} {}

Outbox::~Outbox() = default;

void Outbox::add(AdvertSocket &socket, std::span<const std::byte> message, const Arrival &way, AhAuth *seal,
                 Sender &sender, Rank rank) {
  if (count_ == max_queued || used_ + message.size() > bytes_.size()) send_waiting();
  auto *copy = rank == Rank::copy ? &copies_.emplace_back() : nullptr;
  if (copy != nullptr) copy->message.assign(message.begin(), message.end());
  auto &slot = copy != nullptr ? copy->slot : slots_[count_];
  slot.sender = &sender;
  const auto made = socket.make(slot.packet, copy != nullptr ? copy->message : keep(message), way, seal);
  slot.socket = made ? &socket : nullptr;
  if (!made) sender.report(made);
  if (copy == nullptr) waiting_[count_++] = &slot;
  flush_later_.ask();
}

std::span<const std::byte> Outbox::keep(std::span<const std::byte> message) {
  const auto copy = std::span{bytes_}.subspan(used_, message.size());
  std::ranges::copy(message, copy.begin());
  used_ += message.size();
  return copy;
}

void Outbox::flush() {
  send_waiting();
  for (auto &copy : copies_) {
    waiting_[count_++] = &copy.slot;
    if (count_ == max_queued) send_waiting();
  }
  send_waiting();
  copies_.clear();
}

// The adverts are grouped by socket. Within a socket the originals keep their order, which is that of their slots.
void Outbox::send_waiting() {
  count_ = static_cast<std::size_t>(std::remove_if(waiting_.begin(), waiting_.begin() + count_, is_forgotten) -
                                    waiting_.begin());
  std::sort(waiting_.begin(), waiting_.begin() + count_, [](const Slot *left, const Slot *right) {
    return std::pair{left->socket, left} < std::pair{right->socket, right};
  });
  for (std::size_t first = 0; first < count_;) first += transmit(first, collect_headers(first));
  count_ = 0;
  used_ = 0;
}

/// Fills headers_ with the adverts from `first` on that use the same socket, and returns their number.
std::size_t Outbox::collect_headers(std::size_t first) {
  std::size_t count = 0;
  for (auto at = first; at < count_ && waiting_[at]->socket == waiting_[first]->socket; ++at)
    headers_[count++].msg_hdr = waiting_[at]->packet.header();
  return count;
}

/// Returns how many adverts are finished: the number sent, or 1 if the first one failed.
std::size_t Outbox::transmit(std::size_t first, std::size_t count) {
  auto &socket = *waiting_[first]->socket;
  const auto sent = sendmmsg(socket.fd().number(), headers_.data(), static_cast<unsigned>(count), MSG_DONTWAIT);
  base::SystemResult<void> result;
  if (sent <= 0) result = std::unexpected(base::SystemError{errno, "send advert"});
  const auto done = static_cast<std::size_t>(std::max(sent, 1));
  for (auto at = first; at < first + done; ++at) waiting_[at]->sender->report(result);
  return done;
}

void Outbox::forget(const Sender &sender) {
  for (auto *slot : std::span{waiting_}.first(count_))
    if (slot->sender == &sender) slot->socket = nullptr;
  forget_copies(sender);
}

void Outbox::forget_copies(const Sender &sender) {
  copies_.remove_if([&sender](const Copy &copy) { return copy.slot.sender == &sender; });
}

}  // namespace sempervivum::vrrp
