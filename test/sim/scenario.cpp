#include "sim/scenario.hpp"

#include <algorithm>
#include <array>

#include "sim/random.hpp"

namespace sempervivum::sim {
namespace {

using base::Duration;
using vrrp::RouterConfig;
using vrrp::Version;
using namespace std::chrono_literals;

constexpr std::array<std::string_view, 25> action_names{
    "crashes",
    "restarts",
    "stops",
    "stops gracefully",
    "script fails",
    "script recovers",
    "loses its link",
    "has its link again",
    "loses its own address",
    "has an address of its own again",
    "loses its socket",
    "has a socket again",
    "reloads",
    "is made to yield",
    "loses its master to BFD",
    "begins a switchover",
    "begins a forced switchover",
    "fails back",
    "is to have maintenance",
    "has had its maintenance",
    "is not scheduled",
    "is cut off from others",
    "network is whole again",
    "storm begins",
    "calm begins",
};

constexpr std::array<Duration, 2> v2_intervals{1s, 2s};
constexpr std::array<Duration, 5> v3_intervals{10ms, 50ms, 100ms, 1s, 2500ms};
constexpr std::size_t rounds = 5;

/// Builds a scenario and holds the state that its steps share.
class ScenarioBuilder {
 public:
  explicit ScenarioBuilder(std::uint64_t seed) : random_{seed} {}

  Scenario write();

 private:
  void choose_protocol();
  void choose_intervals();
  RouterConfig choose_config();
  base::Priority choose_priority();
  vrrp::Plan choose_node();
  void choose_packet_faults();
  void bound();
  void start_all_nodes();
  void write_round();
  void write_storm();
  void write_isolated_stall();
  void write_common_stall();
  void write_disturbance(base::Instant from, Duration length);
  Disturbance partition(base::Instant at);
  Disturbance reload(base::Instant at, std::size_t node);
  Disturbance stall(base::Instant at, std::size_t node);
  void end_storm();
  void add(base::Instant at, Action action, std::size_t node = 0);

  Random random_;
  Scenario scenario_;
  /// What all nodes have in common.
  vrrp::InstancePlan instance_;
  /// v2 clusters have one interval; v3 ones up to two.
  std::array<Duration, 2> intervals_{};
  bool has_owner_ = false;
  /// The configuration of each node after the reloads so far.
  std::vector<RouterConfig> configs_;
  base::Instant now_{};
};

void ScenarioBuilder::choose_protocol() {
  const auto version = random_.chance(400) ? Version::v2 : Version::v3;
  const bool ipv6 = version == Version::v3 && random_.chance(400);
  const bool password = version == Version::v2 && random_.chance(500);
  instance_.router.version = version;
  instance_.family = ipv6 ? base::Family::ipv6 : base::Family::ipv4;
  instance_.multicast_group = *base::IpAddress::parse(ipv6 ? "ff02::12" : "224.0.0.18");
  if (password) {
    instance_.auth = vrrp::AuthType::pass;
    instance_.auth_data.fill(std::byte{'x'});
  }
  for (auto count = random_.between(1U, 3U); count > 0; --count)
    instance_.addresses.emplace_back().address.address = nth_address(instance_.family, 98 + count);
}

void ScenarioBuilder::choose_intervals() {
  const bool v2 = instance_.router.version == Version::v2;
  const auto first = v2 ? random_.pick<Duration>(v2_intervals) : random_.pick<Duration>(v3_intervals);
  const bool mixed = !v2 && random_.chance(200);
  intervals_ = {first, mixed ? 2 * first : first};
}

base::Priority ScenarioBuilder::choose_priority() {
  const bool owner = !has_owner_ && random_.chance(50);
  has_owner_ = has_owner_ || owner;
  if (owner) return base::owner_priority;
  // A narrow range makes ties.
  return base::Priority{
      static_cast<std::uint8_t>(random_.chance(500) ? random_.between(100, 102) : random_.between(1, 254))};
}

RouterConfig ScenarioBuilder::choose_config() {
  RouterConfig config;
  config.version = instance_.router.version;
  config.vrid = base::Vrid{51};
  config.advert_interval = random_.pick<Duration>(intervals_);
  config.down_timer_adverts = random_.chance(800) ? 3 : random_.between(2U, 5U);
  config.nopreempt = random_.chance(250);
  config.timer_expired_backup = config.nopreempt && random_.chance(500);
  config.owner_starts_as_backup = random_.chance(300);
  config.preempt_delay = random_.chance(200) ? config.advert_interval * random_.between(1U, 5U) : 0s;
  config.lower_priority_no_advert = random_.chance(200);
  config.higher_priority_send_advert = random_.chance(200);
  config.priority = choose_priority();
  return config;
}

vrrp::Plan ScenarioBuilder::choose_node() {
  vrrp::Plan node;
  node.instances = {instance_};
  node.instances[0].router = choose_config();
  if (!random_.chance(600)) return node;
  constexpr std::array<int, 6> weights{0, 0, 2, 50, -2, -50};
  node.instances[0].trackers = {
      {.kind = vrrp::TrackKind::script, .name = "script", .weight = random_.pick<int>(weights)}};
  // Seen when it says something else.
  node.scripts = {{.name = "script", .command = {}, .interval = 24h}};
  return node;
}

void ScenarioBuilder::choose_packet_faults() {
  constexpr std::array<unsigned, 5> losses{0, 10, 100, 300, 600};
  scenario_.packet_faults = {.loss = random_.pick<unsigned>(losses),
                             .duplicate = random_.chance(300) ? 100U : 0U,
                             .corrupt = random_.chance(300) ? 50U : 0U};
  const auto interval = std::min(intervals_[0], intervals_[1]);
  scenario_.min_delay = interval / 1000;
  constexpr std::array<int, 4> divisors{500, 100, 10, 2};
  scenario_.bounds.delay = interval / random_.pick<int>(divisors);
}

void ScenarioBuilder::bound() {
  auto &bounds = scenario_.bounds;
  bounds.interval = std::max(intervals_[0], intervals_[1]);
  const auto skew = instance_.router.version == Version::v2 ? Duration{1s} : bounds.interval;
  constexpr unsigned most_adverts = 5;
  bounds.down = bounds.interval * most_adverts + skew + skew / 32;  // of a held backup
  bounds.preempt_delay = bounds.interval * most_adverts;
}

void ScenarioBuilder::add(base::Instant at, Action action, std::size_t node) {
  scenario_.disturbances.push_back(
      {.at = at, .action = action, .node = node, .detail = 0, .config = {}, .length = {}, .timers_first = false});
}

void ScenarioBuilder::start_all_nodes() {
  for (std::size_t node = 0; node < scenario_.nodes.size(); ++node)
    add(now_ + random_.between(Duration{0}, 3 * scenario_.bounds.interval), Action::restart, node);
  now_ += 3 * scenario_.bounds.interval;
}

Disturbance ScenarioBuilder::partition(base::Instant at) {
  const auto everybody = (std::uint64_t{1} << scenario_.nodes.size()) - 1;
  return {.at = at,
          .action = Action::partition,
          .node = 0,
          .detail = 1 + random_.below(everybody - 1),
          .config = {},
          .length = {},
          .timers_first = false};
}

Disturbance ScenarioBuilder::reload(base::Instant at, std::size_t node) {
  auto &config = configs_[node];
  // No node becomes or ceases to be the owner: two owners would be a configuration error.
  const auto priority = config.priority;
  config = choose_config();
  if (priority == base::owner_priority || config.priority == base::owner_priority) config.priority = priority;
  return {.at = at,
          .action = Action::reload,
          .node = node,
          .detail = 0,
          .config = config,
          .length = {},
          .timers_first = false};
}

/// From less than an interval to longer than any peer waits.
Disturbance ScenarioBuilder::stall(base::Instant at, std::size_t node) {
  const auto &bounds = scenario_.bounds;
  const auto longest = random_.chance(300) ? bounds.interval : 2 * bounds.down;
  return {.at = at,
          .action = Action::stall,
          .node = node,
          .detail = 0,
          .config = {},
          .length = random_.between(Duration{1}, longest),
          .timers_first = random_.chance(500)};
}

void ScenarioBuilder::write_disturbance(base::Instant from, Duration length) {
  constexpr std::array<Action, 29> actions{Action::crash,
                                           Action::restart,
                                           Action::restart,
                                           Action::stop,
                                           Action::script_fails,
                                           Action::script_fails,
                                           Action::script_recovers,
                                           Action::link_down,
                                           Action::link_up,
                                           Action::source_lost,
                                           Action::source_back,
                                           Action::socket_lost,
                                           Action::socket_back,
                                           Action::reload,
                                           Action::reload,
                                           Action::yield,
                                           Action::stall,
                                           Action::stall,
                                           Action::partition,
                                           Action::heal,
                                           Action::stop_gracefully,
                                           Action::lose_master,
                                           Action::lose_master,
                                           Action::begin_switchover,
                                           Action::begin_switchover,
                                           Action::forced_switchover,
                                           Action::fail_back,
                                           Action::maintain,
                                           Action::end_maintenance};
  const auto at = from + random_.between(Duration{0}, length);
  const auto action = random_.pick<Action>(actions);
  const auto node = static_cast<std::size_t>(random_.below(scenario_.nodes.size()));
  if (action == Action::partition) return scenario_.disturbances.push_back(partition(at));
  if (action == Action::stall) return scenario_.disturbances.push_back(stall(at, node));
  if (action == Action::reload) return scenario_.disturbances.push_back(reload(at, node));
  add(at, action, node);
}

/// Most nodes have recovered when the calm begins, so that the calm tests an election.
void ScenarioBuilder::end_storm() {
  add(now_, Action::calm);
  add(now_, Action::heal);
  for (std::size_t node = 0; node < scenario_.nodes.size(); ++node) {
    if (random_.chance(700)) add(now_, Action::restart, node);
    if (random_.chance(700)) add(now_, Action::link_up, node);
    if (random_.chance(700)) add(now_, Action::end_maintenance, node);
    if (random_.chance(900)) add(now_, Action::source_back, node);
    if (random_.chance(900)) add(now_, Action::socket_back, node);
    if (random_.chance(700)) add(now_, Action::script_recovers, node);
  }
}

void ScenarioBuilder::write_round() {
  const auto kind = random_.below(10);
  if (kind < 2)
    write_isolated_stall();
  else if (kind < 3)
    write_common_stall();
  else
    write_storm();
  end_storm();
  now_ += scenario_.bounds.settled() + 3 * scenario_.bounds.interval;
}

/// The other nodes go down. Once the remaining node should be master, it stalls, perhaps repeatedly.
void ScenarioBuilder::write_isolated_stall() {
  const auto &bounds = scenario_.bounds;
  const auto left = static_cast<std::size_t>(random_.below(scenario_.nodes.size()));
  for (std::size_t node = 0; node < scenario_.nodes.size(); ++node)
    if (node != left) add(now_, random_.chance(500) ? Action::stop : Action::crash, node);
  now_ += bounds.down + bounds.interval;
  for (auto count = random_.between(1U, 3U); count > 0; --count) {
    scenario_.disturbances.push_back(stall(now_, left));
    now_ += 2 * bounds.down + random_.between(Duration{0}, bounds.down);
  }
}

/// All nodes stall together, as on one hypervisor, and wake within an advert interval of one another.
void ScenarioBuilder::write_common_stall() {
  const auto &bounds = scenario_.bounds;
  now_ += bounds.settled();
  const auto length = stall(now_, 0).length;
  for (std::size_t node = 0; node < scenario_.nodes.size(); ++node) {
    auto &own = scenario_.disturbances.emplace_back(stall(now_, node));
    own.length = length + random_.between(Duration{0}, bounds.interval);
  }
  now_ += length + bounds.interval;
}

void ScenarioBuilder::write_storm() {
  const auto &bounds = scenario_.bounds;
  add(now_, Action::storm);
  const auto length = bounds.interval * random_.between(4U, 16U);
  for (auto count = random_.between(1U, 8U); count > 0; --count) write_disturbance(now_, length);
  now_ += length;
}

Scenario ScenarioBuilder::write() {
  choose_protocol();
  choose_intervals();
  choose_packet_faults();
  for (auto count = random_.between(2U, 5U); count > 0; --count) scenario_.nodes.push_back(choose_node());
  for (const auto &node : scenario_.nodes) configs_.push_back(node.instances[0].router);
  bound();
  start_all_nodes();
  for (std::size_t round = 0; round < rounds; ++round) write_round();
  std::ranges::stable_sort(scenario_.disturbances, {}, &Disturbance::at);
  scenario_.end = now_;
  return std::move(scenario_);
}

}  // namespace

std::string_view to_string(Action action) { return action_names[static_cast<std::size_t>(action)]; }

Scenario make_scenario(std::uint64_t seed) { return ScenarioBuilder{seed}.write(); }

base::IpAddress nth_address(base::Family family, std::size_t number) {
  std::array<std::byte, 16> bytes{};
  const bool ipv4 = family == base::Family::ipv4;
  bytes[0] = ipv4 ? std::byte{10} : std::byte{0xfe};
  bytes[1] = ipv4 ? std::byte{0} : std::byte{0x80};
  bytes[base::address_size(family) - 1] = static_cast<std::byte>(number + 1);
  return base::IpAddress{family, bytes};
}

}  // namespace sempervivum::sim
