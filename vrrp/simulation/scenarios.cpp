#include "vrrp/simulation/scenarios.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "base/format.hpp"
#include "vrrp/track/file_number.hpp"

namespace sempervivum::simulation {
namespace {

using namespace std::chrono_literals;
using base::Duration;
using Kind = NodeEvent::Kind;
using Steps = std::vector<std::vector<NodeEvent>>;

/// One tracked object of a node.
struct Tracked {
  /// The events that put the object into its bad state (a script fails, a link goes down) and into its good state.
  NodeEvent to_bad;
  NodeEvent to_good;
  /// All instances track it with `reverse`, so the node is healthy while the object is bad.
  bool is_reversed = true;

  /// The change that makes the node less healthy.
  const NodeEvent &failure() const { return is_reversed ? to_good : to_bad; }
};

bool is_external_session(const NodePlan &node, const std::string &session) {
  const auto found = std::ranges::find(node.sessions, session, &Session::name);
  return found != node.sessions.end() && !found->node;
}

/// Returns what the instances of a node track, each object once. Their own links and the BFD sessions within the
/// cluster are left out, because other events cover them.
std::vector<Tracked> tracked_objects(const ClusterPlan &plan, std::size_t node) {
  const auto own_links = links_of(plan.nodes[node].plan);
  std::vector<Tracked> all;
  const auto add = [&](Kind to_bad, Kind to_good, const std::string &object, bool reverse) {
    const NodeEvent failure{to_bad, node, object};
    const auto known = std::ranges::find(all, failure, &Tracked::to_bad);
    auto &tracked = known == all.end() ? all.emplace_back(Tracked{failure, {to_good, node, object}}) : *known;
    tracked.is_reversed = tracked.is_reversed && reverse;
  };
  for (const auto &instance : plan.nodes[node].plan.instances) {
    for (const auto &one : instance.trackers_of(vrrp::TrackKind::script))
      add(Kind::script_fails, Kind::script_recovers, one.name, one.reverse);
    for (const auto &one : instance.trackers_of(vrrp::TrackKind::interface))
      if (!own_links.contains(one.name)) add(Kind::link_fails, Kind::link_returns, one.name, one.reverse);
    for (const auto &one : instance.trackers_of(vrrp::TrackKind::process))
      add(Kind::process_ends, Kind::process_returns, one.name, one.reverse);
    // With a weight, `reverse` only changes the sign of a file's number, and 0 remains neutral.
    for (const auto &one : instance.trackers_of(vrrp::TrackKind::file))
      add(Kind::file_says_one, Kind::file_says_nothing, one.name, one.reverse && one.weight == 0);
    for (const auto &one : instance.trackers_of(vrrp::TrackKind::bfd))
      if (is_external_session(plan.nodes[node], one.name))
        add(Kind::session_ends, Kind::session_returns, one.name, one.reverse);
  }
  return all;
}

Duration down_interval(const vrrp::InstancePlan &plan) {
  const auto skew = plan.router.version == vrrp::Version::v2 ? Duration{1s} : plan.router.advert_interval;
  return plan.router.advert_interval * plan.router.down_timer_adverts + skew;
}

std::optional<std::size_t> master_after(const ClusterPlan &plan, const Steps &before) {
  Cluster cluster{plan};
  prepare(cluster, before);
  return master_of(cluster);
}

/// Builds the scenarios for one node as master.
class ScenarioBuilder {
 public:
  ScenarioBuilder(const ClusterPlan &plan, std::size_t master, Steps before)
      : plan_{plan}, master_{master}, before_{std::move(before)}, next_{after({{Kind::dies, master}})} {}

  std::vector<Scenario> write() {
    add({{Kind::dies, master_}});
    add({{Kind::stops, master_}});
    if (allows_manual_failover()) add({{Kind::manual_failover, master_}});
    add({{Kind::starts, master_}}, {{Kind::dies, master_}});
    add_late_port();
    auto links = links_of(plan_.nodes[master_].plan);
    links.insert_range(plan_.nodes[master_].omitted_links | std::views::keys);
    for (const auto &link : links) add({{Kind::link_fails, master_, link}});
    for (const auto &failure : tracked_failures(master_)) add_failure(failure);
    add_stall();
    add_partition();
    if (plan_.nodes.size() > 2 && next_) add_pairs();
    return std::move(scenarios_);
  }

 private:
  const std::string &name(std::size_t node) const { return plan_.nodes[node].name; }

  std::optional<std::size_t> after(const std::vector<NodeEvent> &event) const {
    auto steps = before_;
    steps.push_back(event);
    return master_after(plan_, steps);
  }

  /// `before` are the events that have already happened to the master.
  Scenario &add(std::vector<NodeEvent> event, std::vector<NodeEvent> before = {}) {
    auto &line = scenarios_.emplace_back(Scenario{.name = text_of(plan_, event.front()), .before = before_});
    line.event = std::move(event);
    if (!before.empty()) line.before.push_back(std::move(before));
    return line;
  }

  /// An owner (priority 255) cannot be held, so it refuses a manual failover.
  bool allows_manual_failover() const {
    const auto owns = [](const vrrp::InstancePlan &one) { return one.router.priority == base::owner_priority; };
    return std::ranges::none_of(plan_.nodes[master_].plan.instances, owns);
  }

  /// Returns, for each tracked object, the change that makes the node less healthy.
  std::vector<NodeEvent> tracked_failures(std::size_t node) const {
    return tracked_objects(plan_, node) | std::views::transform(&Tracked::failure) | std::ranges::to<std::vector>();
  }

  /// Adds the failure on the master, and the same failure on the next master after it.
  void add_failure(const NodeEvent &failure) {
    add({failure});
    if (!next_) return;
    for (const auto &other : tracked_failures(*next_))
      if (other.kind == failure.kind && other.object == failure.object) add({other}, {failure}).name += " as well";
  }

  /// Returns a time that is longer than every master down interval.
  std::chrono::seconds long_enough() const {
    Duration longest{0};
    for (const auto &node : plan_.nodes)
      for (const auto &instance : node.plan.instances) longest = std::max(longest, down_interval(instance));
    return std::max<std::chrono::seconds>(10s, std::chrono::ceil<std::chrono::seconds>(2 * longest));
  }

  /// The delay is that of classic spanning tree.
  void add_late_port() {
    if (!next_ || std::ranges::none_of(plan_.nodes[master_].plan.instances, &vrrp::InstancePlan::awaits_link)) return;
    auto &line = add({{Kind::starts, master_}, {Kind::cut_off, master_}}, {{Kind::dies, master_}});
    line.length = 30s;
    line.name += " behind a port that forwards after 30 s";
    line.end = {{Kind::joined, master_}};
  }

  void add_stall() {
    const auto length = long_enough();
    auto &line = add({{Kind::freezes, master_}});
    line.name += base::format(" for {} s", length.count());
    line.end = {{Kind::wakes, master_}};
    line.length = length;
  }

  void add_partition() {
    // With two nodes the partition is the same whichever is master.
    if (plan_.nodes.size() < 2 || (plan_.nodes.size() == 2 && !before_.empty())) return;
    auto &line = add({{Kind::cut_off, master_}});
    line.end = {{Kind::joined, master_}};
    line.length = long_enough();
    line.is_partition = true;
  }

  void add_pairs() {
    const auto failures = [this](std::size_t node) {
      auto all = tracked_failures(node);
      all.insert(all.begin(), {Kind::dies, node});
      return all;
    };
    for (const auto &first : failures(master_))
      for (const auto &second : failures(*next_)) {
        const bool both_die = first.kind == Kind::dies && second.kind == Kind::dies;
        add({first, second}).name = both_die
                                        ? base::format("{} and {} die", name(master_), name(*next_))
                                        : base::format("{}, and {}", text_of(plan_, first), text_of(plan_, second));
      }
  }

  const ClusterPlan &plan_;
  std::size_t master_;
  Steps before_;
  /// The node that takes over when the master dies.
  std::optional<std::size_t> next_;
  std::vector<Scenario> scenarios_;
};

}  // namespace

std::string text_of(const ClusterPlan &plan, const NodeEvent &node_event) {
  const auto &[name, machine, sources, sessions, omitted_links] = plan.nodes[node_event.node];
  const auto &object = node_event.object;
  switch (node_event.kind) {
    case Kind::dies: return name + " dies";
    case Kind::stops: return name + " is stopped";
    case Kind::manual_failover: return name + " gives way by order";
    case Kind::starts: return name + " comes back";
    case Kind::freezes: return name + " stands still";
    case Kind::link_fails:
      return base::format("{}'s {} fails", name, links_of(machine) == std::set{object} ? "link" : object);
    case Kind::link_returns: return base::format("{}'s {} comes up", name, object);
    case Kind::script_recovers: return base::format("{} succeeds on {}", object, name);
    case Kind::process_returns: return base::format("{} starts on {}", object, name);
    case Kind::file_says_nothing: return base::format("{} says 0 on {}", object, name);
    case Kind::session_returns: return base::format("{} is up on {}", object, name);
    case Kind::script_fails: return base::format("{} fails on {}", object, name);
    case Kind::process_ends: return base::format("{} ends on {}", object, name);
    case Kind::file_says_one: return base::format("{} says 1 on {}", object, name);
    case Kind::session_ends: return base::format("{} is down on {}", object, name);
    case Kind::cut_off: return plan.nodes.size() == 2 ? "nothing passes between them" : name + " is cut off";
    default: return {};
  }
}

std::string title_of(const ClusterPlan &plan, const Scenario &scenario) {
  const auto &event = scenario.event.front();
  const auto &node = plan.nodes[event.node].name;
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(scenario.length).count();
  if (event.kind == Kind::stops) return "keepalived stops on " + node;
  if (event.kind == Kind::manual_failover) return "manual failover on " + node;
  if (event.kind == Kind::freezes) return base::format("{} freezes for {} s", node, seconds);
  if (event.kind == Kind::cut_off && plan.nodes.size() == 2) return "network partition";
  return scenario.name;
}

bool fails_check(const ClusterPlan &plan, const NodeEvent &node_event) {
  if (!std::ranges::contains(tracked_objects(plan, node_event.node), node_event, &Tracked::failure)) return false;
  if (node_event.kind != Kind::file_says_one) return true;
  // With a positive weight the number raises the priority.
  for (const auto &instance : plan.nodes[node_event.node].plan.instances)
    for (const auto &file : instance.trackers_of(vrrp::TrackKind::file))
      if (file.name == node_event.object &&
          vrrp::file_track(file.name, file.weight, file.reverse, 1).verdict == vrrp::Verdict::bad)
        return true;
  return false;
}

Duration time_to_settle(const ClusterPlan &plan) {
  Duration waits{0};
  Duration checks{0};
  Duration begins{0};
  for (const auto &node : plan.nodes) {
    begins = std::max(begins, node.plan.startup_delay);
    for (const auto &instance : node.plan.instances)
      waits = std::max(waits,
                       2 * (down_interval(instance) + instance.router.advert_interval) + instance.router.preempt_delay);
    for (const auto &script : node.plan.scripts)
      checks = std::max(checks, script.interval * (std::max(script.fall, script.rise) + 1));
    if (node.plan.fast_failover && node.plan.notifies)
      checks = std::max<Duration>(checks, vrrp::SettlingTime::default_time);
    for (const auto &process : node.plan.trackers.processes)
      checks = std::max({checks, process.fork_delay, process.terminate_delay});
    for (const auto &session : node.sessions) begins = std::max(begins, session.detection + session.set_up);
  }
  return begins + waits + checks + 1s;
}

void prepare(Cluster &cluster, const Steps &before, std::size_t preferred) {
  const auto &plan = cluster.plan();
  const auto pause = time_to_settle(plan);
  cluster.prefer(preferred);
  for (std::size_t node = 0; node < plan.nodes.size(); ++node)
    for (const auto &tracked : tracked_objects(plan, node))
      if (tracked.is_reversed) cluster.inject(tracked.to_bad);
  for (std::size_t node = 0; node < plan.nodes.size(); ++node) cluster.inject({Kind::starts, node});
  cluster.run_for(pause);
  for (const auto &step : before) {
    for (const auto &node_event : step) cluster.inject(node_event);
    cluster.run_for(pause);
  }
}

std::optional<std::size_t> master_of(const Cluster &cluster) {
  std::optional<std::size_t> master;
  for (const auto &ref : cluster.plan().routers.front()) {
    if (!cluster.current_state(ref).answers) continue;
    if (master) return std::nullopt;
    master = ref.node;
  }
  return master;
}

std::vector<Scenario> scenarios(const ClusterPlan &plan) {
  const auto master = master_after(plan, {});
  if (!master) return {};
  auto lines = ScenarioBuilder{plan, *master, {}}.write();
  const Steps away_and_back{{{Kind::dies, *master}}, {{Kind::starts, *master}}};
  const auto later = master_after(plan, away_and_back);
  if (later && later != master)
    lines.append_range(ScenarioBuilder{plan, *later, away_and_back}.write() | std::views::as_rvalue);
  return lines;
}

}  // namespace sempervivum::simulation
