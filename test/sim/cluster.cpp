#include "sim/cluster.hpp"

#include <algorithm>
#include <utility>

namespace sempervivum::sim {

using base::Instant;
using vrrp::FaultReason;

Statistics &Statistics::operator+=(const Statistics &other) {
  steps += other.steps;
  adverts += other.adverts;
  missed += other.missed;
  elections += other.elections;
  return *this;
}

Cluster::Cluster(std::uint64_t seed, Defect broken, const Trace &trace)
    : scenario_{make_scenario(seed)},
      random_{~seed},
      trace_{&trace},
      network_{scenario_, random_},
      checker_{scenario_} {
  for (std::size_t node = 0; node < scenario_.nodes.size(); ++node) {
    const auto &config = scenario_.nodes[node].instances[0].router;
    trace.line(Instant{}, "node {}: version {} priority {} interval {:g} s{}{}", node, static_cast<int>(config.version),
               config.priority.value(), seconds(config.advert_interval), config.nopreempt ? " nopreempt" : "",
               config.preempt_delay.count() > 0 ? " preempt_delay" : "");
    nodes_.emplace_back(scenario_, node, broken, trace);
  }
}

Statistics Cluster::run() {
  // A reload may move a deadline into the past; the clock still only goes forward.
  for (auto now = next_event(); now <= scenario_.end; now = std::max(now, next_event())) {
    checker_.check(nodes_, network_, now);
    step(now);
    checker_.check(nodes_, network_, now);
    ++statistics_.steps;
  }
  checker_.check(nodes_, network_, scenario_.end);
  for (const auto &node : nodes_) statistics_.elections += node.elections();
  return statistics_;
}

Instant Cluster::next_event() {
  auto earliest = network_.next_arrival();
  if (next_disturbance_ < scenario_.disturbances.size())
    earliest = std::min(earliest, scenario_.disturbances[next_disturbance_].at);
  for (auto &node : nodes_) earliest = std::min(earliest, node.next_deadline());
  return earliest;
}

/// Runs one of the events that are due at `now`.
void Cluster::step(Instant now) {
  const auto &disturbances = scenario_.disturbances;
  if (next_disturbance_ < disturbances.size() && disturbances[next_disturbance_].at <= now)
    inject(disturbances[next_disturbance_++]);
  else if (network_.next_arrival() <= now)
    deliver(now);
  else
    fire(now);
}

void Cluster::inject(const Disturbance &disturbance) {
  const auto now = disturbance.at;
  trace_->line(now, "node {} {}", disturbance.node, to_string(disturbance.action));
  switch (disturbance.action) {
    case Action::partition: return partition(disturbance.detail, now);
    case Action::heal: return partition(0, now);
    case Action::storm: return network_.set_storm(true);
    case Action::calm: return network_.set_storm(false);
    default: apply_disturbance(disturbance);
  }
}

void Cluster::apply_disturbance(const Disturbance &disturbance) {
  auto &node = nodes_[disturbance.node];
  const auto now = disturbance.at;
  switch (disturbance.action) {
    case Action::crash: node.crash(now); break;
    case Action::restart: node.restart(now); break;
    case Action::stop: node.stop(now); break;
    case Action::stop_gracefully: node.stop_gracefully(now); break;
    case Action::script_fails: node.set_script(false, now); break;
    case Action::script_recovers: node.set_script(true, now); break;
    case Action::link_down: node.set_fault(FaultReason::interface_down, true, now); break;
    case Action::link_up: node.set_fault(FaultReason::interface_down, false, now); break;
    case Action::source_lost: node.set_fault(FaultReason::no_source_address, true, now); break;
    case Action::source_back: node.set_fault(FaultReason::no_source_address, false, now); break;
    case Action::socket_lost: node.set_fault(FaultReason::no_socket, true, now); break;
    case Action::socket_back: node.set_fault(FaultReason::no_socket, false, now); break;
    case Action::reload: node.reload(disturbance.config, now); break;
    case Action::yield: node.yield(now); break;
    case Action::lose_master: node.lose_master(now); break;
    case Action::begin_switchover: node.begin_switchover({}, now); break;
    case Action::forced_switchover: node.begin_switchover({.forced = true}, now); break;
    case Action::fail_back: node.fail_back(now); break;
    case Action::maintain: node.maintain(now); break;
    case Action::end_maintenance: node.set_fault(FaultReason::maintenance, false, now); break;
    case Action::stall: node.stall(now + disturbance.length, disturbance.timers_first, now); break;
    default: break;
  }
  post(disturbance.node, now);
}

void Cluster::partition(std::uint64_t cut_off, Instant now) {
  network_.partition(cut_off);
  checker_.reconnected(now);
}

void Cluster::deliver(Instant now) {
  const auto packet = network_.take();
  if (!nodes_[packet.to].receive(packet, now)) missed(packet.from, packet.to, now);
  post(packet.to, now);
}

void Cluster::fire(Instant now) {
  for (std::size_t node = 0; node < nodes_.size(); ++node) {
    nodes_[node].fire(now);
    post(node, now);
  }
}

void Cluster::post(std::size_t from, Instant now) {
  for (auto &packet : nodes_[from].outbox()) {
    ++statistics_.adverts;
    for (packet.to = 0; packet.to < nodes_.size(); ++packet.to)
      if (packet.to != from && !network_.send(packet, now)) missed(from, packet.to, now);
  }
  nodes_[from].outbox().clear();
}

/// A packet that a dead or faulty receiver misses does not count as lost by the network.
void Cluster::missed(std::size_t from, std::size_t to, Instant now) {
  ++statistics_.missed;
  checker_.missed(from, to, network_.connected(from, to) && nodes_[to].takes_part(), now);
}

}  // namespace sempervivum::sim
