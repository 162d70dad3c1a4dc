#include "event/file_watch.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <expected>
#include <ranges>
#include <system_error>
#include <utility>

#include "base/fd.hpp"
#include "base/paths.hpp"
#include "base/shortage.hpp"
#include "base/system_error.hpp"
#include "base/whole_file.hpp"

namespace sempervivum::event {
namespace {

/// All directories use one mask, because one watch can serve both a file and the wait for another file's directory.
constexpr std::uint32_t watched_events =
    IN_CLOSE_WRITE | IN_MOVED_TO | IN_MOVED_FROM | IN_DELETE | IN_CREATE | IN_MOVE_SELF | IN_ONLYDIR;

/// A directory further up is watched only for its own renaming. Another file may need more events of it.
constexpr std::uint32_t ancestor_events = IN_MOVE_SELF | IN_ONLYDIR | IN_MASK_ADD;

/// These directories are never renamed, and a security policy may forbid a watch on them.
constexpr auto fixed_directories =
    std::to_array<std::string_view>({"/", ".", "/dev", "/etc", "/run", "/tmp", "/usr", "/var", "/var/lib", "/var/run"});

/// Limits the retries when a directory is created and removed during the search. Events report later changes.
constexpr int max_seek_rounds = 20;

/// On these file systems inotify misses changes made by the kernel or by other hosts.
constexpr std::array<std::uint32_t, 13> file_systems_without_inotify{
    PROC_SUPER_MAGIC, SYSFS_MAGIC,      CGROUP_SUPER_MAGIC, CGROUP2_SUPER_MAGIC, DEBUGFS_MAGIC,
    TRACEFS_MAGIC,    BPF_FS_MAGIC,     NFS_SUPER_MAGIC,    SMB_SUPER_MAGIC,     SMB2_SUPER_MAGIC,
    CIFS_SUPER_MAGIC, FUSE_SUPER_MAGIC, DEVPTS_SUPER_MAGIC};

bool lacks_inotify(const std::string &directory) {
  struct statfs facts{};
  if (statfs(directory.c_str(), &facts) != 0) return false;
  return std::ranges::contains(file_systems_without_inotify, static_cast<std::uint32_t>(facts.f_type));
}

std::pair<std::string, std::string> split(const std::string &path) {
  const auto slash = path.rfind('/');
  if (slash == std::string::npos) return {".", path};
  return {slash == 0 ? "/" : path.substr(0, slash), path.substr(slash + 1)};
}

/// Adds the directories above the directory of `path`.
void add_ancestors(const std::string &path, std::set<std::string> &ancestors) {
  auto directory = split(split(path).first).first;
  for (; !std::ranges::contains(fixed_directories, directory); directory = split(directory).first)
    ancestors.insert(directory);
}

bool exists(const std::string &path) { return access(path.c_str(), F_OK) == 0; }

bool is_link_or_directory(const std::string &path) {
  struct stat facts{};
  return lstat(path.c_str(), &facts) == 0 && (S_ISLNK(facts.st_mode) || S_ISDIR(facts.st_mode) || facts.st_nlink > 1);
}

}  // namespace

base::SystemResult<std::string> try_read_file_start(const std::string &path) { return base::read_start(path, 64); }

std::string read_file_start(const std::string &path) { return try_read_file_start(path).value_or(std::string{}); }

FileWatch::FileWatch(boost::asio::io_context &io, Changed changed)
    : inotify_{io},
      changed_{std::move(changed)},
      watch_again_{io, [this] { watch_again(); }},
      read_again_{io, [this] { read_events(); }} {}

base::SystemResult<void> FileWatch::open() {
  if (inotify_.is_open()) return {};
  const int inotify = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
  if (inotify < 0) return std::unexpected(base::SystemError{errno, "inotify"});
  inotify_.assign(base::UniqueFd{inotify});
  wait();
  return {};
}

std::expected<void, FileWatch::WatchError> FileWatch::follow(const std::string &path) {
  if (files_.contains(path)) return {};
  auto [directory, leaf] = split(path);
  if (lacks_inotify(directory)) return std::unexpected(WatchError{false, "its file system does not support inotify"});
  const int number = add_watch(directory, watched_events);
  const int error = number < 0 ? errno : 0;
  if (number < 0 && !base::is_shortage(error))
    return std::unexpected(WatchError{error == ENOENT, base::errno_text(error)});
  auto &file = files_[path];
  file.watches.push_back({.path = path, .directory = number, .leaf = std::move(leaf), .error = error});
  if (number < 0) watch_again_.schedule();
  watch_route(file);
  return {};
}

int FileWatch::shortage(const std::string &path) const {
  const auto file = files_.find(path);
  return file != files_.end() && base::is_shortage(file->second.error()) ? file->second.error() : 0;
}

int FileWatch::File::error() const {
  const auto failed = std::ranges::find_if(watches, &Watch::error);
  return failed == watches.end() ? ancestor_error : failed->error;
}

void FileWatch::keep_only(const std::set<std::string> &paths) {
  for (auto at = files_.begin(); at != files_.end();) {
    const auto file = at++;
    if (paths.contains(file->first)) continue;
    const auto dropped = std::move(file->second);
    files_.erase(file);
    release(dropped);
  }
}

/// Returns the watch descriptor, or -1 with errno set.
int FileWatch::add_watch(const std::string &directory, std::uint32_t events) {
  if (const auto opened = open(); !opened) {
    errno = opened.error().code;
    return -1;
  }
  return inotify_add_watch(inotify_.number(), directory.c_str(), events);
}

/// Removes the watch unless another file needs it.
void FileWatch::release(int directory) {
  const auto uses = [directory](const auto &file) {
    return std::ranges::contains(file.second.watches, directory, &Watch::directory) ||
           std::ranges::contains(file.second.ancestors, directory);
  };
  if (directory >= 0 && std::ranges::none_of(files_, uses)) inotify_rm_watch(inotify_.number(), directory);
}

void FileWatch::release(const File &former) {
  for (const auto &watch : former.watches) release(watch.directory);
  for (const int directory : former.ancestors) release(directory);
}

/// Watches the file's directory or, while that is missing, its nearest existing ancestor.
void FileWatch::rewatch(Watch &watch) {
  const int before = watch.directory;
  auto sought = watch_nearest_directory(watch);
  // The awaited directory may have been created before the watch was added.
  for (int round = 0; round < max_seek_rounds && watch.awaited && exists(sought); ++round)
    sought = watch_nearest_directory(watch);
  release(before);
  if (base::is_shortage(watch.error)) watch_again_.schedule();
}

/// A directory that is missing or forbidden is left out.
void FileWatch::watch_ancestors(File &file, const std::vector<std::string> &route) {
  std::set<std::string> directories;
  add_ancestors(file.watches.front().path, directories);
  for (const auto &step : route) add_ancestors(step, directories);
  file.ancestors.clear();
  file.ancestor_error = 0;
  for (const auto &directory : directories) {
    const int number = add_watch(directory, ancestor_events);
    if (number >= 0)
      file.ancestors.push_back(number);
    else if (base::is_shortage(errno))
      file.ancestor_error = errno;
  }
  if (file.ancestor_error != 0) watch_again_.schedule();
}

/// Resolves the file's path again, and renews all its watches if a link or a directory on the way is another one. That
/// may happen before its watch exists, so this repeats until nothing has changed.
void FileWatch::watch_route(File &file) {
  auto &watches = file.watches;
  for (int round = 0; round < max_seek_rounds; ++round) {
    const auto route = base::link_route(watches.front().path);
    const auto before = file;
    watch_ancestors(file, route);
    const bool has_same_links = std::ranges::equal(route, watches | std::views::drop(1), {}, {}, &Watch::path);
    if (has_same_links && file.ancestors == before.ancestors) return;
    watches.resize(1);
    for (const auto &step : route) watches.push_back({.path = step});
    for (auto &watch : watches) rewatch(watch);
    release(before);
  }
}

void FileWatch::watch_again() {
  std::map<std::string, std::string> changes;
  for (auto &[path, file] : files_) {
    if (!base::is_shortage(file.error())) continue;
    for (auto &watch : file.watches)
      if (watch.error != 0) rewatch(watch);
    watch_route(file);
    if (auto lost = loss_to_report(file); file.error() == 0 || !lost.empty()) changes[path] = std::move(lost);
  }
  if (!watch_again_.is_pending()) watch_again_.reset();
  for (const auto &[path, lost] : changes) changed_(path, lost);
}

/// Returns why the file is not watched, unless it is watched or that has been reported.
std::string FileWatch::loss_to_report(File &file) {
  const int error = file.error();
  const bool was_reported = std::exchange(file.is_loss_reported, error != 0);
  return error != 0 && !was_reported ? base::errno_text(error) : std::string{};
}

/// Returns the path to wait for: the file, or a directory on the way to it.
std::string FileWatch::watch_nearest_directory(Watch &watch) {
  auto sought = watch.path;
  for (;;) {
    auto [directory, leaf] = split(sought);
    watch.directory = add_watch(directory, watched_events);
    watch.error = watch.directory < 0 ? errno : 0;
    watch.awaited = sought != watch.path;
    if (watch.directory < 0 && !base::is_shortage(watch.error) && directory != sought) {
      sought = std::move(directory);
      continue;
    }
    watch.leaf = std::move(leaf);
    return sought;
  }
}

void FileWatch::wait() {
  inotify_.when_readable([this] { read_events(); });
}

// The callbacks run at the end, because they may change the set of watched files.
void FileWatch::read_events() {
  alignas(inotify_event) std::array<char, 4096> buffer{};
  const auto size = read(inotify_.number(), buffer.data(), buffer.size());
  // The events stay queued, so waiting for them would be a busy loop.
  if (size < 0 && errno != EAGAIN) return read_again_.schedule();
  read_again_.reset();
  wait();
  std::map<std::string, std::string> changes;
  for (std::size_t at = 0; size > 0 && at < static_cast<std::size_t>(size);) {
    inotify_event event{};
    std::memcpy(&event, buffer.data() + at, sizeof event);
    if ((event.mask & IN_MOVE_SELF) != 0) inotify_rm_watch(inotify_.number(), event.wd);
    const std::string_view leaf{event.len > 0 ? buffer.data() + at + sizeof event : ""};
    for (auto &[path, file] : files_) {
      bool has_changed = (event.mask & IN_IGNORED) != 0 && std::ranges::contains(file.ancestors, event.wd);
      for (auto &watch : file.watches) has_changed = concerns(event, leaf, watch) || has_changed;
      if (!has_changed) continue;
      watch_route(file);
      changes[path] += loss_to_report(file);
    }
    at += sizeof event + event.len;
  }
  for (const auto &[path, lost] : changes) changed_(path, lost);
}

/// Whether the file may have changed. A newly created entry is still empty and is ignored, unless it is a link or a
/// directory on the way to the file.
bool FileWatch::concerns(const inotify_event &event, std::string_view leaf, Watch &watch) {
  const bool overflowed = (event.mask & IN_Q_OVERFLOW) != 0;
  // The directory was removed or renamed, which ended its watch.
  const bool directory_gone = (event.mask & IN_IGNORED) != 0 && event.wd == watch.directory;
  if (directory_gone) watch.directory = -1;
  const bool is_named = event.len > 0 && event.wd == watch.directory && leaf == watch.leaf;
  if (!overflowed && !directory_gone && !is_named) return false;
  if (directory_gone || watch.awaited) {
    rewatch(watch);
    return true;
  }
  return overflowed || (event.mask & IN_CREATE) == 0 || is_link_or_directory(watch.path);
}

}  // namespace sempervivum::event
