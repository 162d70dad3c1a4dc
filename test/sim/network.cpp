#include "sim/network.hpp"

#include <algorithm>
#include <tuple>

namespace sempervivum::sim {
namespace {

bool arrives_later(const Packet &left, const Packet &right) {
  return std::tie(left.arrives, left.sequence) > std::tie(right.arrives, right.sequence);
}

}  // namespace

bool Network::send(const Packet &packet, base::Instant now) {
  if (!connected(packet.from, packet.to) || happens(scenario_->packet_faults.loss)) return false;
  const bool sound = post(packet, now);
  return happens(scenario_->packet_faults.duplicate) ? post(packet, now) || sound : sound;
}

bool Network::post(Packet packet, base::Instant now) {
  packet.arrives = now + random_->between(scenario_->min_delay, scenario_->bounds.delay);
  packet.sequence = sequence_++;
  packet.corrupted = happens(scenario_->packet_faults.corrupt);
  if (packet.corrupted) {
    const auto bit = static_cast<std::size_t>(random_->below(packet.size * 8));
    packet.bytes[bit / 8] ^= std::byte{1} << bit % 8;
  }
  in_flight_.push_back(packet);
  std::ranges::push_heap(in_flight_, arrives_later);
  return !packet.corrupted;
}

base::Instant Network::next_arrival() const {
  return in_flight_.empty() ? base::Instant::max() : in_flight_.front().arrives;
}

Packet Network::take() {
  std::ranges::pop_heap(in_flight_, arrives_later);
  const auto packet = in_flight_.back();
  in_flight_.pop_back();
  return packet;
}

}  // namespace sempervivum::sim
