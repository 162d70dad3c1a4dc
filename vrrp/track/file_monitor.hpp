/// The tracked files of VRRP's configuration (event/tracked_files.hpp).
#pragma once

#include <vector>

#include "event/tracked_files.hpp"
#include "vrrp/plan/tracker_plan.hpp"

namespace sempervivum::vrrp {

class FileMonitor : public event::TrackedFiles {
 public:
  using TrackedFiles::TrackedFiles;

  /// Replaces the set of watched files. With `at_start` it also initialises them (init_file).
  void watch(const std::vector<FilePlan> &files, bool at_start);
};

}  // namespace sempervivum::vrrp
