#include "vrrp/simulation/forecast.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <tuple>
#include <utility>

#include "vrrp/simulation/similarity.hpp"

namespace sempervivum::simulation {
namespace {

using base::Duration;
using base::Instant;

/// The fractions of an interval at which an event is injected. part_of() keeps a margin at both ends.
constexpr std::array parts{0.0, 0.25, 0.5, 0.75, 1.0};
/// An advert arrives within this time.
constexpr std::chrono::milliseconds arrival{1};
/// The longest overlap of an orderly move: an advert's way there and back, and the lag of the timers.
constexpr std::chrono::milliseconds max_orderly_overlap{5};

/// The timing of one run, as fractions of the advert and check intervals.
struct Phases {
  double advert = 0;
  double first_check = 0;
  double second_check = 0;
  /// 0: a partition ends on schedule. Otherwise it ends right after an advert of this node, counted from 1.
  std::size_t end = 0;
  /// The node that wins ties from the event on.
  std::size_t preferred = 0;
  /// No node wins the first tie. Sync groups with crossed priorities then unseat each other.
  bool collides = false;
};

/// The result of one run for one virtual router.
struct RunResult {
  Holders before;
  Succession masters;
  std::optional<Duration> after;
  Duration no_master{0};
  Duration two{0};
  Duration outage{0};
  bool ends_in_outage = false;
};

bool is_check(const NodeEvent &node_event) {
  return node_event.kind == NodeEvent::Kind::script_fails || node_event.kind == NodeEvent::Kind::script_recovers;
}

std::vector<Phases> phases(const Scenario &scenario, std::size_t nodes) {
  const std::span all{parts};
  const auto checks = std::ranges::count_if(scenario.event, is_check);
  std::vector<Phases> found;
  for (const auto advert : all)
    for (const auto first : all.first(checks > 0 ? all.size() : 1))
      for (const auto second : all.first(checks > 1 ? all.size() : 1)) found.push_back({advert, first, second});
  for (std::size_t end = 1; scenario.is_partition && end <= nodes; ++end) found.push_back({.end = end});
  return found;
}

Duration part_of(Duration whole, double part) {
  const auto edge = std::min<Duration>(arrival, whole / 20);
  return edge + std::chrono::duration_cast<Duration>((whole - 2 * edge) * part);
}

Duration check_interval(const ClusterPlan &plan, const NodeEvent &node_event) {
  const auto &scripts = plan.nodes[node_event.node].plan.scripts;
  const auto found = std::ranges::find(scripts, node_event.object, &vrrp::ScriptPlan::name);
  return found == scripts.end() ? Duration{0} : found->interval;
}

/// Runs until the master's next advert, and then for this fraction of its interval.
void await_phase(Cluster &cluster, double part) {
  const auto &routers = cluster.plan().routers;
  const auto holds = [&](const InstanceRef &ref) { return cluster.current_state(ref).answers; };
  const auto master = std::ranges::find_if(routers.front(), holds);
  const auto &ref = master == routers.front().end() ? routers.front().front() : *master;
  const auto interval = cluster.plan().instance(ref).router.advert_interval;
  cluster.run_to_advert(ref, 2 * interval);
  cluster.run_for(part_of(interval, part));
}

void await_advert(Cluster &cluster, const InstanceRef &ref) {
  cluster.run_to_advert(ref, 2 * cluster.plan().instance(ref).router.advert_interval);
  cluster.run_for(arrival);
}

void inject_events(Cluster &cluster, const std::vector<NodeEvent> &event, const Phases &phases) {
  auto check = phases.first_check;
  for (auto node_event : event) {
    if (is_check(node_event)) {
      node_event.next_run = std::chrono::duration_cast<Duration>(check_interval(cluster.plan(), node_event) * check);
      check = phases.second_check;
    }
    cluster.inject(node_event);
  }
}

std::vector<std::optional<Instant>> check_failures(const ClusterPlan &plan, const Scenario &scenario,
                                                   Instant event_at) {
  std::vector<std::optional<Instant>> fails_from(plan.nodes.size());
  const auto add = [&](const std::vector<NodeEvent> &events, Instant at) {
    for (const auto &one : events)
      if (!fails_from[one.node] && fails_check(plan, one)) fails_from[one.node] = at;
  };
  for (const auto &step : scenario.before) add(step, Instant{});
  add(scenario.event, event_at);
  return fails_from;
}

Timeline run_scenario(const ClusterPlan &plan, const Scenario &scenario, const Phases &phases) {
  Cluster cluster{plan};
  Timeline timeline;
  prepare(cluster, scenario.before);
  cluster.prefer(phases.preferred);
  await_phase(cluster, phases.advert);
  if (phases.collides) cluster.allow_collision();
  timeline.event_at = cluster.now();
  timeline.fails_from = check_failures(plan, scenario, timeline.event_at);
  inject_events(cluster, scenario.event, phases);
  if (!scenario.end.empty()) {
    cluster.run_for(scenario.length);
    if (phases.end > 0) await_advert(cluster, plan.routers.front()[phases.end - 1]);
    timeline.over_at = cluster.now();
    inject_events(cluster, scenario.end, phases);
  }
  cluster.run_for(time_to_settle(plan));
  timeline.end = cluster.now();
  timeline.samples = cluster.timeline();
  for (std::size_t node = 0; node < plan.nodes.size(); ++node) {
    timeline.decisions.push_back(cluster.node(node).decisions());
    timeline.priorities.push_back(cluster.node(node).priorities());
    timeline.sources.push_back(plan.nodes[node].sources);
  }
  return timeline;
}

/// Tracks which nodes have the VIPs of one virtual router.
class Observer {
 public:
  Observer(const VirtualRouter &router, const Timeline &timeline, bool is_partition)
      : router_{router}, timeline_{timeline}, is_partition_{is_partition} {}

  RunResult watch() {
    for (const auto &sample : timeline_.samples) {
      if (!std::ranges::contains(router_, sample.ref)) continue;
      if (sample.at >= timeline_.event_at) begin();
      account_until(sample.at);
      add_sample(sample);
    }
    begin();
    account_until(timeline_.end);
    outcome_.ends_in_outage = !is_served();
    drop_transients();
    return outcome_;
  }

 private:
  /// Records the holders at the time of the event.
  void begin() {
    if (!std::exchange(has_begun_, true)) outcome_.before = holders_;
  }

  /// Returns whether a node whose checks pass has the VIPs. It is valid from the event on.
  bool is_served() const {
    return std::ranges::any_of(holders_, [this](std::size_t node) { return !timeline_.fails_from[node]; });
  }

  /// Accounts for the time from the last change to `until`.
  void account_until(Instant until) {
    const auto from = std::max(since_, timeline_.event_at);
    since_ = until;
    if (until <= timeline_.event_at) return;
    record_succession(from, until);
    if (holders_.empty()) outcome_.no_master += until - from;
    if (!is_served()) outcome_.outage += until - from;
    const auto counted = is_partition_ ? std::max(from, *timeline_.over_at) : from;
    if (holders_.size() > 1 && until > counted) outcome_.two += until - counted;
  }

  void record_succession(Instant from, Instant until) {
    const bool is_over = is_partition_ && from >= *timeline_.over_at;
    if (until == from || is_over) return;
    if (!outcome_.masters.empty() && outcome_.masters.back() == holders_) return;
    outcome_.masters.push_back(holders_);
  }

  void add_sample(const StateSample &sample) {
    const auto node = sample.ref.node;
    std::erase(holders_, node);
    if (!sample.answers) return;
    holders_.insert(std::ranges::lower_bound(holders_, node), node);
    const bool is_new = !std::ranges::contains(before(), node);
    if (sample.at >= timeline_.event_at && is_new && !outcome_.after) outcome_.after = sample.at - timeline_.event_at;
  }

  const Holders &before() const { return outcome_.before; }

  /// Drops outages and split brains from the succession, unless the run ends with one.
  void drop_transients() {
    auto &all = outcome_.masters;
    Succession lasting;
    for (std::size_t at = 0; at < all.size(); ++at) {
      if (all[at].size() != 1 && at + 1 < all.size()) continue;
      if (lasting.empty() || lasting.back() != all[at]) lasting.push_back(all[at]);
    }
    if (lasting.size() > 1 && lasting.front() == before()) lasting.erase(lasting.begin());
    all = std::move(lasting);
  }

  const std::vector<InstanceRef> &router_;
  const Timeline &timeline_;
  bool is_partition_;
  Holders holders_;
  Instant since_{};
  bool has_begun_ = false;
  RunResult outcome_;
};

/// Returns the cluster with the fastest possible BFD timing: sessions come up at once, and a node fails just before its
/// next packet is due. Returns nothing if the cluster has no sessions.
std::optional<ClusterPlan> with_fast_sessions(const ClusterPlan &plan) {
  if (std::ranges::all_of(plan.nodes, [](const NodePlan &node) { return node.sessions.empty(); })) return std::nullopt;
  auto fast = plan;
  for (auto &node : fast.nodes)
    for (auto &session : node.sessions) {
      session.set_up = Duration{0};
      session.detection -= session.interval;
    }
  return fast;
}

/// The kernel retries the resolution of a lost unicast peer once a second (arp(7), retrans_time_ms).
Duration neighbour_delay(const ClusterPlan &plan) {
  const bool is_unicast = plan.instance(plan.routers.front().front()).unicast();
  return is_unicast ? std::chrono::seconds{1} : Duration{0};
}

void add(Forecast &forecast, const RunResult &outcome, bool first) {
  if (first) {
    forecast.before = outcome.before;
    forecast.no_master = {outcome.no_master, outcome.no_master};
    forecast.two = {outcome.two, outcome.two};
    forecast.outage = {outcome.outage, outcome.outage};
  }
  forecast.no_master.widen(outcome.no_master);
  forecast.two.widen(outcome.two);
  forecast.outage.widen(outcome.outage);
  forecast.is_outage_endless = forecast.is_outage_endless || outcome.ends_in_outage;
  if (outcome.after && !forecast.after) forecast.after = Range{*outcome.after, *outcome.after};
  if (outcome.after) forecast.after->widen(*outcome.after);
  if (!std::ranges::contains(forecast.masters, outcome.masters)) forecast.masters.push_back(outcome.masters);
}

Holders at_rest(const ClusterPlan &plan) {
  Cluster cluster{plan};
  prepare(cluster, {});
  Holders holders;
  for (const auto &ref : plan.routers.front())
    if (cluster.current_state(ref).answers) holders.push_back(ref.node);
  return holders;
}

/// Returns the order in which nodes become master when each master in turn dies.
std::vector<std::size_t> succession(const ClusterPlan &plan, std::size_t preferred) {
  Cluster cluster{plan};
  prepare(cluster, {}, preferred);
  std::vector<std::size_t> all;
  for (auto master = master_of(cluster); master; master = master_of(cluster)) {
    all.push_back(*master);
    cluster.inject({NodeEvent::Kind::dies, *master});
    cluster.run_for(time_to_settle(plan));
  }
  return all;
}

ClusterForecast forecast_cluster(const ClusterPlan &cluster) {
  ClusterForecast result{.plan = without_similar_links(without_duplicates(cluster))};
  const auto &plan = result.plan;
  result.at_rest = at_rest(plan);
  for (std::size_t node = 0; node < plan.nodes.size(); ++node)
    if (auto order = succession(plan, node); !std::ranges::contains(result.successions, order))
      result.successions.push_back(std::move(order));
  // Omitted interfaces share the forecast of the one that stands for them.
  std::map<std::pair<std::size_t, std::string>, Forecast> by_link;
  for (const auto &scenario : scenarios(plan)) {
    auto simulated = scenario;
    auto &event = simulated.event.front();
    const auto &omitted = plan.nodes[event.node].omitted_links;
    if (event.kind != NodeEvent::Kind::link_fails || !omitted.contains(event.object)) {
      result.forecasts.push_back(forecast_scenario(plan, scenario));
      continue;
    }
    event.object = omitted.at(event.object);
    const auto [known, is_new] = by_link.try_emplace({event.node, event.object});
    if (is_new) known->second = forecast_scenario(plan, simulated);
    result.forecasts.emplace_back(known->second).scenario = scenario;
  }
  return result;
}

RouterName name_of(const vrrp::InstancePlan &instance) {
  RouterName name{instance.name, {}};
  for (const auto &planned : instance.addresses) name.addresses.push_back(planned.address.address);
  return name;
}

}  // namespace

void Range::widen(Duration to) {
  min = std::min(min, to);
  max = std::max(max, to);
}

bool Forecast::may_end_with(std::size_t holders) const {
  return std::ranges::any_of(masters,
                             [holders](const Succession &one) { return !one.empty() && one.back().size() == holders; });
}

bool Forecast::has_split_brain() const { return may_end_with(2) || two.max > max_orderly_overlap; }

bool Forecast::moves() const {
  return std::ranges::any_of(masters, [this](const Succession &one) { return one != Succession{before}; });
}

Forecast forecast_scenario(const ClusterPlan &plan, const Scenario &scenario) {
  const auto is_start = [](const NodeEvent &one) { return one.kind == NodeEvent::Kind::starts; };
  Forecast forecast{.scenario = scenario, .is_failure = std::ranges::none_of(scenario.event, is_start)};
  std::tuple<Duration, Duration> longest{-1, -1};
  bool first = true;
  const auto add_run = [&](const Timeline &timeline) {
    for (const auto &router : plan.routers) {
      // Beside instances with VIPs, one without is only a second path for adverts, and serves no client.
      if (!plan.has_vips(router) && plan.has_vips(plan.routers.front())) continue;
      const auto outcome = Observer{router, timeline, scenario.is_partition}.watch();
      add(forecast, outcome, std::exchange(first, false));
      const std::tuple length{outcome.outage, outcome.after.value_or(Duration{0})};
      if (length <= longest) continue;
      longest = length;
      forecast.worst = timeline;
    }
  };
  const auto fast = with_fast_sessions(plan);
  for (const auto &one : phases(scenario, plan.routers.front().size())) {
    add_run(run_scenario(plan, scenario, one));
    if (fast) add_run(run_scenario(*fast, scenario, one));
  }
  for (std::size_t node = 0; node < plan.nodes.size(); ++node)
    add_run(run_scenario(with_highest_address(plan, node), scenario, {.advert = 0.5, .preferred = node}));
  const auto without_collision = forecast.outage.max;
  // A pair has only one backup.
  for (std::size_t node = 0; plan.nodes.size() > 2 && node < plan.nodes.size(); ++node)
    add_run(run_scenario(with_highest_address(plan, node), scenario, {.preferred = node, .collides = true}));
  forecast.collision_prolongs_outage = forecast.outage.max > without_collision + max_orderly_overlap;
  if (scenario.is_partition && forecast.may_end_with(2))
    forecast.two = {Duration{0}, forecast.two.max + neighbour_delay(plan)};
  return forecast;
}

std::vector<ClusterForecast> forecast_all(const std::vector<ClusterPlan> &plans) {
  std::vector<ClusterForecast> all;
  std::vector<const ClusterPlan *> simulated;
  for (const auto &plan : plans) {
    const auto known = std::ranges::find_if(simulated, [&](const ClusterPlan *one) { return are_alike(*one, plan); });
    const auto index = static_cast<std::size_t>(known - simulated.begin());
    if (index == simulated.size()) {
      simulated.push_back(&plan);
      all.push_back(forecast_cluster(plan));
    }
    for (const auto &router : plan.routers) all[index].routers.push_back(name_of(plan.instance(router.front())));
  }
  return all;
}

}  // namespace sempervivum::simulation
