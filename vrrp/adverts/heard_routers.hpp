/// The other routers from which an instance has received adverts, and when. Senders of rejected adverts are included,
/// because they explain a split brain.
///
/// The list is bounded: a new sender replaces the one that has been silent for longest.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/strong.hpp"
#include "vrrp/packet/advert.hpp"

namespace sempervivum::vrrp {

/// A dropped packet with an instance's VRID. Its sender is judged by what it claims, and not by the reason.
struct Rejection {
  enum class Sender : std::uint8_t {
    other,          // it resigns, is this instance, or cannot be told
    master,         // it advertises one of the instance's VIPs
    other_cluster,  // it advertises only other addresses
    carp,
  };

  RejectReason reason = RejectReason::truncated;
  Sender sender = Sender::other;
  /// The longer of its advert interval and ours.
  base::Duration interval{};

  bool is_foreign() const { return sender == Sender::other_cluster || sender == Sender::carp; }
  /// Returns whether the sender is a device that always uses the virtual MAC. keepalived uses it only on request.
  bool implies_virtual_mac() const {
    return sender == Sender::carp || reason == RejectReason::auth_type_unknown || reason == RejectReason::checksum;
  }
  std::string_view text() const { return sender == Sender::carp ? "it is CARP, and not VRRP" : describe(reason).text; }
};

struct HeardRouter {
  /// How long the last advert says what its sender does.
  static constexpr std::chrono::minutes current_for{1};

  base::IpAddress address;
  /// The arrival of the last advert.
  base::Instant at{};
  /// The priority of the last accepted advert, if there was one.
  std::optional<base::Priority> priority{};
  /// Set if the last advert was rejected.
  std::optional<Rejection> rejected{};
  /// The last advert listed other VIPs than ours, and was accepted or was rejected for that reason.
  bool other_vips = false;
  /// The form of the checksum in the last accepted advert, if it had only one and was no resignation.
  std::optional<ChecksumScope> checksum{};
};

class HeardRouters {
 public:
  static constexpr std::size_t max_routers = 8;

  void record(const base::IpAddress &sender, base::Priority priority, base::Instant at, bool other_vips = false,
              std::optional<ChecksumScope> checksum = {});
  /// Returns whether the sender keeps advertising one of our VIPs. A single packet may have crossed our first advert.
  /// A copy of an advert that was just accepted is not recorded.
  bool record_rejected(const base::IpAddress &sender, const Rejection &rejection, base::Instant at);
  std::span<const HeardRouter> all() const { return heard_; }

 private:
  HeardRouter &find_or_add(const base::IpAddress &sender, base::Instant at);

  std::vector<HeardRouter> heard_;
};

/// Detects the start of a split brain: while we are master, another router advertises too.
///
/// Adverts from any sender belong to one incident until there is a pause of a master down interval. The warning is
/// logged once per incident and not for each advert.
class SecondMaster {
 public:
  /// The time that a preempted master may take to receive our first advert.
  static constexpr std::chrono::seconds time_to_yield{1};

  /// `master` is empty if its address is unknown.
  void on_preempted(const std::optional<base::IpAddress> &master, base::Instant now) {
    preempted_ = master;
    yields_by_ = now + time_to_yield;
  }
  /// Returns whether an advert of the master just preempted has crossed ours, which is not a split brain.
  bool has_crossed(const base::IpAddress &sender, base::Instant now) const {
    return sender == preempted_.value_or(sender) && now < yields_by_;
  }
  /// Records an advert of another master, and returns whether it starts an incident. `pause` is the master down
  /// interval.
  bool appears(base::Instant now, base::Duration pause) {
    const auto before = std::exchange(last_heard_, now);
    return !before || now - *before >= pause;
  }
  std::optional<base::Instant> last_heard() const { return last_heard_; }

 private:
  std::optional<base::Instant> last_heard_;
  std::optional<base::IpAddress> preempted_;
  base::Instant yields_by_{};
};

}  // namespace sempervivum::vrrp
