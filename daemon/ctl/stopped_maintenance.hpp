/// `maintenance` for a daemon that does not run: the command is stored in the file that the daemon reads at its start.
#pragma once

#include <string>
#include <vector>

#include "base/expected.hpp"
#include "daemon/ctl/commands.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::ctl {

struct MaintenanceChange {
  /// Of instances and sync groups; empty: the whole node.
  std::vector<std::string> names;
  bool on = false;
  /// In seconds since 1970; 0: no end.
  double until = 0;
};

/// Returns the exit status.
int store_maintenance(const Invocation &invocation, const MaintenanceChange &change);

/// The instances that the names mean, with all members of their sync groups; or the first name that is unknown. Pure.
base::Expected<std::vector<std::string>, std::string> instances_named(const parser::Config &config,
                                                                      const std::vector<std::string> &names);

}  // namespace sempervivum::ctl
