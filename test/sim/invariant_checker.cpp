#include "sim/invariant_checker.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "sim/trace.hpp"

namespace sempervivum::sim {
namespace {

using base::Instant;

/// Decides which of two masters ends the other's mastership with its next advert.
bool outranks(const Node &left, const Node &right) {
  if (left.in_graceful_stop() != right.in_graceful_stop()) return right.in_graceful_stop();
  if (left.listens() != right.listens()) return right.listens();
  return std::make_tuple(left.priority(), left.address()) > std::make_tuple(right.priority(), right.address());
}

/// No node receives the adverts of such masters.
bool is_silent(const Node &master) { return master.listens() || master.in_graceful_stop(); }

}  // namespace

void InvariantChecker::missed(std::size_t from, std::size_t to, bool connected, Instant now) {
  missed_[from][to] = now;
  if (connected) lost_at_ = now;
}

void InvariantChecker::check(const std::vector<Node> &nodes, const Network &network, Instant now) {
  check_ability(nodes);
  check_schedule(nodes, now);
  check_overlap(nodes, network, now);
  check_moves(nodes, network, now);
  std::array<Part, 2> parts;
  for (std::size_t node = 0; node < nodes.size(); ++node)
    if (nodes[node].takes_part()) parts[network.side(node) ? 1 : 0].push_back(node);
  for (std::size_t side = 0; side < parts.size(); ++side) check_part(nodes, parts[side], side, now);
}

void InvariantChecker::check_ability(const std::vector<Node> &nodes) const {
  for (std::size_t node = 0; node < nodes.size(); ++node)
    if (nodes[node].takes_part() && !nodes[node].can_take_part())
      throw Violation{base::format("node {} takes part although it cannot both hear and speak", node)};
}

void InvariantChecker::check_schedule(const std::vector<Node> &nodes, Instant now) const {
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    // A reload may shorten a timeout that is already running.
    if (nodes[node].in_graceful_stop() && now - nodes[node].resigned_at() > nodes[node].max_hold_time() &&
        !nodes[node].has_due_timer(now))
      throw Violation{base::format("node {} never ends its graceful stop", node)};
    if (!nodes[node].is_master()) continue;
    const auto since = std::max(nodes[node].last_sent(), nodes[node].changed_at());
    if (now - since > (nodes[node].listens() ? bounds_->down : nodes[node].config().advert_interval))
      throw Violation{base::format("node {} is master and has been silent for {:.6f} s", node, seconds(now - since))};
  }
}

void InvariantChecker::check_overlap(const std::vector<Node> &nodes, const Network &network, Instant now) const {
  for (std::size_t one = 0; one < nodes.size(); ++one) {
    for (std::size_t other = one + 1; other < nodes.size(); ++other) {
      if (!nodes[one].holds_vips() || !nodes[other].holds_vips() || !network.connected(one, other)) continue;
      if (is_silent(nodes[one]) && is_silent(nodes[other])) continue;
      if (outranks(nodes[one], nodes[other]))
        check_pair(nodes[one], nodes[other], missed_[one][other], now);
      else
        check_pair(nodes[other], nodes[one], missed_[other][one], now);
    }
  }
}

void InvariantChecker::check_moves(const std::vector<Node> &nodes, const Network &network, Instant now) const {
  for (std::size_t node = 0; node < nodes.size(); ++node)
    if (nodes[node].moved_at() == now && nodes[node].can_take_part() && has_no_successor(nodes, network, node))
      throw Violation{base::format("node {} gives up its addresses, and nobody else has them", node)};
}

/// This is a violation if another node could have taken over, unless that node had a failure or missed a packet
/// meanwhile.
bool InvariantChecker::has_no_successor(const std::vector<Node> &nodes, const Network &network,
                                        std::size_t left) const {
  const auto since = nodes[left].resigned_at();
  if (std::max(lost_at_, reconnected_at_) >= since) return false;
  bool expected = false;
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    const auto &other = nodes[node];
    if (node == left || !network.connected(node, left)) continue;
    if (other.holds_vips() || other.changed_at() >= since) return false;
    if (!other.takes_part()) continue;
    const auto needs =
        bounds_->take_over(other.priority(), other.config().version, other.is_held_backup()) + 2 * bounds_->delay;
    expected = expected || needs < nodes[left].config().successor_timeout;
  }
  return expected;
}

void InvariantChecker::check_pair(const Node &better, const Node &worse, Instant missed, Instant now) const {
  const auto since = std::max({better.master_since(), worse.master_since(), better.changed_at(), worse.changed_at(),
                               better.last_listened(), missed, reconnected_at_});
  if (now - since <= bounds_->overlap(better.config().advert_interval)) return;
  throw Violation{base::format("{} and {} have both been master for {:.6f} s", better.address().to_string(),
                               worse.address().to_string(), seconds(now - since))};
}

void InvariantChecker::check_part(const std::vector<Node> &nodes, const Part &part, std::size_t side, Instant now) {
  Part masters;
  std::ranges::copy_if(part, std::back_inserter(masters), [&](std::size_t node) { return nodes[node].is_master(); });
  if (part.empty() || !masters.empty()) had_master_[side] = now;
  const auto changed = last_change(nodes);
  const auto vacant = now - std::max(had_master_[side], changed);
  if (vacant > bounds_->vacancy())
    throw Violation{base::format("there has been no master for {:.6f} s", seconds(vacant))};
  if (!part.empty() && now - std::max(changed, lost_at_) > bounds_->settled()) check_settled(nodes, part, masters);
}

void InvariantChecker::check_settled(const std::vector<Node> &nodes, const Part &part, const Part &masters) const {
  if (masters.size() != 1) throw Violation{base::format("there are {} masters although all is calm", masters.size())};
  const auto &master = nodes[masters.front()];
  for (const auto node : part) {
    if (nodes[node].config().nopreempt || nodes[node].is_held_backup() || nodes[node].priority() <= master.priority())
      continue;
    throw Violation{base::format("node {} has priority {} and leaves mastership to {}", node,
                                 nodes[node].priority().value(), master.priority().value())};
  }
}

Instant InvariantChecker::last_change(const std::vector<Node> &nodes) const {
  auto latest = reconnected_at_;
  for (const auto &node : nodes) latest = std::max(latest, node.changed_at());
  return latest;
}

}  // namespace sempervivum::sim
