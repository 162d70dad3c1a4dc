#include "daemon/ctl/web/problems.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace sempervivum::ctl::web {
namespace {

using daemon::ProblemKind;
using vrrp::FaultReason;

constexpr std::array kinds_with_public_text{
    ProblemKind::process_hangs, ProblemKind::waiting,       ProblemKind::reload_refused, ProblemKind::file_changed,
    ProblemKind::group_fault,   ProblemKind::check_fails,   ProblemKind::vip_missing,    ProblemKind::past_split_brain,
    ProblemKind::near_failover, ProblemKind::quorum_lost,   ProblemKind::server_down,    ProblemKind::server_override,
    ProblemKind::no_vip,        ProblemKind::vips_differ,   ProblemKind::vip_blocked,    ProblemKind::stray_vip,
    ProblemKind::vrid_in_use,   ProblemKind::flapping,      ProblemKind::server_missing, ProblemKind::no_master,
    ProblemKind::link_down,     ProblemKind::two_primaries, ProblemKind::no_preemption};

struct GeneralText {
  ProblemKind kind;
  std::string_view text;
};
/// For the kinds whose name says too little.
constexpr std::array general_texts{
    GeneralText{ProblemKind::other, "a problem of another kind"},
    GeneralText{ProblemKind::lines_skipped, "the running configuration has errors"},
    GeneralText{ProblemKind::hold, "preemption is disabled after a manual failover"},
    GeneralText{ProblemKind::check_dropped, "a configured check is not tracked"},
    GeneralText{ProblemKind::script_unusable, "a script cannot run"},
    GeneralText{ProblemKind::shortage, "the host lacks a resource"},
    GeneralText{ProblemKind::fetch_failed, "the process that runs web checks has failed"},
    GeneralText{ProblemKind::ssl_file, "a file of the SSL block cannot be loaded"},
    GeneralText{ProblemKind::nothing_runs, "the daemon runs no instance and no service"},
    GeneralText{ProblemKind::feature_missing, "a configured feature is not available"},
    GeneralText{ProblemKind::service_missing, "a service is missing from IPVS, or empty"},
    GeneralText{ProblemKind::state_unreadable, "saved holds or maintenance cannot be read"},
    GeneralText{ProblemKind::not_checked, "the check of a real server cannot run"}};

bool has_public_text(const daemon::Problem &problem) {
  return std::ranges::count(kinds_with_public_text, problem.kind) > 0;
}

std::string text_with_owner(const daemon::Problem &problem, const vrrp::InstanceStatus &owner) {
  if (problem.kind != ProblemKind::fault) return fmt::format("{}: {}", owner.name, public_text(problem));
  const auto reasons = fault_reasons(owner);
  return fmt::format("{} is in fault{}{}", owner.name, reasons.empty() ? "" : ": ", reasons);
}

}  // namespace

std::string fault_reasons(const vrrp::InstanceStatus &instance) {
  std::set<FaultReason> reasons;
  for (const auto &fault : instance.fault_reasons)
    if (fault.reason != FaultReason::maintenance && fault.reason != FaultReason::other) reasons.insert(fault.reason);
  std::string text;
  for (const auto reason : reasons) text += (text.empty() ? "" : ", ") + describe(reason);
  return text;
}

std::string public_text(const daemon::Problem &problem) {
  if (has_public_text(problem)) return problem.text;
  const auto *general = std::ranges::find(general_texts, problem.kind, &GeneralText::kind);
  if (general != general_texts.end()) return std::string{general->text};
  auto name = record::to_text(problem.kind);
  std::ranges::replace(name, '_', ' ');
  return name;
}

std::vector<daemon::Problem> public_problems(const daemon::StatusPage &page) {
  std::vector<daemon::Problem> problems;
  std::set<std::string> listed;
  for (const auto &problem : page.problems) {
    const auto owner =
        std::ranges::find_if(page.instances, [&](const auto &one) { return problem.instance == one.name; });
    const bool names_owner = !has_public_text(problem) && owner != page.instances.end() && !problem.other_instances;
    auto text = names_owner ? text_with_owner(problem, *owner) : public_text(problem);
    if (listed.insert(text).second) problems.push_back({problem.level, std::move(text), problem.kind});
  }
  return problems;
}

}  // namespace sempervivum::ctl::web
