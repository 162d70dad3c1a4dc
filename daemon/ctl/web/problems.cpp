#include "daemon/ctl/web/problems.hpp"

#include <algorithm>
#include <set>

#include "base/format.hpp"
#include "daemon/ctl/common/problem_kinds.hpp"

namespace sempervivum::ctl::web {
namespace {

using daemon::ProblemKind;
using vrrp::FaultReason;

bool has_public_text(const daemon::Problem &problem) { return traits_of(problem.kind).public_words.empty(); }

std::string text_with_owner(const daemon::Problem &problem, const vrrp::InstanceStatus &owner) {
  if (problem.kind != ProblemKind::fault) return base::format("{}: {}", owner.name, public_text(problem));
  const auto reasons = fault_reasons(owner);
  return base::format("{} is in fault{}{}", owner.name, reasons.empty() ? "" : ": ", reasons);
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
  return has_public_text(problem) ? problem.text : std::string{traits_of(problem.kind).public_words};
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
