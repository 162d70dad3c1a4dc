/// Which other routers an instance has heard, and when last: also those whose adverts it
/// does not use, for that is what one looks for when both are master.
///
/// A few are remembered; who was silent for longest makes room.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/strong.hpp"
#include "vrrp/protocol/advert.hpp"

namespace sempervivum::vrrp {

struct HeardRouter {
  base::IpAddress address;
  /// Since 1970, by the kernel's stamp.
  std::chrono::nanoseconds at{0};
  /// Of its last advert that was used; nothing: none was.
  std::optional<base::Priority> priority{};
  /// Why its last advert was not used.
  std::optional<RejectReason> rejected{};
};

class HeardRouters {
 public:
  static constexpr std::size_t most = 8;

  /// They may be told of in any order: what is older than the last one changes nothing.
  void note(const base::IpAddress &sender, base::Priority priority, std::chrono::nanoseconds at);
  void note_rejected(const base::IpAddress &sender, RejectReason reason, std::chrono::nanoseconds at);
  std::span<const HeardRouter> all() const { return heard_; }

 private:
  HeardRouter *meet(const base::IpAddress &sender, std::chrono::nanoseconds at);

  std::vector<HeardRouter> heard_;
};

/// Whether a second master has just appeared: while we are master, some advert says
/// that another router is, too.
///
/// All that is heard without a pause of a master down interval is one appearance,
/// whoever sends it: it is to be said once, aloud, and not once for each advert.
class SecondMaster {
 public:
  /// How long a preempted master may take to hear our first advert.
  static constexpr std::chrono::seconds time_to_yield{1};

  void note_preempted(const base::IpAddress &master, base::Instant now) {
    preempted_ = master;
    yields_by_ = now + time_to_yield;
  }
  /// Whether an advert is one of the master just preempted that has crossed ours. It is no split brain.
  bool has_crossed(const base::IpAddress &sender, base::Instant now) const {
    return sender == preempted_ && now < yields_by_;
  }
  /// Such an advert has come; returns whether it begins an appearance. `pause` is the
  /// master down interval.
  bool appears(base::Instant now, base::Duration pause) {
    const auto before = std::exchange(last_heard_, now);
    return !before || now - *before >= pause;
  }
  std::optional<base::Instant> last_heard() const { return last_heard_; }

 private:
  std::optional<base::Instant> last_heard_;
  base::IpAddress preempted_;
  base::Instant yields_by_{};
};

}  // namespace sempervivum::vrrp
