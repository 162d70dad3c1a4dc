#include "daemon/ctl/doctor_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <utility>

#include "base/escape.hpp"
#include "daemon/api/record.hpp"
#include "daemon/ctl/tables.hpp"
#include "vrrp/doctor/diagnosis.hpp"

namespace sempervivum::ctl {
namespace {

std::string router_table(const std::vector<DoctorRouter> &routers) {
  constexpr std::size_t max_listed = 3;
  std::vector<Row> rows{{{"INTERFACE", "VRID", "FROM", "PRIORITY", "VERSION", "EVERY", "ADDRESSES", "INSTANCE"}}};
  for (const auto &router : routers) {
    const auto &all = router.addresses;
    std::string listed = all.empty() ? "-" : all.front().to_string();
    for (std::size_t at = 1; at < std::min(all.size(), max_listed); ++at) listed += " " + all[at].to_string();
    if (all.size() > max_listed) listed += fmt::format(" and {} more", all.size() - max_listed);
    rows.push_back(
        {{router.interface, std::to_string(router.vrid.value()), router.from.to_string(),
          std::to_string(router.priority.value()), std::to_string(router.version),
          fmt::format("{:g} s", router.interval), listed, base::for_terminal(router.instance.value_or("-"))}});
  }
  return layout(rows);
}

}  // namespace

bool DoctorReport::has_error() const {
  return std::ranges::count(findings, vrrp::FindingLevel::error, &vrrp::FindingStatus::level) > 0;
}

DoctorReport doctor_report(std::span<const vrrp::ExaminedInstance> instances, const vrrp::Observation &seen) {
  DoctorReport report{.seconds = base::in_seconds(seen.duration)};
  for (const auto &router : seen.routers) {
    const auto ours =
        std::ranges::find_if(instances, [&](const auto &one) { return vrrp::has_same_vrid(one, router); });
    report.routers.push_back({router.link_name, router.vrid, router.arrival.source, router.priority, router.version,
                              base::in_seconds(router.interval), router.addresses,
                              ours == instances.end() ? std::nullopt : std::optional{ours->plan.name}});
  }
  for (const auto &instance : instances) {
    const auto &name = instance.plan.name;
    auto diagnosis = vrrp::diagnose(instance, seen);
    for (const auto &finding : diagnosis.findings) report.findings.push_back(vrrp::finding_status(name, finding));
    for (auto &note : diagnosis.notes) report.notes.push_back({name, std::move(note)});
  }
  return report;
}

std::string to_text(const DoctorReport &report) {
  auto text = report.routers.empty() ? "no other VRRP router was heard\n" : router_table(report.routers);
  text += "\n";
  const auto add_line = [&text](const std::string &line) { text += base::for_terminal(line) + "\n"; };
  for (const auto &[name, level, instance, what, help] : report.findings) {
    add_line(fmt::format("{}: {}: {} [{}]", instance, record::to_text(level), what, to_words(name)));
    std::istringstream lines{help};
    for (std::string line; std::getline(lines, line);) add_line("  help: " + line);
  }
  for (const auto &[instance, note] : report.notes) add_line(fmt::format("{}: note: {}", instance, note));
  if (!report.findings.empty()) return text;
  return text + fmt::format(
                    "nothing wrong was seen in {:.1f} s\n"
                    "packets that are dropped outside this host, for example by a cloud's source address check, "
                    "cannot be seen here\n",
                    report.seconds);
}

}  // namespace sempervivum::ctl
