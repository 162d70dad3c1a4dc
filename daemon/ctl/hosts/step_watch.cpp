#include "daemon/ctl/hosts/step_watch.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "daemon/ctl/control/reload_remarks.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"

namespace sempervivum::ctl {
namespace {

/// A shorter wait is not worth a line.
constexpr std::chrono::milliseconds silent_wait{700};

}  // namespace

StepWatch::StepWatch(ReloadSession &session, const Baseline &baseline, Callbacks callbacks,
                     base::Duration min_tolerance)
    : session_{session}, baseline_{baseline}, callbacks_{std::move(callbacks)} {
  now_.min_tolerance = min_tolerance;
  now_.nodes.resize(baseline.planned.size());
  remember_splits(VipTable::of(baseline.planned));
}

void StepWatch::on_reloaded(std::size_t node) {
  if (auto &time = now_.nodes[node].reloaded_at; !time) time = elapsed();
}

std::optional<Judgement> StepWatch::run(bool is_last_step) {
  now_.is_last_step = is_last_step;
  now_.step_began_at = elapsed();
  shown_waits_.clear();
  const auto end = now_.step_began_at + verdict_timeout + second_master_watch_time(baseline_.planned);
  while (callbacks_.read_nodes(now_.nodes)) {
    auto judgement = judge();
    const bool is_late = now_.time >= end;
    const bool is_pending = !judgement.awaited.empty() || !judgement.to_probe.empty() ||
                            !std::ranges::all_of(judgement.breaches, &Breach::is_overdue);
    std::erase_if(judgement.breaches,
                  [&](const Breach &one) { return !(one.is_overdue || is_late) || !callbacks_.is_fatal(one); });
    if (!judgement.breaches.empty() || !is_pending || is_late) return judgement;
    show_wait(judgement);
    session_.shells.pause(node_poll_pause, RemoteShells::AtSignal::finish);
  }
  return std::nullopt;
}

Judgement StepWatch::judge() {
  remember_splits(VipTable::of(now_.nodes));
  now_.time = elapsed();
  auto judgement = judge_promises(baseline_, now_);
  if (!judgement.to_probe.empty()) {
    const auto results = callbacks_.probe(judgement.to_probe | std::views::keys | std::ranges::to<std::vector>());
    for (auto &[endpoint, probe] : judgement.to_probe) {
      probe.result = results.at(endpoint);
      now_.probes.insert_or_assign(endpoint, probe);
    }
    judgement = judge_promises(baseline_, now_);
  }
  now_.broken_since = judgement.broken_since;
  return judgement;
}

void StepWatch::remember_splits(const VipTable &table) {
  for (const auto &vip : table.rows()) {
    const auto hears_rival = [&](std::size_t node) { return vip.instances[node]->second_master; };
    if (vip.holders.size() > 1 || std::ranges::any_of(vip.holders, hears_rival)) doubled_.insert(vip.key);
  }
}

void StepWatch::show_wait(const Judgement &judgement) {
  if (now_.time - now_.step_began_at < silent_wait) return;
  for (const auto &what : judgement.awaited)
    if (shown_waits_.insert(what).second) session_.show(base::format("waiting for {}\n", what));
}

void StepWatch::announce_after_splits() {
  const auto table = VipTable::of(now_.nodes);
  std::vector<NodeRequest> requests(now_.nodes.size());
  for (const auto &key : doubled_) {
    const auto *vip = table.find(key);
    if (vip == nullptr || vip->holders.size() != 1) continue;
    const auto holder = vip->holders.front();
    auto &names = requests[holder].announce;
    if (!std::ranges::contains(names, vip->instances[holder]->name)) names.push_back(vip->instances[holder]->name);
  }
  if (std::ranges::all_of(requests, [](const NodeRequest &one) { return one.announce.empty(); })) return;
  const auto results = ask_nodes(session_.shells, session_.invocation, session_.hosts, requests, node_request_timeout,
                                 RemoteShells::AtSignal::finish);
  for (const auto node : session_.all_nodes())
    if (!requests[node].announce.empty() && !results[node].failure.empty())
      session_.show(node,
                    warning_lines({"it has not announced the VIPs that had two holders: " + results[node].failure}));
}

void report_outcomes(ReloadSession &session, std::span<const std::size_t> nodes, const Judgement &judgement) {
  for (const auto &[report, outcome] : std::views::zip(session.report.nodes, judgement.outcomes)) {
    report.checks = outcome.checks;
    report.critical = outcome.critical;
    report.still_critical = outcome.still_critical;
  }
  for (const auto node : nodes) {
    const auto &outcome = judgement.outcomes[node];
    // After an undo, the node would try its old check.
    const bool stays = judgement.is_kept() || session.invocation.force;
    const auto program = stays ? program_on(session.hosts[node], session.invocation, true) : "";
    session.show(node, warning_lines(check_lines(outcome, program)));
    const auto passed = std::ranges::count(outcome.checks, CheckState::passed, &CheckOutcome::state);
    if (stays && passed > 0 && passed == std::ssize(outcome.checks))
      session.show(node, "its new and changed checks pass");
    for (const auto &line : problem_lines(outcome.still_critical))
      session.show(node, "warning: it is still CRITICAL: " + line);
  }
}

void stop_unless_kept(ReloadSession &session, const Judgement &judgement) {
  for (const auto &breach : judgement.breaches | std::views::take(max_reported_breaches))
    session.stop(breach.result, breach_sentence(breach.result, breach.text));
  if (const auto count = judgement.breaches.size(); count > max_reported_breaches)
    session.stop(session.report.result,
                 base::format("There are {} more such failures.", count - max_reported_breaches));
  if (judgement.breaches.empty() && !judgement.awaited.empty())
    session.stop(ClusterResult::no_verdict, base::format("After {} s the command still waits for {}.",
                                                         verdict_timeout.count(), judgement.awaited.front()));
}

}  // namespace sempervivum::ctl
