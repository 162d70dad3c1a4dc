#include "daemon/ctl/control/reload_remarks.hpp"

#include <algorithm>

#include "base/escape.hpp"
#include "base/format.hpp"

namespace sempervivum::ctl {
namespace {

std::string advice_for_other_nodes(const ReloadOutcome &outcome, bool has_changed_adverts) {
  if (outcome.has_failure() && has_changed_adverts)
    return "The other nodes should wait. If they still have the old adverts, put the old file back here and reload.\n";
  if (outcome.has_failure()) return "The other nodes should wait: do not reload them until this is corrected.\n";
  if (outcome.has_first_results() || has_changed_adverts) return {};
  return "The other nodes should wait until the checks have run, and 'keepalivedctl health' is OK here.\n";
}

}  // namespace

std::vector<std::string> ignored_file_warnings(const daemon::StatusPage &page) {
  std::vector<std::string> texts;
  for (const auto &problem : page.problems)
    if (problem.kind == daemon::ProblemKind::file_ignored) texts.push_back(problem.text);
  return texts;
}

std::string warning_lines(const std::vector<std::string> &warnings) {
  std::string text;
  for (const auto &warning : warnings) text += base::format("warning: {}\n", base::for_terminal(warning));
  return text;
}

std::string advert_remarks(const std::optional<daemon::ReloadPreview> &preview) {
  if (!preview) return warning_lines({"the daemon has not told whether the reload changes the adverts or a check"});
  const auto names = changed_adverts(*preview);
  if (names.empty()) return {};
  const bool is_certain =
      std::ranges::any_of(preview->instances, [](const auto &change) { return change.keeps_peers == false; });
  const auto *effect = is_certain ? "a peer rejects or misses them" : "a peer may miss them";
  return warning_lines({base::format("the reload has changed the adverts of {}, so {} until it has the same change",
                                     name_list(names), effect)}) +
         "Until then there can be two masters: reload the other nodes at once, unless they have the change already.\n";
}

std::string outcome_remarks(const daemon::ReloadPreview &preview, const std::optional<ReloadOutcome> &outcome) {
  if (outcome)
    return warning_lines(check_lines(*outcome)) + warning_lines(problem_lines(outcome->critical)) +
           advice_for_other_nodes(*outcome, !changed_adverts(preview).empty());
  const bool enters_fault =
      std::ranges::contains(preview.faults, vrrp::FaultOutcome::enters, &vrrp::FaultChange::change);
  if (!enters_fault && (!preview.checks || preview.checks->empty())) return {};
  return warning_lines({"the reload may have caused a fault, and the daemon's status cannot be read"}) +
         "The other nodes should wait until the log shows that this node is not in FAULT state.\n";
}

}  // namespace sempervivum::ctl
