// Compares what the nodes track, and checks whether a failure causes a failover.

#include <algorithm>
#include <array>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "parser/check/probed_addresses.hpp"
#include "parser/cluster/nodes.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/model/defaults.hpp"
#include "parser/schema/command_secrets.hpp"

namespace sempervivum::parser {

namespace {

constexpr std::array<std::string_view, 4> track_blocks{"track_script", "track_process", "track_file",
                                                       "track_interface"};

bool has_explained_tracks(const VirtualRouter &router) {
  return std::ranges::any_of(router, [](const Member &member) {
    return std::ranges::any_of(track_blocks, [&](std::string_view block) { return member.is_already_reported(block); });
  });
}

/// Rounds to tenths of a second: "0.6 s", "3 s".
std::string rough_time(base::Duration duration) {
  const auto tenths = (duration + std::chrono::milliseconds{50}) / std::chrono::milliseconds{100};
  return write_decimal(std::max<std::int64_t>(tenths, 1), 1) + " s";
}

/// Returns the fixed remote address that a check command probes, if there is one.
std::optional<base::IpAddress> probed_host(const Command &command) {
  for (const auto &address : probed_addresses(command))
    if (!address.is_loopback() && !address.is_any()) return address;
  return std::nullopt;
}

const Command *command_of(const Member &member, const Tracked &tracked) {
  const auto *script = member.node->script_named(tracked.name());
  return tracked.kind == Tracked::Kind::script && script && script->script ? &*script->script : nullptr;
}

/// Such a check causes a failover without failing.
bool stops_the_daemon(const Command &command) {
  const auto words = command_words(command);
  const auto has = [&](std::string_view word) { return std::ranges::contains(words, word, program_name); };
  return (has("keepalived") || has("keepalived.service")) && (has("stop") || has("killall") || has("pkill"));
}

bool has_nopreempt(const VirtualRouter &router) {
  return std::ranges::any_of(router, [](const Member &member) { return member.instance->nopreempt; });
}

bool is_in_weightless_group(const Member &member) {
  return std::ranges::any_of(member.node->config().sync_groups, [&](const SyncGroup &group) {
    return !group.sync_group_tracking_weight &&
           std::ranges::contains(group.group, member.instance->name, &NameReference::name);
  });
}

/// Also names what would keep the weight from causing a failover in either direction.
std::string weight_advice(int weight, const VirtualRouter &router) {
  std::string first;
  if (std::ranges::any_of(router, [](const Member &member) { return is_owner(*member.instance); }))
    first += "replace priority 255 with 254 and ";
  if (std::ranges::any_of(router, is_in_weightless_group))
    first += "add `sync_group_tracking_weight` to the group and ";
  if (has_nopreempt(router)) first += "remove `nopreempt` and ";
  return base::format("{}use `weight -{}` on all nodes", first, std::min(weight, max_track_weight));
}

/// A node with its priorities.
struct Participant {
  const Member &member;
  PriorityRange priorities;

  /// Whether this node preempts a running master of this priority.
  bool preempts(int priority) const { return !member.instance->nopreempt && priorities.highest() > priority; }
  base::Duration delay() const { return member.instance->preempt_delay; }
  const std::string &name() const { return member.name(); }
};

/// Checks whether the failure of each tracked object moves a virtual router to another node.
class FailoverCheck {
 public:
  FailoverCheck(const VirtualRouter &router, Diagnostics &diagnostics) : router_{router}, diagnostics_{diagnostics} {
    for (const auto &member : router) participants_.push_back({member, member.priorities()});
  }

  /// Reports the first check whose failure causes no failover, and returns its name or an empty string.
  std::string_view run(const std::set<std::string_view> &reported) {
    for (const auto &master : participants_) {
      if (fails_over(master, master.priorities.highest())) continue;  // another one is master
      for (const auto &tracked : master.priorities.tracked()) {
        const bool ineffective = tracked.dropped || (tracked.loss() > 0 && !matters(master, tracked));
        if (!ineffective || reported.contains(tracked.name())) continue;
        const auto *command = command_of(master.member, tracked);
        if (!tracked.dropped && command && stops_the_daemon(*command)) continue;
        if (tracked.dropped)
          add_dropped(master.member, tracked, next_master(master));
        else
          add(master, tracked);
        return tracked.name();
      }
    }
    return {};
  }

  /// Reports the first check whose failure causes a failover only after a long preempt_delay.
  void report_delay() {
    for (const auto &master : participants_) {
      if (fails_over(master, master.priorities.highest())) continue;  // another one is master
      for (const auto &tracked : master.priorities.tracked()) {
        const auto *late = late_successor(master, tracked);
        const auto *command = command_of(master.member, tracked);
        if (late != nullptr && !(command && stops_the_daemon(*command))) return add_delayed(master, tracked, *late);
      }
    }
  }

 private:
  bool fails_over(const Participant &master, int priority) const {
    return std::ranges::any_of(participants_,
                               [&](const Participant &other) { return &other != &master && other.preempts(priority); });
  }

  /// Whether this failure causes a failover, alone or after other failures that did not.
  bool matters(const Participant &master, const Tracked &tracked) const {
    constexpr std::size_t max_tracked = 50;
    int above = 0;
    for (const auto &other : participants_)
      if (&other != &master && !other.member.instance->nopreempt) above = std::max(above, other.priorities.highest());
    if (above < 2) return false;  // no priority falls below 1
    if (master.priorities.tracked().size() > max_tracked) return true;
    // Find the largest loss from other failures that causes no failover, then add this one.
    const int margin = master.priorities.sum() - above;
    std::set<int> losses{0};
    for (const auto &other : master.priorities.tracked())
      if (&other != &tracked)
        for (const int loss : std::ranges::to<std::vector>(losses))
          if (loss + other.loss() <= margin) losses.insert(loss + other.loss());
    return *losses.rbegin() + tracked.loss() > margin;
  }

  /// Returns the node that preempts first after this failure, if its preempt_delay is long. Otherwise returns null.
  const Participant *late_successor(const Participant &master, const Tracked &tracked) const {
    const Participant *first = nullptr;
    for (const auto &other : participants_)
      if (&other != &master && other.preempts(master.priorities.without(tracked)) &&
          (!first || other.delay() < first->delay()))
        first = &other;
    return first && first->delay() > max_ordinary_preempt_delay ? first : nullptr;
  }

  void add_delayed(const Participant &master, const Tracked &tracked, const Participant &next) {
    const auto *command = command_of(master.member, tracked);
    diagnostics_
        .add(FindingId::failover_delayed, next.member.at("preempt_delay"),
             base::format("when {} on {}, {} stays there for about {}: {} waits for its preempt_delay",
                          tracked.failure(), master.name(), address_of(*master.member.instance),
                          rough_time(preemption_time(next)), next.name()),
             base::format("remove `preempt_delay` on {}, because only the node that takes the VIP back needs it{}",
                          next.name(),
                          command && probed_host(*command)
                              ? ""
                              : "; or remove `weight` on all nodes, so that a failure causes FAULT state"))
        .related.push_back({master.member.node->at_weight(tracked), "this weight only lowers the priority"});
  }

  /// Returns how long a node takes to preempt a master whose priority has fallen below its own.
  static base::Duration preemption_time(const Participant &next) {
    const auto &instance = *next.member.instance;
    return *instance.advert_int * *instance.down_timer_adverts + next.delay();
  }

  /// Returns the node that would become master next.
  const Participant &next_master(const Participant &master) const {
    const Participant *best = nullptr;
    for (const auto &other : participants_)
      if (&other != &master && (!best || other.priorities.highest() > best->priorities.highest())) best = &other;
    return *best;  // NOLINT(clang-analyzer-core.uninitialized.UndefReturn): at least two take part
  }

  void add(const Participant &master, const Tracked &tracked) {
    const auto &next = next_master(master);
    const int left = master.priorities.without(tracked);
    const int best = next.priorities.highest();
    const auto why = left > best ? base::format("{} is higher than {}'s {}", left, next.name(), best)
                     : left == best
                         ? base::format("{} equals {}'s priority", left, next.name())
                         : base::format("{} has nopreempt and does not preempt a running master", next.name());
    const auto &node = *master.member.node;
    diagnostics_
        .add(FindingId::check_without_failover, node.at_weight(tracked),
             base::format("when {} on {}, {} stays there: {}{}", tracked.failure(), master.name(),
                          address_of(*master.member.instance), why,
                          tracked.kind == Tracked::Kind::script ? " (unless the script stops keepalived)" : ""),
             advice(master, tracked, next))
        .related.push_back(left < best
                               ? Related{next.member.at("nopreempt"), base::format("{}'s nopreempt", next.name())}
                               : Related{next.member.at("priority"), describe_priority(next)});
  }

  void add_dropped(const Member &master, const Tracked &tracked, const Participant &next) {
    const bool owner = is_owner(*master.instance);
    diagnostics_
        .add(FindingId::check_without_failover, master.node->at_weight(tracked),
             base::format("when {} on {}, {} stays there: {} is ignored, because it has a weight and {} {}",
                          tracked.failure(), master.name(), address_of(*master.instance), tracked.name(),
                          master.instance->name, owner ? "has priority 255" : "is in a vrrp_sync_group"),
             base::format("set `weight 0` on all nodes: a failure then causes FAULT state, and {} takes over",
                          next.name()))
        .related.push_back({next.member.at("priority"), describe_priority(next)});
  }

  /// Describes the components of the node's priority.
  static std::string describe_priority(const Participant &participant) {
    const int base = participant.priorities.base();
    const int bonus = participant.priorities.highest() - base;
    return bonus == 0 ? base::format("priority {} on {}", base, participant.name())
                      : base::format("priority {} on {}, and {} while its tracked objects are up", base,
                                     participant.name(), bonus);
  }

  /// A check that fails on all nodes at once needs a weight, because in FAULT state no node would have the VIP.
  std::string advice(const Participant &master, const Tracked &tracked, const Participant &next) const {
    const auto &instance = *next.member.instance;
    const base::Duration unit = instance.version == VrrpVersion::v2 ? std::chrono::seconds{1} : *instance.advert_int;
    const auto skew = unit * (256 - next.priorities.highest()) / 256;
    const auto *command = command_of(master.member, tracked);
    const bool shared = command && probed_host(*command);
    const int weight = needed_weight(master, tracked, next);
    auto by_fault =
        base::format("remove `weight` on all nodes: a failure then causes FAULT state, and {} takes over in {}",
                     next.name(), rough_time(skew));
    const auto by_weight =
        base::format("{}, and {} takes over in about {}{}", weight_advice(weight, router_), next.name(),
                     rough_time(preemption_time(next)),
                     next.delay() > base::Duration::zero() ? ", because it waits for its `preempt_delay`" : "");
    if (weight == 0 || (has_nopreempt(router_) && !shared)) return by_fault;
    return shared ? by_weight : by_fault + "; or " + by_weight;
  }

  /// Returns the smallest weight whose loss puts the master below the next node, or 0 if there is none.
  static int needed_weight(const Participant &master, const Tracked &tracked, const Participant &next) {
    const auto &theirs = next.priorities.tracked();
    const auto same = std::ranges::find(theirs, tracked.name(), &Tracked::name);
    const int own = master.priorities.without_weight_of(tracked);
    const int other = same == theirs.end() ? next.priorities.highest() : next.priorities.without_weight_of(*same);
    const int weight = own - other + 1;
    return other < 2 || weight > max_track_weight ? 0 : std::max(weight, 1);
  }

  const VirtualRouter &router_;
  std::vector<Participant> participants_;
  Diagnostics &diagnostics_;
};

class CheckComparison {
 public:
  CheckComparison(const Cluster &cluster, Diagnostics &diagnostics) : cluster_{cluster}, diagnostics_{diagnostics} {}

  void run() {
    for (const auto &router : cluster_.routers) {
      if (router.size() < 2 || has_explained_tracks(router)) continue;
      const auto priority_is_known = [](const Member &member) { return !member.is_already_reported("priority"); };
      if (std::ranges::all_of(router, priority_is_known)) {
        FailoverCheck check{router, diagnostics_};
        check.report_delay();
        const auto ineffective = check.run(reported_);
        if (!ineffective.empty()) reported_.insert(ineffective);
      }
      missing(router);
      shared(router);
    }
    check_nothing_tracked();
  }

 private:
  using Names = std::set<std::pair<Tracked::Kind, std::string_view>>;

  /// Omits interfaces, because their names may differ between nodes.
  static Names names_of(const Member &member) {
    Names names;
    for (const auto &tracked : member.node->objects().of(*member.instance))
      if (tracked.kind != Tracked::Kind::interface) names.emplace(tracked.kind, tracked.name());
    return names;
  }

  /// Reports a node that tracks a strict subset of what another node tracks.
  void missing(const VirtualRouter &router) {
    const auto &most =
        *std::ranges::max_element(router, {}, [](const Member &member) { return names_of(member).size(); });
    const auto all = names_of(most);
    for (const auto &member : router) {
      const auto own = names_of(member);
      if (own.size() == all.size() || !std::ranges::includes(all, own)) continue;
      const auto lacking = std::ranges::find_if(all, [&](const auto &name) { return !own.contains(name); });
      if (!reported_.insert(lacking->second).second) continue;
      const auto tracked = most.node->objects().of(*most.instance);
      const auto line = std::ranges::find(tracked, lacking->second, &Tracked::name);
      diagnostics_
          .add(FindingId::check_missing, member.at("track_script"),
               base::format("({}) {} does not track {}, as {} does: it may take over {} while its service is down",
                            member.instance->name, member.name(), lacking->second, most.name(),
                            address_of(*member.instance)),
               "track the same on all nodes")
          .related.push_back({most.node->at(line->line->span), base::format("{} tracks it", most.name())});
    }
  }

  static bool is_fault(const Tracked &tracked) {
    return tracked.weight.value == 0 && !tracked.weight.reverse && !tracked.ignored;
  }

  /// Returns the difference between the highest and the lowest priority.
  static int distance_of(const VirtualRouter &router) {
    const auto highest = [](const Member &member) { return member.priorities().highest(); };
    const auto [low, high] = std::ranges::minmax(router | std::views::transform(highest));
    return high - low;
  }

  /// Reports a check without a weight that probes the same host from every node.
  void shared(const VirtualRouter &router) {
    const auto &first = router.front();
    for (const auto &tracked : first.node->objects().of(*first.instance)) {
      const auto *command = command_of(first, tracked);
      const auto host = command && is_fault(tracked) ? probed_host(*command) : std::nullopt;
      const auto runs_it = [&](const Member &member) {
        return std::ranges::any_of(member.node->objects().of(*member.instance), [&](const Tracked &other) {
          const auto *same = command_of(member, other);
          return same && is_fault(other) && same->argv == command->argv;
        });
      };
      if (!host || !std::ranges::all_of(router, runs_it) || !reported_.insert(tracked.name()).second) continue;
      const auto &last = router.back();
      diagnostics_
          .add(FindingId::fails_everywhere, first.node->at(tracked.line->span),
               base::format("when {} does not answer, {} puts all nodes into FAULT state, and no node has {}",
                            host->to_string(), tracked.name(), address_of(*first.instance)),
               weight_advice(distance_of(router) + 1, router) + ": then one of them keeps the address")
          .related.push_back({last.at("track_script"), base::format("{} checks the same host", last.name())});
    }
  }

  /// Whether the node has virtual servers. Their real servers have health checks, and a failure there needs no
  /// failover.
  static bool is_director(const Member &member) {
    const auto &servers = member.node->config().virtual_servers;
    return !servers.empty() || !member.node->config().virtual_server_groups.empty();
  }

  void check_nothing_tracked() {
    const VirtualRouter *first = nullptr;
    for (const auto &router : cluster_.routers) {
      if (has_explained_tracks(router) || std::ranges::any_of(router, is_director)) return;
      for (const auto &member : router)
        if (!member.node->objects().of(*member.instance).empty()) return;
      if (!first && router.size() > 1) first = &router;
    }
    if (!first) return;
    const auto &member = first->front();
    diagnostics_
        .add(FindingId::nothing_tracked, member.node->at(member.instance->span),
             base::format("({}) no node tracks anything: a master whose service is down keeps {}",
                          member.instance->name, address_of(*member.instance)),
             "add a `vrrp_script` that checks the service, and `track_script`")
        .related.push_back({first->back().node->at(first->back().instance->span),
                            base::format("{}'s instance is here", first->back().name())});
  }

  const Cluster &cluster_;
  Diagnostics &diagnostics_;
  /// The names of the checks already reported, so that one tracked by several instances is reported once.
  std::set<std::string_view> reported_;
};

}  // namespace

void compare_checks(const Cluster &cluster, Diagnostics &diagnostics) { CheckComparison{cluster, diagnostics}.run(); }

}  // namespace sempervivum::parser
