/// The state machine of a BFD session with one neighbour (RFC 5880 section 6.8). It does no I/O: time and packets are
/// arguments, and effects are returned as values.
///
/// Until a session is up, both ends send about once a second. Then each end uses the longer of its own transmit
/// interval and the other's receive interval, less 10 to 25 % of jitter. The session expires after the detection time:
/// the neighbour's multiplier times the longer of its transmit interval and our receive interval.
///
/// A poll sequence confirms new intervals: packets carry P until one with F arrives. An end slows down only after that.
/// A neighbour that speeds up is expected at the new rate from its first packet with P or F (section 6.8.4). It may not
/// know yet that we received that packet, and still send slowly. Until its next periodic packet all our packets
/// therefore carry P, which it must answer.
///
/// A scheduling delay of this process is not a failure of the neighbour. If the timer fires more than half a detection
/// time late, the session waits for one more detection time.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <random>
#include <variant>
#include <vector>

#include "base/clock.hpp"
#include "bfd/packet.hpp"

namespace sempervivum::bfd {

struct Timing {
  std::chrono::microseconds min_rx{10'000};
  std::chrono::microseconds min_tx{10'000};
  /// The transmit interval while the session is not up; at least a second.
  std::chrono::microseconds idle_tx{1'000'000};
  std::uint8_t multiplier = 5;
  /// A passive session sends nothing until it receives a packet.
  bool passive = false;

  bool operator==(const Timing &) const = default;
};

struct SendPacket {
  Packet packet;
};
struct StateChanged {
  State from;
  State to;
};
/// `silence` is the time since the last packet, and `overdue` the time since the detection time expired.
struct Expired {
  base::Duration silence;
  base::Duration overdue;
};
struct DetectionTimeChanged {
  std::chrono::microseconds from;
  std::chrono::microseconds to;
};
struct PollStarted {};
/// We sent nothing for so long that the session may have expired at the neighbour.
struct SendDelayed {};

using Effect = std::variant<SendPacket, StateChanged, Expired, DetectionTimeChanged, PollStarted, SendDelayed>;
using Effects = std::vector<Effect>;

class Session {
 public:
  /// `discriminator` must be non-zero and unique among the local sessions.
  Session(const Timing &timing, std::uint32_t discriminator);

  void start(base::Instant now, Effects &effects);
  /// Replaces start() in a process whose predecessor died while the session was up. A Down packet would end the
  /// session at the neighbour, so the session first listens, for less than the neighbour's detection time. If the
  /// neighbour is still up, the session continues with the discriminator that the neighbour knows.
  void resume(base::Instant now);
  bool resumes() const { return resumes_; }
  /// Handles a valid packet for this session.
  void on_packet(const Packet &packet, base::Instant now, Effects &effects);
  /// Handles the timers that are due. Pending packets must be passed to on_packet() first.
  void pass(base::Instant now, Effects &effects);
  /// Returns when to call pass() next, or Instant::max() if the session neither sends nor expects packets.
  base::Instant next() const { return std::min(send_at_, expires_at_); }
  bool expires_by(base::Instant now) const { return expires_at_ <= now; }
  /// Keeps the present state although no more packets will be passed to on_packet().
  void cancel_expiry() { expires_at_ = never; }
  /// Ends the session and sends AdminDown to the neighbour (section 6.8.16).
  void shut_down(Effects &effects);
  /// Applies new intervals after a reload. The session keeps its state, and a poll sequence confirms them.
  void reconfigure(const Timing &timing, base::Instant now, Effects &effects);

  State state() const { return state_; }
  const Timing &timing() const { return timing_; }
  std::uint32_t discriminator() const { return discriminator_; }
  Diagnostic diagnostic() const { return diagnostic_; }
  bool polls() const { return polling_; }
  /// Returns the neighbour's last packet. It is reset when the detection time expires.
  const Packet &neighbor() const { return neighbor_; }
  bool has_neighbor() const { return neighbor_.my_discriminator != 0; }
  std::optional<base::Instant> last_heard() const { return last_heard_; }
  /// Returns how long the neighbour may be silent, or 0 before its first packet.
  std::chrono::microseconds detection_time() const;
  /// Returns the transmit interval before jitter.
  std::chrono::microseconds interval() const;
  /// Returns the Desired Min TX Interval that our packets carry.
  std::chrono::microseconds desired_min_tx() const;

 private:
  static constexpr auto never = base::Instant::max();
  static constexpr Packet no_packet{.multiplier = 0};

  void update_neighbor(const Packet &packet);
  void move_to(State state, Diagnostic why, base::Instant now, Effects &effects);
  void begin_poll(Effects &effects);
  void end_poll();
  bool sends() const;
  void send(base::Instant now, Effects &effects);
  void answer_poll(Effects &effects);
  void schedule(base::Instant now);
  void expire(base::Instant now, Effects &effects);
  Packet packet() const;

  Timing timing_;
  std::uint32_t discriminator_;
  State state_ = State::down;
  Diagnostic diagnostic_ = Diagnostic::none;
  Packet neighbor_ = no_packet;
  /// The neighbour's transmit interval and our receive interval. They keep their old values during a poll sequence.
  std::chrono::microseconds neighbor_tx_{};
  std::chrono::microseconds own_rx_;
  /// The transmit interval while the session is up. It keeps its old value during a poll sequence.
  std::chrono::microseconds own_tx_;
  bool resumes_ = false;
  bool polling_ = false;
  bool expiry_deferred_ = false;
  /// The neighbour has announced shorter intervals and has sent only poll replies since.
  bool awaits_faster_rate_ = false;
  std::optional<base::Instant> last_heard_;
  base::Instant send_at_ = never;
  base::Instant expires_at_ = never;
  std::minstd_rand random_;
};

}  // namespace sempervivum::bfd
