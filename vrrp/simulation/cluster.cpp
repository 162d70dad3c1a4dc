#include "vrrp/simulation/cluster.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace sempervivum::simulation {
namespace {

using base::Instant;
using vrrp::State;
using Kind = NodeEvent::Kind;

constexpr std::chrono::microseconds advert_latency{200};
/// Longer than an advert takes to arrive.
constexpr std::chrono::microseconds timer_lag{300};

}  // namespace

Cluster::Cluster(const ClusterPlan &plan) : plan_{&plan}, cut_off_(plan.nodes.size()) {
  // The clock starts later than 0, which stands for "no time".
  now_ = Instant{std::chrono::hours{1}};
  for (std::size_t node = 0; node < plan.nodes.size(); ++node) {
    const auto &one = plan.nodes[node];
    nodes_.emplace_back(one.plan, one.sources);
    sessions_.emplace_back(one.sessions.size(), true);
    last_advert_at_.emplace_back(one.plan.instances.size());
    auto &stands = states_.emplace_back();
    for (std::size_t at = 0; at < one.plan.instances.size(); ++at) stands.push_back({.at = now_, .ref = {node, at}});
  }
  for (const auto &router : plan.routers) fault_duplicate_sources(router);
}

/// If several files configure the same source address, the first node has it and the others get a fault.
void Cluster::fault_duplicate_sources(const VirtualRouter &router) {
  std::set<base::IpAddress> taken;
  for (const auto &ref : router)
    if (const auto &source = plan_->instance(ref).source; source && !taken.insert(*source).second)
      nodes_[ref.node].set_fault({vrrp::FaultReason::source_not_here, source->to_string()}, true, now_);
}

void Cluster::inject(const NodeEvent &node_event) {
  if (node_event.kind == Kind::session_ends) ended_sessions_.emplace(node_event.node, node_event.object);
  if (node_event.kind == Kind::session_returns) ended_sessions_.erase({node_event.node, node_event.object});
  apply_event(node_event);
  post(node_event.node);
  update_sessions();
}

void Cluster::act(std::size_t node, const std::function<void(Node &, Instant)> &action) {
  action(nodes_[node], now_);
  post(node);
  update_sessions();
}

void Cluster::apply_event(const NodeEvent &node_event) {
  auto &node = nodes_[node_event.node];
  const auto &object = node_event.object;
  switch (node_event.kind) {
    case Kind::starts: return node.start(now_);
    case Kind::dies: return node.crash();
    case Kind::stops: return node.stop(now_);
    case Kind::manual_failover: return node.execute({}, [](const auto &) {}, now_);
    case Kind::freezes: return node.freeze();
    case Kind::wakes: return node.wake(now_);
    case Kind::link_fails: return node.set_link(object, false, now_);
    case Kind::link_returns: return node.set_link(object, true, now_);
    case Kind::script_fails:
    case Kind::script_recovers:
      node.set_script(object, node_event.kind == Kind::script_recovers, now_ + node_event.next_run);
      return node.on_port_change(now_);
    case Kind::process_ends: return node.set_process(object, false, now_);
    case Kind::process_returns: return node.set_process(object, true, now_);
    case Kind::file_says_one: return node.set_file(object, 1, now_);
    case Kind::file_says_nothing: return node.set_file(object, 0, now_);
    case Kind::session_ends: return node.set_session(object, base::BfdEvent::expired, now_);
    case Kind::session_returns: return node.set_session(object, base::BfdEvent::up, now_);
    case Kind::cut_off:
    case Kind::joined:
      cut_off_[node_event.node] = node_event.kind == Kind::cut_off;
      return node.set_gateway(node_event.kind == Kind::joined);
  }
}

// Time.

Instant Cluster::next_of(std::size_t node) {
  const auto due = nodes_[node].next();
  if (!preferred_ || node == preferred_ || due == Instant::max()) return due;
  if (collision_end_ && due < *collision_end_) return due;
  const auto rank = node < preferred_ ? node + 1 : node;
  // Nodes that have unseated each other restart their timers up to one latency apart, which would cancel a short lag.
  const auto lag = collision_end_ ? timer_lag + advert_latency : timer_lag;
  return due + lag * static_cast<int>(rank);
}

Instant Cluster::next() {
  auto earliest = in_flight_.empty() ? Instant::max() : in_flight_.front().arrives;
  for (std::size_t node = 0; node < nodes_.size(); ++node) earliest = std::min(earliest, next_of(node));
  for (const auto &word : session_changes_) earliest = std::min(earliest, word.at);
  return earliest;
}

void Cluster::run_until(Instant end) {
  for (auto due = next(); due <= end; due = next()) {
    now_ = std::max(now_, due);
    step();
  }
  now_ = std::max(now_, end);
}

void Cluster::run_to_change(Instant end) {
  const auto changes = timeline_.size();
  for (auto due = next(); due <= end; due = next()) {
    now_ = std::max(now_, due);
    step();
    if (timeline_.size() != changes) return;
  }
  now_ = std::max(now_, end);
}

void Cluster::run_to_advert(const InstanceRef &ref, base::Duration limit) {
  const auto end = now_ + limit;
  const auto last = last_advert_at_[ref.node][ref.instance];
  for (auto due = next(); due <= end && last_advert_at_[ref.node][ref.instance] == last; due = next()) {
    now_ = std::max(now_, due);
    step();
  }
}

void Cluster::step() {
  if (!in_flight_.empty() && in_flight_.front().arrives <= now_) return deliver();
  if (std::ranges::any_of(session_changes_, [this](const SessionChange &word) { return word.at <= now_; }))
    return deliver_session_change();
  for (std::size_t node = 0; node < nodes_.size(); ++node) {
    if (next_of(node) > now_) continue;
    nodes_[node].run(now_);
    return post(node);
  }
}

// Adverts.

void Cluster::post(std::size_t node) {
  for (const auto &[instance, priority] : std::exchange(nodes_[node].outbox(), {})) {
    const auto &plan = plan_->nodes[node].plan.instances[instance];
    last_advert_at_[node][instance] = now_;
    if (!nodes_[node].is_link_up(plan.base_interface.view())) continue;
    const vrrp::HeardAdvert advert{
        .sender = nodes_[node].source(instance), .priority = priority, .interval = plan.router.advert_interval};
    for (const auto &receiver : plan_->receivers[node][instance])
      in_flight_.push_back({now_ + advert_latency, node, receiver, advert});
  }
  record_states(node);
  // A master that is stopped exits only when its successor has taken over.
  if (!nodes_[node].is_running()) update_sessions();
}

void Cluster::deliver() {
  const auto packet = in_flight_.front();
  in_flight_.pop_front();
  const auto &[node, instance] = packet.to;
  const auto &interface = plan_->instance(packet.to).base_interface;
  if (!connected(packet.from, node) || !nodes_[node].is_link_up(interface.view())) return;
  nodes_[node].on_advert(instance, packet.advert, now_);
  post(node);
}

void Cluster::record_states(std::size_t node) {
  for (std::size_t at = 0; at < states_[node].size(); ++at) {
    const auto &machine = nodes_[node];
    const StateSample current_state{.at = now_,
                                    .ref = {node, at},
                                    .state = machine.state(at),
                                    .answers = machine.answers(at),
                                    .is_running = machine.is_running() && !machine.is_frozen()};
    if (current_state.has_same_state(states_[node][at])) continue;
    const bool takes_over = current_state.state == State::master && states_[node][at].state != State::master;
    if (takes_over && collision_end_ == Instant::max()) collision_end_ = now_ + advert_latency;
    states_[node][at] = current_state;
    timeline_.push_back(current_state);
  }
}

// BFD.

bool Cluster::is_reachable(std::size_t node) const {
  const auto &machine = nodes_[node];
  const auto has_link = [&](const vrrp::InstancePlan &plan) { return machine.is_link_up(plan.base_interface.view()); };
  return machine.is_running() && !machine.is_frozen() && std::ranges::any_of(machine.plan().instances, has_link);
}

void Cluster::update_sessions() {
  for (std::size_t node = 0; node < nodes_.size(); ++node) {
    const auto &sessions = plan_->nodes[node].sessions;
    for (std::size_t at = 0; at < sessions.size(); ++at) {
      const auto &other = sessions[at].node;
      if (ended_sessions_.contains({node, sessions[at].name})) continue;
      const bool up = is_reachable(node) && (!other || (is_reachable(*other) && connected(node, *other)));
      if (sessions_[node][at] == up) continue;
      sessions_[node][at] = up;
      std::erase_if(session_changes_,
                    [&](const SessionChange &word) { return word.node == node && word.session == at; });
      session_changes_.push_back({now_ + (up ? sessions[at].set_up : sessions[at].detection), node, at, up});
    }
  }
}

void Cluster::deliver_session_change() {
  const auto due = std::ranges::min_element(session_changes_, {}, &SessionChange::at);
  const auto word = *due;
  session_changes_.erase(due);
  nodes_[word.node].set_session(plan_->nodes[word.node].sessions[word.session].name,
                                word.up ? base::BfdEvent::up : base::BfdEvent::expired, now_);
  post(word.node);
}

}  // namespace sempervivum::simulation
