#include "daemon/ctl/control/stopped_maintenance.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <set>
#include <utility>

#include "base/clock.hpp"
#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/paths.hpp"
#include "daemon/api/override_files.hpp"
#include "daemon/config/default_config.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/config_file.hpp"

namespace sempervivum::ctl {
namespace {

using Names = std::vector<std::string>;

/// The configuration that the stopped daemon will start with, as far as we can know.
struct StoppedConfig {
  std::string file;
  std::optional<parser::Config> config;
};

StoppedConfig stopped_config(const Invocation &invocation) {
  // A daemon that -s selects is not the system's, so the default configuration file does not apply to it.
  if (invocation.config.empty() && !invocation.socket.empty()) return {};
  const std::string file = invocation.config.empty() ? daemon::find_default_config().file : invocation.config;
  auto loaded = load_config_file(file);
  return {file, loaded.runnable() ? std::optional{std::move(loaded.config)} : std::nullopt};
}

std::string unusable_config(const StoppedConfig &stopped) {
  return base::format("{} cannot be used: see keepalivedctl check {}", stopped.file, base::for_shell(stopped.file));
}

daemon::OverrideFiles files_of_stopped(const Invocation &invocation, const StoppedConfig &stopped) {
  auto socket = daemon::system_sockets().control;
  if (!invocation.socket.empty()) {
    socket = control_socket(base::absolute_path(invocation.socket).value_or(invocation.socket));
  } else if (stopped.config) {
    const auto &process = stopped.config->process;
    socket = daemon::default_sockets(process.net_namespace.value_or(""), process.instance).control;
  }
  return daemon::migrated_override_files(socket);
}

/// One empty name stands for the whole node. The error is the message for the user.
std::expected<Names, std::string> instances_to_store(const StoppedConfig &stopped, const Names &names) {
  if (names.empty()) return Names{std::string{}};
  constexpr std::string_view hint = "name the daemon's configuration with --config=FILE";
  if (!stopped.config)
    return std::unexpected(base::format("{}, so '{}' cannot be looked up: {}", not_running, names.front(), hint));
  auto instances = instances_named(*stopped.config, names);
  if (instances) return instances;
  return std::unexpected(base::format("{}, and {} has no instance or sync group '{}': correct the name, or {}",
                                      not_running, stopped.file, instances.error(), hint));
}

}  // namespace

std::expected<Names, std::string> instances_named(const parser::Config &config, const Names &names) {
  std::set<std::string> instances;
  for (const auto &name : names) {
    bool known = std::ranges::contains(config.instances, name, &parser::VrrpInstance::name);
    if (known) instances.insert(name);
    for (const auto &group : config.sync_groups) {
      const bool is_member = known && std::ranges::contains(group.group, name, &parser::NameReference::name);
      if (group.name != name && !is_member) continue;
      known = true;
      for (const auto &member : group.group) instances.insert(member.name);
    }
    if (!known) return std::unexpected(name);
  }
  return Names{instances.begin(), instances.end()};
}

std::expected<vrrp::InstanceOverrides, std::string> stored_maintenance(const Invocation &invocation) {
  const auto stopped = stopped_config(invocation);
  if (!invocation.config.empty() && !stopped.config) return std::unexpected(unusable_config(stopped));
  const auto files = files_of_stopped(invocation, stopped);
  // A file that cannot be read would look like no maintenance.
  if (access(files.maintenance.c_str(), R_OK) != 0 && errno != ENOENT)
    return std::unexpected(
        base::format("{}, and {} cannot be read: {}", not_running, files.maintenance, base::errno_text(errno)));
  auto overrides = daemon::load_overrides(files).overrides;
  overrides.expire(base::seconds_since_1970());
  return overrides;
}

int store_maintenance(const Invocation &invocation, const MaintenanceChange &change) {
  const auto stopped = stopped_config(invocation);
  if (!invocation.config.empty() && !stopped.config) return fail_with(exit_usage, unusable_config(stopped));
  const auto instances = instances_to_store(stopped, change.names);
  if (!instances) return fail_with(exit_usage, instances.error());
  const auto files = files_of_stopped(invocation, stopped);
  auto overrides = daemon::load_overrides(files).overrides;
  overrides.expire(base::seconds_since_1970());
  if (!change.on && !change.names.empty() && overrides.maintains_node())
    return fail_with(exit_no, "the whole node is in maintenance: use 'maintenance off' without a name");
  for (const auto &name : *instances) {
    if (change.on)
      overrides.maintain({.instance = name, .by = "root", .since = base::seconds_since_1970(), .until = change.until});
    else
      overrides.end_maintenance(name);
  }
  const auto saved = daemon::save_overrides(files, overrides, daemon::FileOwner::of_directory);
  if (!saved) return fail_with(exit_no, base::format("{}, and {}", not_running, saved.error().message()));
  const auto who = change.names.empty() ? std::string{"it"} : base::join(*instances, ", ");
  print(base::format("{}: {} will be in {} when it starts\n", not_running, who, change.on ? "maintenance" : "service"));
  return exit_yes;
}

}  // namespace sempervivum::ctl
