/// `maintenance` for a stopped daemon: the command is stored in the file that the daemon reads when it starts.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "daemon/ctl/common/invocation.hpp"
#include "parser/model/model.hpp"
#include "vrrp/driver/instance_overrides.hpp"

namespace sempervivum::ctl {

struct MaintenanceChange {
  /// Names of instances and sync groups; empty for the whole node.
  std::vector<std::string> names;
  bool on = false;
  /// The end in seconds since 1970, or 0 for no end.
  double until = 0;
};

/// Returns the maintenance that is stored and has not expired. The error is the message for the user.
std::expected<vrrp::InstanceOverrides, std::string> stored_maintenance(const Invocation &invocation);

/// Returns the exit status.
int store_maintenance(const Invocation &invocation, const MaintenanceChange &change);

/// Returns the named instances with all members of their sync groups. The error is the first unknown name. Pure.
std::expected<std::vector<std::string>, std::string> instances_named(const parser::Config &config,
                                                                     const std::vector<std::string> &names);

}  // namespace sempervivum::ctl
