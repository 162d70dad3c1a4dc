/// Watches files by path, through inotify on their directories. Nothing is polled.
///
/// A file counts as changed when it is written and closed, linked, renamed or deleted. Its directory must exist at
/// first. If the directory is removed later, as a service's directory in /run is at each restart, its parent is watched
/// until it returns. Files on file systems without inotify events (proc, sysfs, cgroup, network file systems) are
/// refused.
///
/// If the path has symbolic links, each of them and the target are watched too. So are the directories above them,
/// which may be renamed.
///
/// If a shortage of watches, descriptors or memory prevents a watch, it is tried again until it exists. The file then
/// counts as changed, because events were missed.
///
/// Not thread-safe.
#pragma once

#include <sys/inotify.h>

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/descriptor.hpp"
#include "base/retry.hpp"
#include "base/system_error.hpp"

namespace sempervivum::event {

/// Returns the first 64 bytes of a file.
base::SystemResult<std::string> try_read_file_start(const std::string &path);
/// Returns the first 64 bytes of a file, or an empty string if it cannot be read.
std::string read_file_start(const std::string &path);

class FileWatch {
 public:
  /// `lost` is empty, or the reason why the file is not watched at present. Each loss is reported once.
  using Changed = std::function<void(const std::string &path, const std::string &lost)>;

  /// The reason why a file cannot be watched.
  struct WatchError {
    bool directory_missing = false;
    std::string why;
  };

  FileWatch(boost::asio::io_context &io, Changed changed);
  FileWatch(const FileWatch &) = delete;
  FileWatch &operator=(const FileWatch &) = delete;

  /// Opens the inotify descriptor, without which no file can be watched. follow() calls it too.
  base::SystemResult<void> open();
  /// Starts to watch a file. A file that is already watched stays so, even while its directory is missing. A shortage
  /// is no error: it is reported through the callback.
  std::expected<void, WatchError> follow(const std::string &path);
  /// Stops watching all files except `paths`.
  void keep_only(const std::set<std::string> &paths);
  /// Returns the errno of the shortage that keeps a followed file from being watched, or 0.
  int shortage(const std::string &path) const;

 private:
  /// The inotify watch that serves one path.
  struct Watch {
    std::string path;
    /// The watch descriptor of the directory, or -1.
    int directory = -1;
    /// The name to wait for in that directory: the file, or the next directory on the way to it.
    std::string leaf{};
    /// Whether `leaf` is a missing directory and not the file.
    bool awaited = false;
    /// The errno of the failure that has left the path without a watch, or 0.
    int error = 0;
  };
  struct File {
    /// The watch of the file's own path, and then those of base::link_route().
    std::vector<Watch> watches;
    /// The watch descriptors of the directories above those of `watches`.
    std::vector<int> ancestors;
    /// The errno of the shortage that has left one of these directories without a watch, or 0.
    int ancestor_error = 0;
    bool is_loss_reported = false;

    /// Returns the error of the first watch that has one, or 0.
    int error() const;
  };

  int add_watch(const std::string &directory, std::uint32_t events);
  void watch_ancestors(File &file, const std::vector<std::string> &route);
  void release(int directory);
  void release(const File &former);
  void rewatch(Watch &watch);
  std::string watch_nearest_directory(Watch &watch);
  void watch_route(File &file);
  void wait();
  void read_events();
  void watch_again();
  static std::string loss_to_report(File &file);
  bool concerns(const inotify_event &event, std::string_view leaf, Watch &watch);

  base::Descriptor inotify_;
  Changed changed_;
  std::map<std::string, File> files_;
  base::Retry watch_again_;
  base::Retry read_again_;
};

}  // namespace sempervivum::event
