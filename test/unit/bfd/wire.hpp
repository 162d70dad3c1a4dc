/// Two sessions and the wire between them, under a virtual clock.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <random>
#include <string>
#include <vector>

#include "bfd/session.hpp"

namespace sempervivum::bfd::test {

using namespace std::chrono_literals;
using base::Instant;

constexpr Instant start_time{std::chrono::hours{1}};

inline Timing fast(std::chrono::microseconds interval = 50ms, std::uint8_t multiplier = 3) {
  return {.min_rx = interval, .min_tx = interval, .idle_tx = 1s, .multiplier = multiplier};
}

/// A short description of the result of an input.
inline std::string text_of(const Effects &effects) {
  std::string words;
  const auto add = [&](std::string_view word) { (words += words.empty() ? "" : "; ") += word; };
  for (const auto &effect : effects) {
    if (const auto *sent = std::get_if<SendPacket>(&effect))
      add(std::string{"send "} + std::string{to_string(sent->packet.state)} + (sent->packet.poll ? " P" : "") +
          (sent->packet.final ? " F" : ""));
    if (const auto *changed = std::get_if<StateChanged>(&effect))
      add(std::string{to_string(changed->from)} + ">" + std::string{to_string(changed->to)});
    if (std::holds_alternative<Expired>(effect)) add("expired");
    if (std::holds_alternative<PollStarted>(effect)) add("poll");
    if (std::holds_alternative<SendDelayed>(effect)) add("overslept");
    if (const auto *time = std::get_if<DetectionTimeChanged>(&effect))
      add("detection " + std::to_string(time->to.count() / 1000));
  }
  return words;
}

/// Packets arrive after half a millisecond, in order.
class Wire {
 public:
  Wire(const Timing &left, const Timing &right, unsigned seed = 1)
      : ends_{Session{left, 11}, Session{right, 22}}, random_{seed} {
    for (std::size_t end = 0; end < ends_.size(); ++end)
      give(end, [&](Effects &effects) { ends_[end].start(now_, effects); });
  }

  Session &end(std::size_t which) { return ends_[which]; }
  Instant now() const { return now_; }
  /// Permille of packets that get lost.
  void lose(unsigned chance) { loss_ = chance; }
  /// One end neither sends nor hears; its packets wait.
  void stop(std::size_t which) { stopped_[which] = true; }
  void resume(std::size_t which) { stopped_[which] = false; }
  void reconfigure(std::size_t which, const Timing &timing) {
    give(which, [&](Effects &effects) { ends_[which].reconfigure(timing, now_, effects); });
  }

  void run(base::Duration length) {
    for (const auto end = now_ + length; step(end);) continue;
  }
  bool both(State state) const {
    return std::ranges::all_of(ends_, [=](const Session &session) { return session.state() == state; });
  }

  /// How often each end has left the state up.
  std::array<int, 2> falls{};
  std::array<int, 2> sent{};

 private:
  struct PacketInFlight {
    Instant at;
    std::size_t to;
    Packet packet;
  };

  template <class Input>
  void give(std::size_t which, Input input) {
    Effects effects;
    input(effects);
    for (const auto &effect : effects) {
      if (const auto *packet = std::get_if<SendPacket>(&effect)) send(which, packet->packet);
      const auto *changed = std::get_if<StateChanged>(&effect);
      if (changed != nullptr && changed->from == State::up) ++falls[which];
    }
  }

  void send(std::size_t from, const Packet &packet) {
    ++sent[from];
    if (std::uniform_int_distribution{0U, 999U}(random_) < loss_) return;
    in_flight_.push_back({now_ + 500us, 1 - from, packet});
  }

  /// Whatever comes first until `end`.
  bool step(Instant end) {
    auto next = end;
    for (const auto &one : in_flight_)
      if (!stopped_[one.to]) next = std::min(next, std::max(one.at, now_));
    for (std::size_t which = 0; which < ends_.size(); ++which)
      if (!stopped_[which]) next = std::min(next, std::max(ends_[which].next(), now_));
    if (next >= end) {
      now_ = end;
      return false;
    }
    now_ = next;
    const auto arrived = std::ranges::find_if(
        in_flight_, [&](const PacketInFlight &one) { return one.at <= now_ && !stopped_[one.to]; });
    if (arrived != in_flight_.end()) {
      const auto [at, to, packet] = *arrived;
      in_flight_.erase(arrived);
      give(to, [&](Effects &effects) { ends_[to].on_packet(packet, now_, effects); });
      return true;
    }
    for (std::size_t which = 0; which < ends_.size(); ++which)
      if (!stopped_[which] && ends_[which].next() <= now_)
        give(which, [&](Effects &effects) { ends_[which].pass(now_, effects); });
    return true;
  }

  Instant now_ = start_time;
  std::array<Session, 2> ends_;
  std::array<bool, 2> stopped_{};
  std::vector<PacketInFlight> in_flight_;
  unsigned loss_ = 0;
  std::minstd_rand random_;
};

}  // namespace sempervivum::bfd::test
