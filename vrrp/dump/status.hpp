/// What of everything that runs changes from moment to moment, as plain values for
/// other threads; what does not is the Plan's and the configuration's.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "vrrp/dump/instance_status.hpp"
#include "vrrp/dump_view.hpp"
#include "vrrp/protocol/effect.hpp"
#include "vrrp/protocol/tracking.hpp"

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
  /// By the places of the plan.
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
