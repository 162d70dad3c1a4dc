/// A BFD session (RFC 5880 section 6.8): one neighbour that is to be reachable. Pure:
/// time and packets come in as arguments, what follows goes out as values.
///
/// Until a session is up, both ends send about once a second; then each sends as often
/// as it wants to and the other one can bear, less 10 to 25 % by chance. Nothing heard for
/// the neighbour's multiplier times the slower of its interval and ours means that it is gone.
///
/// New intervals are agreed on by a poll: packets carry P until one with F has come. Who
/// becomes slower does so only then; a faster neighbour is expected to be so from the first
/// packet with P or F on (section 6.8.4). It may not know yet that we have heard it, and be
/// slow still: until it is heard again by itself all our packets carry P, which it has to answer.
///
/// A process that was not scheduled is no failure of the neighbour: who looks at the clock
/// too late, by half the detection time, listens for that time once more.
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
  /// While the session is not up; at least a second.
  std::chrono::microseconds idle_tx{1'000'000};
  std::uint8_t multiplier = 5;
  /// Says nothing before the neighbour does.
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
/// Nothing came for so long; it was noticed so much after the detection time.
struct Expired {
  base::Duration silence;
  base::Duration overdue;
};
struct DetectionTimeChanged {
  std::chrono::microseconds from;
  std::chrono::microseconds to;
};
struct PollBegun {};
/// We were silent for so long that the neighbour may think us gone.
struct Overslept {};

using Effect = std::variant<SendPacket, StateChanged, Expired, DetectionTimeChanged, PollBegun, Overslept>;
using Effects = std::vector<Effect>;

class Session {
 public:
  /// `discriminator` is not 0, and no other session's of ours.
  Session(const Timing &timing, std::uint32_t discriminator);

  void start(base::Instant now, Effects &effects);
  /// Replaces start() in a process whose predecessor died while the session was up. A Down packet would end the
  /// session at the neighbour, so the session first listens, for less than the neighbour's detection time. If the
  /// neighbour is still up, the session continues with the discriminator that the neighbour knows.
  void resume(base::Instant now);
  bool resumes() const { return resumes_; }
  /// A packet that decode() took for this session.
  void hear(const Packet &packet, base::Instant now, Effects &effects);
  /// Does what is due; packets that wait must have been heard before.
  void pass(base::Instant now, Effects &effects);
  /// When pass() is to be called next; never for one that neither sends nor expects anything.
  base::Instant next() const { return std::min(send_at_, expires_at_); }
  bool expires_by(base::Instant now) const { return expires_at_ <= now; }
  /// Ends the session on purpose and tells the neighbour so (AdminDown, section 6.8.16).
  void shut_down(Effects &effects);
  /// A reload: the session stays as it is, and both ends agree on the new times.
  void reconfigure(const Timing &timing, base::Instant now, Effects &effects);

  State state() const { return state_; }
  const Timing &timing() const { return timing_; }
  std::uint32_t discriminator() const { return discriminator_; }
  Diagnostic diagnostic() const { return diagnostic_; }
  bool polls() const { return polling_; }
  /// As the neighbour's last packet had it; after its detection time as if there had been none.
  const Packet &neighbor() const { return neighbor_; }
  bool hears_neighbor() const { return neighbor_.my_discriminator != 0; }
  std::optional<base::Instant> last_heard() const { return last_heard_; }
  /// For how long the neighbour may be silent; 0 before it has said anything.
  std::chrono::microseconds detection_time() const;
  /// Between two packets of ours, before chance shortens it.
  std::chrono::microseconds interval() const;
  /// What we say we want.
  std::chrono::microseconds desired_min_tx() const;

 private:
  static constexpr auto never = base::Instant::max();
  static constexpr Packet nobody{.multiplier = 0};

  void learn(const Packet &packet);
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
  Packet neighbor_ = nobody;
  /// What the neighbour's packets are expected at, and what we bear; until a poll has ended the former one.
  std::chrono::microseconds neighbor_tx_{};
  std::chrono::microseconds own_rx_;
  /// What we send at when up; until a poll has ended the former one.
  std::chrono::microseconds own_tx_;
  bool resumes_ = false;
  bool polling_ = false;
  bool listened_again_ = false;
  /// The neighbour has announced shorter intervals, and nothing but answers has come since.
  bool hurries_ = false;
  std::optional<base::Instant> last_heard_;
  base::Instant send_at_ = never;
  base::Instant expires_at_ = never;
  std::minstd_rand chance_;
};

}  // namespace sempervivum::bfd
