/// Simulates a cluster under a virtual clock.
///
///     Cluster cluster{plan};
///     for (std::size_t node = 0; node < plan.nodes.size(); ++node) cluster.inject({NodeEvent::Kind::starts, node});
///     cluster.run_for(20s);
///     cluster.inject({NodeEvent::Kind::dies, 0});
///     cluster.run_for(20s);
///     for (const auto &moment : cluster.timeline()) …
///
/// An advert takes 0.2 ms to arrive, and none is lost.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "vrrp/simulation/cluster_plan.hpp"
#include "vrrp/simulation/node.hpp"

namespace sempervivum::simulation {

/// An event on a node: a failure, a recovery or an operator's action.
struct NodeEvent {
  enum class Kind : std::uint8_t {
    starts,
    dies,
    stops,
    manual_failover,  // `keepalivedctl failover`
    freezes,
    wakes,
    link_fails,  // `object`: the interface
    link_returns,
    script_fails,
    script_recovers,
    process_ends,
    process_returns,
    file_says_one,
    file_says_nothing,
    session_ends,  // a BFD session to a host outside the cluster
    session_returns,
    cut_off,  // a network partition between the node and all others
    joined,
  };
  Kind kind = Kind::dies;
  std::size_t node = 0;
  std::string object{};
  /// For scripts: the delay until the next run.
  base::Duration next_run{0};

  bool operator==(const NodeEvent &) const = default;
};

/// The state of an instance from the time `at` on.
struct StateSample {
  base::Instant at;
  InstanceRef ref;
  vrrp::State state = vrrp::State::init;
  /// This node answers for the instance's VIPs.
  bool answers = false;
  /// The daemon is running and not frozen.
  bool is_running = false;

  bool has_same_state(const StateSample &other) const {
    return state == other.state && answers == other.answers && is_running == other.is_running;
  }
};

class Cluster {
 public:
  /// `plan` must outlive the cluster.
  explicit Cluster(const ClusterPlan &plan);
  Cluster(const Cluster &) = delete;
  Cluster &operator=(const Cluster &) = delete;

  void inject(const NodeEvent &node_event);
  /// From now on the timers of all other nodes fire a little late, each later than the one before it, so
  /// that `node` wins every race.
  void prefer(std::size_t node) { preferred_ = node; }
  /// Suspends prefer() for the next takeover, so that backups whose timers end together all become master.
  void allow_collision() { collision_end_ = base::Instant::max(); }
  /// Calls action(node, now) for anything that a `NodeEvent` cannot express, such as a command and its reply.
  void act(std::size_t node, const std::function<void(Node &node, base::Instant now)> &action);
  void run_for(base::Duration length) { run_until(now_ + length); }
  void run_until(base::Instant end);
  /// Runs until timeline() has grown, but no further than `end`.
  void run_to_change(base::Instant end);
  /// Runs until just after the next advert of this instance, but for no longer than `limit`.
  void run_to_advert(const InstanceRef &ref, base::Duration limit);

  base::Instant now() const { return now_; }
  const ClusterPlan &plan() const { return *plan_; }
  const Node &node(std::size_t node) const { return nodes_[node]; }
  /// Returns every change, in order.
  const std::vector<StateSample> &timeline() const { return timeline_; }
  /// Returns the current state of an instance.
  const StateSample &current_state(const InstanceRef &ref) const { return states_[ref.node][ref.instance]; }

 private:
  struct Packet {
    base::Instant arrives;
    std::size_t from;
    InstanceRef to;
    vrrp::HeardAdvert advert;
  };
  struct SessionChange {
    base::Instant at;
    std::size_t node;
    std::size_t session;
    bool up;
  };

  void fault_duplicate_sources(const VirtualRouter &router);
  void apply_event(const NodeEvent &node_event);
  base::Instant next();
  base::Instant next_of(std::size_t node);
  void step();
  void deliver();
  void post(std::size_t node);
  void record_states(std::size_t node);
  bool connected(std::size_t one, std::size_t other) const { return cut_off_[one] == cut_off_[other]; }
  bool is_reachable(std::size_t node) const;
  void update_sessions();
  void deliver_session_change();

  const ClusterPlan *plan_;
  std::deque<Node> nodes_;
  std::vector<bool> cut_off_;
  std::optional<std::size_t> preferred_;
  /// The end of the takeover that allow_collision() concerns. No timer fires late before it.
  std::optional<base::Instant> collision_end_;
  std::deque<Packet> in_flight_;
  /// Whether each BFD session is up, and the changes that the nodes have yet to detect.
  std::vector<std::vector<bool>> sessions_;
  std::vector<SessionChange> session_changes_;
  /// The sessions to hosts outside the cluster that are down, by node and name.
  std::set<std::pair<std::size_t, std::string>> ended_sessions_;
  std::vector<std::vector<StateSample>> states_;
  std::vector<StateSample> timeline_;
  /// The time of the last advert, by node and instance.
  std::vector<std::vector<base::Instant>> last_advert_at_;
  base::Instant now_{};
};

}  // namespace sempervivum::simulation
