/// The counters of an instance, and the rate limit for logging rejected packets.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/clock.hpp"
#include "base/line_limit.hpp"
#include "base/rare.hpp"
#include "vrrp/packet/advert.hpp"

namespace sempervivum::vrrp {

/// The counters run from the start, and a reload keeps them.
struct Counters {
  std::uint64_t adverts_sent = 0;
  std::uint64_t adverts_received = 0;
  std::uint64_t became_master = 0;
  std::uint64_t released_master = 0;
  std::uint64_t zero_priority_sent = 0;
  std::uint64_t zero_priority_received = 0;
  std::uint64_t send_errors = 0;
  /// State changes, including those from and to init.
  std::uint64_t transitions = 0;
  /// The times that a backup was one missed advert away from a takeover.
  std::uint64_t near_failovers = 0;
  /// Adverts received from other masters while master, including rejected ones.
  std::uint64_t second_master_adverts = 0;
  /// The times that a second master appeared.
  std::uint64_t second_masters = 0;
  /// The TCP connections that were reset after the VIPs had moved.
  std::uint64_t connections_reset = 0;
  /// The longest delay with which a timer of the instance has fired.
  base::Duration worst_lag{0};
  /// Rejected packets by reason; allocated at the first rejection.
  using Rejected = std::array<std::uint64_t, reject_reason_count>;
  base::Rare<Rejected> rejected{};
  /// The reason of the last rejection.
  std::optional<RejectReason> last_rejected{};

  std::uint64_t of(RejectReason reason) const { return rejected ? (*rejected)[std::to_underlying(reason)] : 0; }
  void count(RejectReason reason) {
    if (!rejected) rejected.emplace();
    ++(*rejected)[std::to_underlying(reason)];
  }
};

using base::LineLimit;

/// Allows one log line a minute for each reason, so that bad packets cannot flood the log.
class RejectLog {
 public:
  std::optional<std::uint64_t> admit(RejectReason reason, base::Instant now) {
    return limits_[std::to_underlying(reason)].admit(now);
  }

 private:
  std::array<LineLimit, reject_reason_count> limits_;
};

}  // namespace sempervivum::vrrp
