#include "daemon/parent/unused_configuration.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/format.hpp"
#include "daemon/parent/children.hpp"

namespace sempervivum::daemon {
namespace {

std::optional<std::string> why_nothing_runs(const parser::Config &config, const Options &options,
                                            std::string_view file) {
  const bool has_vrrp = !config.instances.empty() || has_static_resources(config);
  const bool has_services = !config.virtual_servers.empty();
  const bool has_sessions = !config.bfd_instances.empty();
  if ((has_vrrp && options.run_vrrp) || (has_services && options.run_checkers)) return std::nullopt;
  // BFD is a purpose of its own only in a file that has nothing else.
  const bool runs_sessions = has_sessions && options.run_bfd;
  if (runs_sessions && !has_vrrp && !has_services) return std::nullopt;
  std::vector<std::string_view> causes;
  if (has_vrrp) causes.emplace_back("the option -C turns off VRRP");
  if (has_services) causes.emplace_back("the option -P turns off the virtual servers");
  if (has_sessions && !runs_sessions) causes.emplace_back("the option -B turns off BFD");
  if (!causes.empty())
    return base::format("{} runs: {}", runs_sessions ? "only BFD" : "nothing", base::join(causes, ", and "));
  if (options.run_all && (options.run_vrrp || options.run_checkers) && config.global.lvs_sync_daemon)
    return std::nullopt;
  return base::format("nothing runs: {} has no usable vrrp_instance or virtual_server", file);
}

Problem lacking_feature(std::string_view feature, std::string_view requester) {
  return {HealthLevel::warning,
          base::format("{} asks for {}, which this build of keepalived lacks", requester, feature),
          ProblemKind::feature_missing};
}

}  // namespace

std::vector<Problem> unused_configuration(const parser::Config &config, const Options &options, std::string_view file,
                                          OptionalFeatures built_in) {
  std::vector<Problem> problems;
  if (auto why = why_nothing_runs(config, options, file))
    problems.push_back({HealthLevel::critical, std::move(*why), ProblemKind::nothing_runs});
  const auto &snmp = config.global.snmp;
  if (!built_in.snmp && (options.snmp || snmp.vrrp || snmp.checker || snmp.rfc || snmp.rfcv2 || snmp.rfcv3))
    problems.push_back(lacking_feature("SNMP", options.snmp ? "the option --snmp" : "the configuration"));
  if (!built_in.dbus && config.global.dbus.enable) problems.push_back(lacking_feature("D-Bus", "the configuration"));
  for (const auto &name : options.role_checks)
    if (!std::ranges::contains(config.scripts, name, &parser::Script::name))
      problems.push_back({HealthLevel::warning,
                          base::format("the option --role-check names {}, which is no vrrp_script", name),
                          ProblemKind::role_check_unknown});
  return problems;
}

}  // namespace sempervivum::daemon
