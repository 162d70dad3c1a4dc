/// Finds the listening ports that have closed and stay closed (--fast-failover).
///
/// A port is an address and a number, whichever sockets have it, so a reload that passes the socket on closes nothing.
/// A port counts once it has been open for five seconds, or from count_all() on. It is reported once, when it has been
/// closed for the grace time, and is then forgotten.
///
/// Pure: the caller lists the open ports and supplies the time.
#pragma once

#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"

namespace sempervivum::vrrp {

struct ListeningPort {
  std::uint16_t number = 0;
  base::IpAddress address{};

  auto operator<=>(const ListeningPort &) const = default;
};

class PortWatch {
 public:
  static constexpr std::chrono::seconds time_to_count{5};
  /// For this long a port that has closed may belong to a service that is being restarted.
  static constexpr std::chrono::seconds restart_time{2};
  /// A backup only has to know which ports count.
  static constexpr std::chrono::seconds backup_poll_interval{1};
  /// The cost of listing the sockets grows with their number, so more than this many are listed less often.
  static constexpr std::size_t many_listeners = 4096;

  /// Returns the time between two lists of that many sockets.
  static constexpr std::chrono::milliseconds poll_interval(std::size_t listeners) {
    return std::chrono::milliseconds{listeners > many_listeners ? 250 : 25};
  }

  explicit PortWatch(base::Duration grace) : grace_{grace} {}

  /// Takes the ports that are open now, in any order and with repetitions. Returns those to report, in order.
  std::vector<ListeningPort> update(std::vector<ListeningPort> open, base::Instant now);
  /// Makes every open port count.
  void count_all();
  bool is_open(const ListeningPort &port) const;
  /// Returns when the last port that counts and is closed will have been closed for `restart_time`. Returns nothing if
  /// that is not after `now`.
  std::optional<base::Instant> restart_end(base::Instant now) const;
  /// Returns when the grace time of a closed port ends.
  std::optional<base::Instant> deadline() const;

 private:
  void record_changes(const std::vector<ListeningPort> &open, base::Instant now);

  base::Duration grace_;
  /// Sorted.
  std::vector<ListeningPort> open_;
  /// The open ports that may not count yet, each with the time from which it does.
  std::map<ListeningPort, base::Instant> young_;
  /// The closed ports that count, each with the end of its grace time.
  std::map<ListeningPort, base::Instant> closed_;
  /// The same ports, each with the end of its `restart_time`.
  std::map<ListeningPort, base::Instant> restarting_;
};

}  // namespace sempervivum::vrrp
