/// The tracked files of VRRP's configuration (event/tracked_files.hpp).
#pragma once

#include <vector>

#include "event/tracked_files.hpp"
#include "vrrp/plan/tracker_plan.hpp"

namespace sempervivum::vrrp {

class FileMonitor : public event::TrackedFiles {
 public:
  using TrackedFiles::TrackedFiles;

  void initialise(const std::vector<FilePlan> &files);
  void watch(const std::vector<FilePlan> &files);
};

}  // namespace sempervivum::vrrp
