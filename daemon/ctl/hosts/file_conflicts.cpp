#include "daemon/ctl/hosts/file_conflicts.hpp"

#include <algorithm>
#include <array>
#include <ranges>

#include "base/format.hpp"
#include "vrrp/driver/advert_acceptance.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::ctl {
namespace {

using parser::FindingId;

constexpr std::array splitting_findings{FindingId::vrid_differs,           FindingId::version_differs,
                                        FindingId::cast_differs,           FindingId::interval_differs,
                                        FindingId::authentication_differs, FindingId::peers_differ};

bool has_hmac(const parser::Loaded &file) {
  return std::ranges::any_of(file.config.instances, [](const auto &one) { return one.auth_hmac.has_value(); });
}

vrrp::Plan plan_without_scripts(const parser::Loaded &file) {
  const auto no_command = [](const parser::Command &, const std::optional<parser::Identity> &) {
    return std::optional<base::Command>{};
  };
  return vrrp::make_plan(file.config, no_command, netlink::IprouteNames{}, file.key_files);
}

bool is_same_router(const vrrp::InstancePlan &one, const vrrp::InstancePlan &other) {
  const auto is_shared = [&](const vrrp::PlannedAddress &vip) {
    return std::ranges::any_of(other.addresses,
                               [&](const auto &its) { return its.address.address == vip.address.address; });
  };
  return one.router.vrid == other.router.vrid && std::ranges::any_of(one.addresses, is_shared);
}

/// An instance without a usable key sends nothing, so it is no second master.
bool rejects_trailers(const vrrp::InstancePlan &listener, const vrrp::Plan &speakers) {
  return !listener.key_problem && std::ranges::any_of(speakers.instances, [&](const vrrp::InstancePlan &speaker) {
    return is_same_router(listener, speaker) && !speaker.key_problem && !vrrp::accepts_trailers_of(listener, speaker);
  });
}

/// The comparison of `check` has no key files, so it leaves auth_hmac out.
void add_key_conflicts(std::span<const parser::Loaded> files, std::span<const std::string> names,
                       std::vector<std::string> &splits) {
  std::vector<vrrp::Plan> plans;
  for (const auto &file : files) plans.push_back(file.runnable() ? plan_without_scripts(file) : vrrp::Plan{});
  for (std::size_t listener = 0; listener < plans.size(); ++listener)
    for (std::size_t speaker = 0; speaker < plans.size(); ++speaker)
      for (const auto &instance : plans[listener].instances)
        if (listener != speaker && rejects_trailers(instance, plans[speaker]))
          splits.push_back(base::format("({}) the keys or modes of auth_hmac differ: {} rejects the adverts of {}",
                                        instance.name, names[listener], names[speaker]));
}

}  // namespace

FileConflicts find_conflicts(std::span<parser::Loaded> files, std::span<const std::string> names) {
  FileConflicts conflicts;
  if (files.size() < 2) return conflicts;
  std::vector<parser::NodeFile> nodes;
  for (const auto &[name, file] : std::views::zip(names, files)) {
    // A file may need its daemon's environment. Without that it can lack a setting that the comparison requires.
    if (file.runnable()) file.diagnostics = {};
    nodes.push_back({name, &file});
  }
  conflicts.comparison = parser::compare_nodes(nodes);
  if (!conflicts.comparison) conflicts.comparison = parser::unrelated_nodes(nodes);
  for (const auto &finding : conflicts.comparison->diagnostics.findings()) {
    if (finding.implied) continue;
    if (std::ranges::contains(splitting_findings, finding.id))
      conflicts.splits.push_back(finding.message);
    else if (finding.severity == parser::Severity::error)
      conflicts.errors.push_back(finding);
  }
  if (std::ranges::any_of(files, has_hmac)) add_key_conflicts(files, names, conflicts.splits);
  return conflicts;
}

std::optional<std::string> first_new_error(const FileConflicts &before, const FileConflicts &after) {
  for (const auto &error : after.errors) {
    const auto count_in = [&](const FileConflicts &conflicts) {
      return std::ranges::count(conflicts.errors, error.id, &parser::Finding::id);
    };
    if (count_in(after) > count_in(before) &&
        !std::ranges::contains(before.errors, error.message, &parser::Finding::message))
      return error.message;
  }
  return std::nullopt;
}

}  // namespace sempervivum::ctl
