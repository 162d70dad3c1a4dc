/// Copies the run-time state into plain values for other threads. Static data is in the Plan and the configuration.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "vrrp/driver/tracking.hpp"
#include "vrrp/dump/instance_status.hpp"
#include "vrrp/engine/dump_view.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::vrrp {

struct ScriptStatus {
  Verdict verdict = Verdict::unknown;
};

struct ProcessStatus {
  unsigned count = 0;
  bool good = false;
};

struct LinkStatus {
  std::uint32_t index = 0;
  base::HardwareAddress address;
};

struct Status {
  /// In the order of the plan's instances.
  std::vector<InstanceStatus> instances;
  std::map<std::string, State> groups;
  std::map<std::string, ScriptStatus> scripts;
  std::map<std::string, int> files;
  std::map<std::string, ProcessStatus> processes;
  /// Whether BFD sessions are up.
  std::map<std::string, bool> sessions;
  std::map<std::string, LinkStatus> links;
};

/// For SNMP. Fills only the members of the instances that SNMP serves, because it copies all instances at once.
Status take_status(const DumpView &view);

/// The full status of at most `count` instances, from index `first` on. Each takes a few microseconds.
std::vector<InstanceStatus> take_instances(const DumpView &view, std::size_t first, std::size_t count);

}  // namespace sempervivum::vrrp
