/// The invariants of a cluster, checked before and after every step.
///
/// Overlap. Two connected nodes are both master for at most the better one's advert interval plus the network delay.
/// This counts from the latest of: the second becoming master, a change to either (reload, priority), their
/// reconnection, and the last lost advert from the better one to the other. In short, the worse one steps down as soon
/// as one advert arrives.
///
/// A master that listens after a stall yields to any other, whatever its priority; if both listen, the first to send
/// wins. A master in a graceful stop yields to any other that sends, or else after a timeout.
///
/// Move. When a node in a graceful stop releases its VIPs, another node holds them: there is no outage if a healthy
/// successor can take over in time. The exception lasts one network delay: the last advert of a second master, if it
/// was in flight at the resignation, cannot be told from the first advert of a successor.
///
/// Vacancy. A connected part of the network with a participating node has a master, except for at most the longest
/// master down interval plus the delay since it last had one or since a node was last changed. This holds even if
/// packets are lost.
///
/// Settled. After the settling time (see Bounds) without a change or a lost packet, each connected part has exactly one
/// master, and no node in it that may preempt has a higher priority. A held backup may not preempt.
///
/// Schedule. A master's adverts are never further apart than its interval; after a stall it listens for at most a
/// master down interval.
///
/// Ability. A node without a link, an address of its own or a socket does not participate.
///
/// Node checks the exact moment of a takeover and the contract of the effects.
#pragma once

#include <array>
#include <cstddef>
#include <vector>

#include "sim/network.hpp"
#include "sim/node.hpp"
#include "sim/scenario.hpp"

namespace sempervivum::sim {

class InvariantChecker {
 public:
  explicit InvariantChecker(const Scenario &scenario) : bounds_{&scenario.bounds} {}

  /// An advert from one node did not reach the other; `connected` means that it could have.
  void missed(std::size_t from, std::size_t to, bool connected, base::Instant now);
  void reconnected(base::Instant now) { reconnected_at_ = now; }

  /// Throws Violation.
  void check(const std::vector<Node> &nodes, const Network &network, base::Instant now);

 private:
  static constexpr std::size_t max_nodes = 5;
  using Part = std::vector<std::size_t>;

  void check_schedule(const std::vector<Node> &nodes, base::Instant now) const;
  void check_ability(const std::vector<Node> &nodes) const;
  void check_overlap(const std::vector<Node> &nodes, const Network &network, base::Instant now) const;
  void check_moves(const std::vector<Node> &nodes, const Network &network, base::Instant now) const;
  bool has_no_successor(const std::vector<Node> &nodes, const Network &network, std::size_t left) const;
  void check_pair(const Node &better, const Node &worse, base::Instant missed, base::Instant now) const;
  void check_part(const std::vector<Node> &nodes, const Part &part, std::size_t side, base::Instant now);
  void check_settled(const std::vector<Node> &nodes, const Part &part, const Part &masters) const;
  base::Instant last_change(const std::vector<Node> &nodes) const;

  const Bounds *bounds_;
  std::array<std::array<base::Instant, max_nodes>, max_nodes> missed_{};
  base::Instant lost_at_{};
  base::Instant reconnected_at_{};
  /// Per side of the partition, when there last was a master.
  std::array<base::Instant, 2> had_master_{};
};

}  // namespace sempervivum::sim
