/// The scenario that a seed generates: a cluster, the behaviour of its network, and the injected events.
///
/// A scenario consists of rounds of storm and calm. In a storm, packets are lost, duplicated, reordered and corrupted.
/// Nodes crash, restart, stop (also gracefully), reload, step down, fail over manually, enter maintenance, stall or are
/// partitioned; they lose their link, own address, socket or script; and BFD reports their master gone, rightly or not.
/// In a calm the network is whole and undisturbed for long enough to settle. Instead of a storm there may be a period
/// in which one node is alone and stalls, or in which all nodes stall together.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::sim {

enum class Action : std::uint8_t {
  crash,
  restart,
  stop,
  stop_gracefully,
  script_fails,
  script_recovers,
  link_down,
  link_up,
  source_lost,
  source_back,
  socket_lost,
  socket_back,
  reload,
  yield,
  lose_master,
  begin_switchover,
  forced_switchover,
  fail_back,
  maintain,
  end_maintenance,
  stall,
  partition,
  heal,
  storm,
  calm,
};
std::string_view to_string(Action action);

struct Disturbance {
  base::Instant at;
  Action action;
  std::size_t node = 0;
  /// partition: a bit per node that is cut off from the others.
  std::uint64_t detail = 0;
  /// reload: the new configuration.
  vrrp::RouterConfig config;
  /// stall: for how long the process is not scheduled.
  base::Duration length{};
  /// stall: whether it then handles its timers before its sockets.
  bool timers_first = false;
};

/// What the network does to packets during a storm; probabilities in permille.
struct PacketFaults {
  unsigned loss = 0;
  unsigned duplicate = 0;
  unsigned corrupt = 0;
};

/// How long the protocol may take, worked out from the configurations alone.
struct Bounds {
  /// The longest advert interval of any node at any time.
  base::Duration interval{};
  /// The longest network delay.
  base::Duration delay{};
  /// The longest master down interval.
  base::Duration down{};
  /// The longest preempt_delay.
  base::Duration preempt_delay{};

  /// Two masters that hear each other: until the better one's next advert arrives.
  base::Duration overlap(base::Duration winners_interval) const { return winners_interval + delay; }
  /// The time from receiving the master's resignation to becoming master.
  base::Duration take_over(base::Priority priority, vrrp::Version version, bool held) const {
    const auto unit = version == vrrp::Version::v2 ? base::Duration{std::chrono::seconds{1}} : interval;
    const auto skew = unit * (256 - priority.value()) / 256;
    return held ? unit + skew / 32 : skew;
  }
  /// No master: until a backup's timer, last restarted by an advert on its way, expires.
  base::Duration vacancy() const { return down + delay; }
  /// After the last disturbance: a node takes over (down), a better one receives its advert (interval + delay), waits
  /// (preempt_delay) and takes over (down), and the first one receives that advert (interval + delay).
  base::Duration settled() const { return 2 * (down + interval + delay) + preempt_delay; }
};

struct Scenario {
  /// Each with one instance, and perhaps a script that it tracks.
  std::vector<vrrp::Plan> nodes;
  PacketFaults packet_faults;
  base::Duration min_delay{};
  Bounds bounds;
  /// In order of time.
  std::vector<Disturbance> disturbances;
  base::Instant end;
};

Scenario make_scenario(std::uint64_t seed);

/// The addresses of the shared network; the first ones belong to the nodes.
base::IpAddress nth_address(base::Family family, std::size_t number);

}  // namespace sempervivum::sim
