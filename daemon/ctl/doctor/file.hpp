/// Selects the findings of `check` that can explain a lost VIP or service. Pure.
#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "daemon/ctl/doctor/cause.hpp"
#include "daemon/ctl/doctor/evidence.hpp"
#include "parser/load.hpp"

namespace sempervivum::ctl {

/// Returns the findings that `check` would show, with the blocks that they are in.
std::vector<FileFinding> file_findings(const parser::Loaded &loaded);

bool has_error(std::span<const FileFinding> findings);

/// What was seen on this host.
struct Symptoms {
  /// The names of instances.
  std::set<std::string> lacks_vip, in_fault, two_masters, failing_master, lacks_tracker;
  /// The names of trackers that fail or do not run, and of those that fail on a master.
  std::set<std::string> broken_scripts, failing_on_master;
  /// Another host answers for an instance that shares a VIP with a second instance.
  bool has_doubled_vip = false;
  /// Strict mode drops the packets to a VIP at which there is a service.
  bool is_service_blocked = false;
};

/// A finding that explains a symptom is reported with it. Without one only the errors are reported, what a switch would
/// change, and the findings about checks that would not notice a dead service.
std::vector<Cause> file_causes(std::span<const FileFinding> findings, const Symptoms &symptoms);

}  // namespace sempervivum::ctl
