/// Runs a simulated cluster whose notify scripts restart the service.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "sim/random.hpp"
#include "vrrp/simulation/cluster.hpp"

namespace sempervivum::sim {

/// What the notify scripts of all nodes do.
struct RestartPolicy {
  /// The general notify script restarts the service in every state. Otherwise notify_master does.
  bool in_every_state = false;
  /// The restart begins between this time after the change and a second later.
  base::Duration delay{0};
  /// How long the service is down.
  base::Duration gap{0};
  /// The script leaves the restart to a background job, and exits at once.
  bool in_background = false;
};

/// The track script's interval in these runs. The gaps are short beside it, because a cluster whose scheduled runs
/// often meet a gap does not come to rest even without --fast-failover.
inline constexpr std::chrono::seconds interval_beside_restarts{4};

inline RestartPolicy choose_restart_policy(Random &random) {
  using namespace std::chrono_literals;
  const bool in_every_state = random.chance(200);
  return {.in_every_state = in_every_state,
          .delay = random.chance(600) ? 0s : random.between(0s, 20s),
          .gap = random.between(50ms, in_every_state ? 450ms : 1s),
          .in_background = random.chance(400)};
}

class Restarts {
 public:
  /// `cluster` must outlive this object. Without a habit nothing is restarted.
  Restarts(simulation::Cluster &cluster, const std::optional<RestartPolicy> &policy, std::uint64_t seed)
      : cluster_{cluster}, policy_{policy}, random_{seed}, nodes_(cluster.plan().nodes.size()) {}

  void run_for(base::Duration length) {
    const auto end = cluster_.now() + length;
    while (cluster_.now() < end) {
      run_notify_scripts();
      cluster_.run_to_change(steps_.empty() ? end : std::min(end, steps_.begin()->first));
      take_due_steps();
    }
    run_notify_scripts();
  }

  /// Runs until no state has changed and no restart has ended for `quiet`. Returns false if that has not happened
  /// within `limit`.
  bool run_to_rest(base::Duration quiet, base::Duration limit) {
    const auto end = cluster_.now() + limit;
    changed_at_ = cluster_.now();
    while (cluster_.now() < changed_at_ + quiet || !steps_.empty()) {
      if (cluster_.now() >= end) return false;
      run_for(quiet);
    }
    return true;
  }

  /// Returns how often a node has become master.
  std::uint64_t takeovers() const { return takeovers_; }

 private:
  struct Step {
    std::size_t node;
    bool stops;
  };
  struct NodeState {
    vrrp::State state = vrrp::State::init;
    /// The number of restarts that are in their gap.
    unsigned gaps = 0;
    /// The scripts of a node run one after the other.
    base::Instant scripts_end{};
  };

  /// Only the first instance has notify scripts.
  void run_notify_scripts() {
    while (seen_ < cluster_.timeline().size()) {
      const auto sample = cluster_.timeline()[seen_++];
      auto &node = nodes_[sample.ref.node];
      if (sample.ref.instance != 0 || sample.state == node.state) continue;
      node.state = sample.state;
      changed_at_ = sample.at;
      if (sample.state == vrrp::State::master) ++takeovers_;
      if (policy_ && (sample.state == vrrp::State::master || policy_->in_every_state)) restart(sample.ref.node);
    }
  }

  void restart(std::size_t index) {
    using namespace std::chrono_literals;
    auto &node = nodes_[index];
    const auto stop = std::max(cluster_.now(), node.scripts_end) + policy_->delay + random_.between(0s, 1s);
    steps_.emplace(stop, Step{index, true});
    steps_.emplace(stop + policy_->gap, Step{index, false});
    node.scripts_end = policy_->in_background ? cluster_.now() : stop + policy_->gap;
    cluster_.act(index, [&node](simulation::Node &one, base::Instant) { one.set_notified_until(node.scripts_end); });
  }

  void take_due_steps() {
    while (!steps_.empty() && steps_.begin()->first <= cluster_.now()) {
      const auto step = steps_.extract(steps_.begin()).mapped();
      changed_at_ = cluster_.now();
      auto &gaps = nodes_[step.node].gaps;
      gaps = step.stops ? gaps + 1 : gaps - 1;
      cluster_.act(step.node, [gaps](simulation::Node &one, base::Instant now) { one.set_restarting(gaps > 0, now); });
    }
  }

  simulation::Cluster &cluster_;
  std::optional<RestartPolicy> policy_;
  Random random_;
  std::vector<NodeState> nodes_;
  std::multimap<base::Instant, Step> steps_;
  std::size_t seen_ = 0;
  base::Instant changed_at_{};
  std::uint64_t takeovers_ = 0;
};

}  // namespace sempervivum::sim
