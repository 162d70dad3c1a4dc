/// auth_hmac: an HMAC-SHA256 trailer behind the advert, as keepalived 2.4.3 makes
/// it (draft-cassen-vrrp-auth-hmac).
///
/// The trailer, 28 bytes, network order:
///     extension type 8 (1) | key id 8 | reserved 16 (0)
///     sequence 64: UTC seconds 32 | binary fraction 16 | counter 16
///     first half of the HMAC, 16 bytes
/// The IPv4 checksum excludes it and the IPv6 checksum includes it. The HMAC is over
///     family 8 (4 or 6) | VRRP version 8 | virtual router id 8 | 0 | source, 16 bytes
///     the message with its checksum taken as 0
///     the trailer with its HMAC taken as 0
/// where an IPv4 source fills the first four bytes. As the checksum does not
/// count, every unicast peer gets the same trailer.
///
/// Sequences are compared as serial numbers (RFC 1982). Time comes in as an
/// argument; it is the wall clock, which both ends must share.
///
/// Thread: one at a time.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "base/address.hpp"
#include "vrrp/auth/keyed_digest.hpp"
#include "vrrp/packet/advert.hpp"

namespace sempervivum::vrrp {

using WallTime = std::chrono::time_point<std::chrono::system_clock, std::chrono::nanoseconds>;

struct HmacKey {
  /// 1..255
  std::uint8_t id = 0;
  /// 32 to 64 bytes.
  std::vector<std::byte> secret;

  bool operator==(const HmacKey &) const = default;
};

/// enforce sends trailers and drops adverts without one. permissive sends trailers and accepts adverts without one.
/// receive_only sends none and accepts adverts without one. A trailer that is present must be valid in every mode.
enum class HmacMode : std::uint8_t { enforce, permissive, receive_only };

/// Selects the replay protection. Both modes reject an advert that is not newer than the sender's last; `time` also
/// rejects one whose timestamp differs from our clock by more than the window.
enum class AntiReplay : std::uint8_t { time, monotonic };

struct HmacConfig {
  /// The ids are unique.
  std::vector<HmacKey> keys;
  /// The id of the key that is used for sending.
  std::uint8_t active_key = 0;
  HmacMode mode = HmacMode::enforce;
  AntiReplay anti_replay = AntiReplay::time;
  /// 1..300 s
  std::chrono::seconds time_window{5};

  bool operator==(const HmacConfig &) const = default;
};

/// The sequence number of an advert.
using HmacSequence = std::uint64_t;
/// Returns the sequence number that has this time, and the counter 0.
HmacSequence sequence_at(WallTime now);

using HmacTrailer = std::array<std::byte, hmac_trailer_size>;

/// Generates the sequence numbers of one sender: the current time, or the last number plus one if the time is not
/// later.
class HmacSequenceSource {
 public:
  explicit HmacSequenceSource(const HmacConfig &config);

  /// Returns a number greater than all before. The exception is time mode after the clock was set back by more than the
  /// window: the number then follows the clock, because receivers would reject any other as stale.
  HmacSequence next(WallTime now);

 private:
  AntiReplay anti_replay_;
  HmacSequence window_;
  std::optional<HmacSequence> last_;
};

/// Stores the newest sequence number of each sender. There is one slot per unicast peer, or `multicast_replay_slots`; a
/// new sender gets the least recently used one.
class ReplayGuard {
 public:
  /// `slots` is at least 1.
  ReplayGuard(const HmacConfig &config, std::size_t slots);

  /// Returns whether `sequence` is newer than the sender's last, and if so stores it. In time mode a stored number that
  /// is more than the window ahead of the clock is ignored, because the sender's clock has been set back.
  bool admit(const base::IpAddress &sender, HmacSequence sequence, WallTime now);

 private:
  struct Slot {
    std::optional<base::IpAddress> sender;
    HmacSequence newest = 0;
    std::uint64_t used = 0;
  };
  Slot &slot_of(const base::IpAddress &sender);
  bool is_newer(const Slot &slot, HmacSequence sequence, WallTime now) const;

  AntiReplay anti_replay_;
  HmacSequence window_;
  std::vector<Slot> slots_;
  std::uint64_t uses_ = 0;
};

inline constexpr std::size_t multicast_replay_slots = 4;

/// Signs and verifies the adverts of one instance. Its state (sequence numbers sent and received) survives a reload
/// that does not change the configuration.
class HmacAuth {
 public:
  /// `senders` is the number of unicast peers, 0 for multicast. Throws what KeyedDigest throws, and
  /// std::invalid_argument if active_key names no key.
  HmacAuth(const HmacConfig &config, std::size_t senders);

  /// Whether trailers are sent at all.
  bool seals() const { return config_.mode != HmacMode::receive_only; }
  /// Returns the trailer of one advert for encode(), and uses up a sequence number.
  HmacTrailer seal(std::span<const std::byte> message, const base::IpAddress &source, WallTime now);

  /// Returns the auth_ext reason for rejecting an advert, if any. `trailer` is empty if the advert has none. A stale
  /// timestamp is detected before the digest is computed, a replay after.
  std::optional<RejectReason> verify(std::span<const std::byte> message, std::span<const std::byte> trailer,
                                     const base::IpAddress &source, WallTime now);

  const HmacConfig &config() const { return config_; }

 private:
  struct Key {
    std::uint8_t id;
    KeyedDigest digest;
  };
  Key *find(std::uint8_t id);
  bool is_stale(HmacSequence sequence, WallTime now) const;

  HmacConfig config_;
  std::vector<Key> keys_;
  HmacSequenceSource sequence_;
  ReplayGuard replays_;
};

}  // namespace sempervivum::vrrp
