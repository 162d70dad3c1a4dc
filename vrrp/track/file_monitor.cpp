#include "vrrp/track/file_monitor.hpp"

namespace sempervivum::vrrp {
namespace {

std::vector<event::TrackedFile> to_tracked_files(const std::vector<FilePlan> &files) {
  std::vector<event::TrackedFile> tracked;
  for (const auto &[name, path, init] : files)
    tracked.push_back({name, path, init ? std::optional{init->value} : std::nullopt, init && init->overwrite});
  return tracked;
}

}  // namespace

void FileMonitor::initialise(const std::vector<FilePlan> &files) { TrackedFiles::initialise(to_tracked_files(files)); }

void FileMonitor::watch(const std::vector<FilePlan> &files) { TrackedFiles::watch(to_tracked_files(files)); }

}  // namespace sempervivum::vrrp
