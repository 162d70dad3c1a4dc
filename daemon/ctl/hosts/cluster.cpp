#include "daemon/ctl/hosts/cluster.hpp"

#include <algorithm>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/format.hpp"
#include "daemon/api/routes.hpp"
#include "daemon/ctl/hosts/vip_table.hpp"
#include "parser/check/tracked.hpp"
#include "vrrp/dump/instance_status.hpp"

namespace sempervivum::ctl {

// The output of `-H --json`.

struct ClusterNode {
  std::string node;
  bool answers;
  std::string why;
  std::optional<std::string> version{};
};
BOOST_DESCRIBE_STRUCT(ClusterNode, (), (node, answers, why, version))

struct ClusterRole {
  std::string node;
  std::optional<vrrp::State> state{};
  std::optional<base::Priority> priority{};
};
BOOST_DESCRIBE_STRUCT(ClusterRole, (), (node, state, priority))

struct ClusterAddress {
  std::string address, vrid;
  daemon::HealthLevel health;
  std::string why;
  std::vector<ClusterRole> nodes{};
  /// The VRIDs as numbers. There are several if the nodes disagree.
  std::vector<base::Vrid> vrids{};
};
BOOST_DESCRIBE_STRUCT(ClusterAddress, (), (address, vrid, health, why, nodes, vrids))

struct ClusterPage {
  int version = 1;
  std::vector<ClusterNode> nodes{};
  std::vector<ClusterAddress> addresses{};
  daemon::HealthLevel health = daemon::HealthLevel::unknown;
};
BOOST_DESCRIBE_STRUCT(ClusterPage, (), (version, nodes, addresses, health))

namespace {

using daemon::HealthLevel;

bool hangs(const daemon::StatusPage &page) {
  return std::ranges::any_of(page.processes, [](const auto &process) { return process.silent_for.has_value(); });
}

/// The instance that one node has for a VIP.
struct NodeInstance {
  const std::string &host;
  const vrrp::InstanceStatus &status;
  /// The node's clock when it took the status, in seconds since 1970.
  double time = 0;
};

/// After this many seconds a takeover is overdue, even if no cause is known.
constexpr double takeover_timeout = 60;

std::set<std::string> failing_checks(const vrrp::InstanceStatus &instance) {
  std::set<std::string> names;
  for (const auto &tracker : instance.tracked)
    if (tracker.ok == false) names.insert(tracker.name);
  return names;
}

bool is_healthier(const vrrp::InstanceStatus &backup, const std::set<std::string> &failing_on_master) {
  const auto is_unknown = [](const vrrp::TrackerStatus &tracker) { return !tracker.ok || tracker.cannot_run; };
  if (backup.state != vrrp::State::backup || backup.waits || !backup.dropped_trackers.empty() ||
      std::ranges::any_of(backup.tracked, is_unknown))
    return false;
  const auto failing = failing_checks(backup);
  return failing.size() < failing_on_master.size() && std::ranges::includes(failing_on_master, failing);
}

/// Returns for how many seconds the state and the results of the checks are known to have been as they are.
double unchanged_for(const NodeInstance &node) {
  auto since = node.status.since.value_or(node.time);
  for (const auto &tracker : node.status.tracked)
    since = std::max(since, tracker.since.value_or(tracker.ok == false ? node.time : since));
  return node.time - since;
}

/// Returns what keeps a backup from taking over. The list is empty while an ordinary failover is in progress.
std::vector<std::string> obstacles(const NodeInstance &master, const NodeInstance &backup) {
  const auto &status = backup.status;
  const auto own = status.priority.effective;
  const auto theirs = master.status.priority.effective;
  std::vector<std::string> found;
  if (own <= theirs)
    found.push_back(
        base::format("{} has priority {}, and {} still has {}", backup.host, own.value(), master.host, theirs.value()));
  if (status.nopreempt) found.push_back(backup.host + " has nopreempt");
  // The first advert with the lower priority may end the hold.
  if (status.held && status.master && status.master->priority == theirs)
    found.push_back(backup.host + " is held by a manual failover until 'failover --back'");
  if (!found.empty()) return found;
  if (status.preempt_delay > base::in_seconds(parser::max_ordinary_preempt_delay))
    return {base::format("{} waits for its preempt_delay of {:g} s", backup.host, status.preempt_delay)};
  if (std::min(unchanged_for(master), unchanged_for(backup)) < takeover_timeout) return {};
  if (status.group) return {base::format("{} has not taken over with its sync group {}", backup.host, *status.group)};
  return {backup.host + " has not taken over, although its priority is higher"};
}

/// Returns why no healthy backup takes over, such as "lb2 has nopreempt". Returns nothing if the master's checks pass,
/// if no backup is known to be healthier, or if one is about to take over.
///
/// A backup is healthier if it passes a check that the master fails, and fails none that the master passes.
std::optional<std::string> why_vip_stays(const NodeInstance &master, const std::vector<NodeInstance> &others) {
  const auto failing = failing_checks(master.status);
  std::vector<std::string> reasons;
  for (const auto &backup : others) {
    if (!is_healthier(backup.status, failing)) continue;
    const auto found = obstacles(master, backup);
    if (found.empty()) return std::nullopt;
    reasons.append_range(found);
  }
  if (reasons.empty()) return std::nullopt;
  return base::join(reasons, "; ");
}

/// One node's view of a VIP.
struct View {
  const NodeAnswer *node = nullptr;
  /// Null if the node does not have the VIP or has not replied.
  const vrrp::InstanceStatus *instance = nullptr;

  /// A node whose processes hang has a page without instances.
  bool answers() const { return node->page && !hangs(*node->page); }
  bool is_master() const { return instance != nullptr && instance->is_master(); }
  /// A page that was made from keepalived's dump has only the state.
  bool is_complete() const { return node->page->daemon.pid.has_value(); }
  NodeInstance node_instance() const { return {node->host, *instance, node->page->time}; }
  std::string vrid() const { return std::to_string(instance->vrid.value()); }
};
using Views = std::vector<View>;

struct Address {
  std::string text;
  Views views{};
};

std::vector<Address> collect(const std::vector<NodeAnswer> &nodes) {
  std::vector<const daemon::StatusPage *> pages;
  pages.reserve(nodes.size());
  for (const auto &node : nodes) pages.push_back(node.page ? &*node.page : nullptr);
  const VipTable table{pages};
  std::vector<Address> all;
  for (const auto &vip : table.rows()) {
    auto &views = all.emplace_back(vip.address.to_string()).views;
    for (const auto &[node, instance] : std::views::zip(nodes, vip.instances)) views.push_back({&node, instance});
  }
  return all;
}

/// Returns why `one` does not yield to `other`. It is empty if unknown, as for a page made from keepalived's dump.
std::string why_not_yielding(const View &one, const View &other, double split_for) {
  if (!one.instance->source || !other.instance->source) return {};
  for (const auto &router : one.instance->heard) {
    if (router.address != *other.instance->source) continue;
    if (router.at && one.node->page->time - *router.at > split_for) break;
    if (!router.rejected) return {};
    return base::format("{} drops {}'s adverts: {}", one.node->host, other.node->host, *router.rejected);
  }
  return base::format("{} does not hear {}", one.node->host, other.node->host);
}

std::vector<std::string> vrids_of(const Views &views) {
  std::set<std::string> all;
  for (const auto &view : views)
    if (view.instance != nullptr) all.insert(view.vrid());
  return {all.begin(), all.end()};
}

/// "virtual_router_id is 51 on lb1, 52 on lb2"
std::string different_vrids(const Views &views) {
  std::vector<std::string> parts;
  for (const auto &view : views)
    if (view.instance != nullptr) parts.push_back(base::format("{} on {}", view.vrid(), view.node->host));
  return base::format("virtual_router_id is {}", base::join(parts, ", "));
}

/// Returns how long the split brain has lasted, which is the age of the second oldest master.
double split_brain_seconds(const Views &masters) {
  std::vector<double> ages;
  for (const auto &master : masters) ages.push_back(master.node->page->time - master.instance->since.value_or(0));
  std::ranges::sort(ages, std::ranges::greater{});
  return ages[1];
}

std::string count_text(std::size_t count) { return count == 2 ? std::string{"two"} : std::to_string(count); }

std::string describe_split_brain(const Views &views, const Views &masters) {
  auto text =
      base::format("{} masters for {}", count_text(masters.size()), duration_text(split_brain_seconds(masters)));
  if (vrids_of(views).size() > 1) return text + ", " + different_vrids(views);
  for (const auto &one : masters)
    for (const auto &other : masters)
      if (const auto why = &one == &other ? "" : why_not_yielding(one, other, split_brain_seconds(masters));
          !why.empty())
        text += ", " + why;
  return text;
}

/// Describes a VIP without a master, with each node's state or first fault.
std::string describe_no_master(const Views &views) {
  std::string text = "no master";
  for (const auto &view : views) {
    if (view.instance == nullptr) continue;
    const auto &faults = view.instance->faults;
    text += base::format(", {}: {}", view.node->host,
                         faults.empty() ? record::to_text(view.instance->state) : faults.front());
  }
  return text;
}

/// Returns the nodes without an instance for the VIP: those that reply if `answering` is true, otherwise the others.
std::vector<std::string> nodes_without_instance(const Views &views, bool answering) {
  std::vector<std::string> names;
  for (const auto &view : views)
    if (view.instance == nullptr && view.answers() == answering) names.push_back(view.node->host);
  return names;
}

std::string node_problem_text(const NodeProblem &one) { return base::format("{}: {}", one.host, one.problem.text); }

/// Warns if the VIP might not survive the next failure, from each node's health of its instance.
void evaluate_redundancy(const Views &views, SharedAddress &address) {
  std::vector<std::string> all;
  const auto is_backup = [](const View &view) {
    return view.instance->state == vrrp::State::backup || view.instance->standby;
  };
  if (views.size() > 1 && std::ranges::none_of(views, is_backup)) all.emplace_back("no backup can take over");
  auto not_repeated = all;
  for (const auto &view : views) {
    const auto &page = *view.node->page;
    const auto problems = daemon::instance_health(page, *view.instance).problems;
    if (problems.empty() || (!view.is_complete() && view.instance->state != vrrp::State::fault)) continue;
    address.told.push_back({view.node->host, problems.front()});
    all.push_back(node_problem_text(address.told.back()));
    if (daemon::listed_problem(page, problems.front()) == nullptr) not_repeated.push_back(all.back());
  }
  if (all.empty()) return;
  address.level = HealthLevel::warning;
  address.verdict = base::join(all, "; ");
  address.problem = base::join(not_repeated, "; ");
}

std::optional<std::string> why_master_stays(const View &master, const Views &views) {
  std::vector<NodeInstance> others;
  for (const auto &view : views)
    if (view.instance != nullptr && !view.is_master() && view.is_complete()) others.push_back(view.node_instance());
  return why_vip_stays(master.node_instance(), others);
}

std::vector<NodeProblem> problems_of_kind(const Views &views, daemon::ProblemKind kind) {
  std::vector<NodeProblem> found;
  for (const auto &view : views) {
    if (view.instance == nullptr) continue;
    for (const auto &problem : daemon::instance_health(*view.node->page, *view.instance).problems)
      if (problem.kind == kind) found.push_back({view.node->host, problem});
  }
  return found;
}

/// Returns the master and the backups whose role checks pass. A backup counts only when a switchover's time is over.
std::vector<std::string> primaries_of(const Views &views) {
  std::vector<std::string> names;
  for (const auto &view : views) {
    if (view.is_master() && view.instance->passing_role_check() != nullptr)
      names.push_back(view.node->host + " (master)");
    if (view.instance != nullptr && view.instance->second_primary) names.push_back(view.node->host);
  }
  return names;
}

void evaluate_vip(const Views &views, SharedAddress &address) {
  Views masters;
  std::ranges::copy_if(views, std::back_inserter(masters), &View::is_master);
  const auto silent = nodes_without_instance(views, false);
  const auto &lacking = address.lacking;
  const auto conclude_with = [&](HealthLevel level, std::string verdict) {
    address.level = level;
    address.verdict = address.problem = std::move(verdict);
  };
  if (masters.size() > 1) {
    // The verdict lacks the cause that a node's own examination has found.
    for (const auto &master : masters)
      if (master.instance->findings.empty())
        std::ranges::move(problems_of_kind({master}, daemon::ProblemKind::split_brain),
                          std::back_inserter(address.told));
    return conclude_with(HealthLevel::critical, describe_split_brain(views, masters));
  }
  if (masters.empty() && silent.empty()) {
    address.told = problems_of_kind(views, daemon::ProblemKind::fault);
    return conclude_with(HealthLevel::critical, describe_no_master(views));
  }
  // If a backup still receives adverts, the silent node is a working master.
  const bool has_adverts = std::ranges::any_of(views, [](const View &view) {
    return view.instance != nullptr && (view.instance->master || view.instance->is_sound_standby());
  });
  if (masters.empty() && !has_adverts)
    return conclude_with(HealthLevel::critical,
                         base::format("{}, {} does not answer", describe_no_master(views), base::join(silent, ", ")));
  if (const auto why = masters.empty() ? std::nullopt : why_master_stays(masters.front(), views)) {
    address.told = address.quoted = problems_of_kind(masters, daemon::ProblemKind::check_fails);
    std::vector<std::string> texts;
    std::ranges::transform(address.quoted, std::back_inserter(texts), node_problem_text);
    return conclude_with(HealthLevel::critical,
                         base::format("stays on a failing node ({}): {}", base::join(texts, ", "), *why));
  }
  if (const auto primaries = primaries_of(views); primaries.size() > 1) {
    address.told = problems_of_kind(views, daemon::ProblemKind::two_primaries);
    return conclude_with(HealthLevel::warning,
                         base::format("{} primaries: {}", count_text(primaries.size()), base::join(primaries, ", ")));
  }
  if (vrids_of(views).size() > 1) return conclude_with(HealthLevel::warning, different_vrids(views));
  if (!lacking.empty())
    return conclude_with(HealthLevel::warning, base::format("not configured on {}", base::join(lacking, ", ")));
  if (silent.empty()) return evaluate_redundancy(views, address);
  address.level = HealthLevel::warning;
  address.verdict = base::format("{} does not answer", base::join(silent, ", "));
}

SharedAddress to_shared_address(const Address &address) {
  SharedAddress found{address.text, base::join(vrids_of(address.views), "/"), {}, {}, {}};
  for (const auto &view : address.views) {
    auto &role = found.roles.emplace_back();
    if (view.instance != nullptr)
      role = SharedAddress::Role{view.instance->state, view.instance->priority.effective, view.instance->vrid,
                                 shown_state(*view.instance)};
  }
  found.lacking = nodes_without_instance(address.views, true);
  evaluate_vip(address.views, found);
  return found;
}

std::string role_text(const NodeAnswer &node, const std::optional<SharedAddress::Role> &role, bool raw) {
  if (!node.page || (!role && hangs(*node.page))) return "?";
  return role ? base::format("{} {}", raw ? record::to_text(role->state) : role->shown, role->priority.value()) : "-";
}

std::string verdict_text(const SharedAddress &address) {
  const auto level = to_string(address.level);
  return address.verdict.empty() ? std::string{level} : base::format("{}: {}", level, address.verdict);
}

Row row_of(const std::vector<NodeAnswer> &nodes, const SharedAddress &address, bool raw) {
  Row row{{address.address, address.vrid}};
  for (const auto &[node, role] : std::views::zip(nodes, address.roles))
    row.cells.push_back(role_text(node, role, raw));
  row.cells.push_back(verdict_text(address));
  return row;
}

/// Returns the problems of a node, the worst first, except those that any of the addresses has in this list.
std::vector<daemon::Problem> problems_except(const NodeAnswer &node, const std::vector<SharedAddress> &addresses,
                                             std::vector<NodeProblem> SharedAddress::*list) {
  std::set<const daemon::Problem *> excepted;
  for (const auto &address : addresses)
    for (const auto &[host, problem] : address.*list)
      if (host == node.host) excepted.insert(daemon::listed_problem(*node.page, problem));
  std::vector<daemon::Problem> rest;
  for (const auto &problem : node.page->problems)
    if (!excepted.contains(&problem)) rest.push_back(problem);
  return rest;
}

/// A page that was made from keepalived's dump has no version.
std::string version_line(const std::vector<NodeAnswer> &nodes) {
  const auto has_version = [](const NodeAnswer &node) { return node.page && node.page->daemon.version; };
  if (std::ranges::none_of(nodes, has_version)) return {};
  std::vector<std::string> versions;
  for (const auto &node : nodes)
    if (node.page)
      versions.push_back(base::format("{} {}", node.host, node.page->daemon.version.value_or("keepalived")));
  return base::format("versions: {}\n", base::join(versions, ", "));
}

Row heading(const std::vector<NodeAnswer> &nodes) {
  Row row{{"ADDRESS", "VRID"}};
  row.cells.append_range(nodes | std::views::transform(&NodeAnswer::host));
  return row;
}

}  // namespace

std::vector<SharedAddress> join(const std::vector<NodeAnswer> &nodes, const std::vector<std::string> &only) {
  std::vector<SharedAddress> all;
  // The instance may have another name on the other nodes, so a match on one node selects the VIP.
  const auto wanted = [&](const View &view) { return view.instance != nullptr && is_wanted(*view.instance, only); };
  for (const auto &address : collect(nodes))
    if (std::ranges::any_of(address.views, wanted)) all.push_back(to_shared_address(address));
  return all;
}

std::vector<daemon::Problem> problems_of(const std::vector<NodeAnswer> &nodes,
                                         const std::vector<SharedAddress> &addresses) {
  std::vector<daemon::Problem> all;
  for (const auto &address : addresses)
    if (!address.problem.empty())
      all.push_back({address.level, base::format("{}: {}", address.address, address.problem)});
  for (const auto &node : nodes) {
    if (!node.page) {
      all.push_back({HealthLevel::warning, base::format("{} does not answer: {}", node.host, node.why)});
      continue;
    }
    for (const auto &problem : problems_except(node, addresses, &SharedAddress::quoted))
      all.push_back({problem.level, node_problem_text({node.host, problem})});
  }
  std::ranges::stable_sort(all, std::ranges::greater{}, &daemon::Problem::level);
  return all;
}

std::string cluster_table(const std::vector<NodeAnswer> &nodes, const std::vector<SharedAddress> &addresses,
                          const TableStyle &style) {
  const bool brief = addresses.size() > max_rows && !style.all && !style.csv && style.only.empty();
  std::vector<Row> rows;
  std::size_t left_out = 0;
  if (!style.csv) rows.push_back(heading(nodes));
  for (const auto &address : addresses) {
    const bool listed = !brief || address.level != HealthLevel::ok;
    if (listed) rows.push_back(row_of(nodes, address, style.csv));
    left_out += listed ? 0 : 1;
  }
  if (style.csv) return csv(rows);
  auto text = addresses.empty() ? std::string{} : layout(rows);
  if (left_out > 0) text += base::format("{} more are OK (-a lists them)\n", left_out);
  for (const auto &node : nodes) {
    if (!node.page)
      text += base::format("{} does not answer: {}\n", node.host, node.why);
    else if (const auto rest = problems_except(node, addresses, &SharedAddress::told); !rest.empty())
      text += base::format("{}: {}\n", node.host, daemon::headline({.health = rest.front().level, .problems = rest}));
  }
  return text + version_line(nodes);
}

std::string cluster_json(const std::vector<NodeAnswer> &nodes, const std::vector<SharedAddress> &addresses) {
  ClusterPage page;
  for (const auto &node : nodes)
    page.nodes.push_back(
        {node.host, node.page.has_value(), node.why, node.page ? node.page->daemon.version : std::nullopt});
  if (std::ranges::any_of(page.nodes, &ClusterNode::answers)) {
    const auto problems = problems_of(nodes, addresses);
    page.health = problems.empty() ? HealthLevel::ok : problems.front().level;
  }
  for (const auto &address : addresses) {
    page.addresses.push_back({address.address, address.vrid, address.level, address.verdict});
    for (const auto &[node, role] : std::views::zip(nodes, address.roles)) {
      const auto &host = node.host;
      page.addresses.back().nodes.push_back(role ? ClusterRole{host, role->state, role->priority} : ClusterRole{host});
      auto &vrids = page.addresses.back().vrids;
      if (role && !std::ranges::contains(vrids, role->vrid)) vrids.push_back(role->vrid);
    }
  }
  return record::to_json(page);
}

}  // namespace sempervivum::ctl
