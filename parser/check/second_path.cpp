// Checks a second path for adverts: an instance without VIPs, on an interface of its own, in a sync group with VIPs.

#include <algorithm>
#include <vector>

#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/check/tracked.hpp"

namespace sempervivum::parser {

namespace {

using GroupMembers = std::vector<const VrrpInstance *>;

bool is_second_path(const VrrpInstance &instance, const GroupMembers &members) {
  const auto has_vips = [](const VrrpInstance *one) { return !all_addresses(*one).empty(); };
  const auto shares_link = [&](const VrrpInstance *one) {
    return has_vips(one) && one->interface == instance.interface;
  };
  return instance.no_virtual_ipaddress && instance.interface && !has_vips(&instance) &&
         instance.virtual_routes.empty() && instance.virtual_rules.empty() && std::ranges::any_of(members, has_vips) &&
         std::ranges::none_of(members, shares_link);
}

/// Only these trackers can tell whether a link passes packets. A tracked file may get that from another program.
bool can_test_network(const Tracked &tracked) {
  return !tracked.dropped && tracked.kind != Tracked::Kind::interface && tracked.kind != Tracked::Kind::process;
}

void check_path(const VrrpInstance &path, const SyncGroup &group, bool tests_network, Diagnostics &diagnostics) {
  if (!path.dont_track_primary)
    diagnostics.add(
        FindingId::second_path_tracked, path.span,
        base::format("({}) when {} loses its carrier, vrrp_sync_group {} gives up its VIPs; on a direct cable "
                     "that happens to the backup too, even when the master dies",
                     path.name, *path.interface, group.name),
        "if the instance is only a second path for adverts, add `dont_track_primary`");
  if (!tests_network)
    diagnostics.add(
        FindingId::second_path_unchecked, path.span,
        base::format("({}) its adverts keep the backup from taking over when the master's link to the clients "
                     "has a carrier and passes nothing",
                     path.name),
        "let the sync group track a vrrp_script that pings a host in the clients' network, as the sample "
        "second-path.conf does");
}

}  // namespace

void check_second_paths(const Config &config, Diagnostics &diagnostics) {
  if (std::ranges::none_of(config.instances, &VrrpInstance::no_virtual_ipaddress)) return;
  const TrackedObjects objects{config};
  for (const auto &group : config.sync_groups) {
    GroupMembers members;
    for (const auto &instance : config.instances)
      if (std::ranges::contains(group.group, instance.name, &NameReference::name)) members.push_back(&instance);
    const bool tests_network = std::ranges::any_of(
        members, [&](const VrrpInstance *one) { return std::ranges::any_of(objects.of(*one), can_test_network); });
    for (const auto *member : members)
      if (is_second_path(*member, members)) check_path(*member, group, tests_network, diagnostics);
  }
}

}  // namespace sempervivum::parser
