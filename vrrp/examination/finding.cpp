#include "vrrp/examination/finding.hpp"

#include <algorithm>
#include <utility>

namespace sempervivum::vrrp {

void Diagnosis::add(DoctorFinding finding) {
  const auto is_same = [&](const DoctorFinding &known) {
    return known.kind == finding.kind && known.other == finding.other;
  };
  if (std::ranges::none_of(findings, is_same)) findings.push_back(std::move(finding));
}

bool Diagnosis::has(FindingKind kind) const { return std::ranges::contains(findings, kind, &DoctorFinding::kind); }

}  // namespace sempervivum::vrrp
