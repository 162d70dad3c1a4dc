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
#include <system_error>
#include <utility>

#include "base/expected.hpp"
#include "base/fd.hpp"

namespace sempervivum::event {
namespace {

/// All directories use one mask, because one watch can serve both a file and the wait for another file's directory.
constexpr std::uint32_t watched_events =
    IN_CLOSE_WRITE | IN_MOVED_TO | IN_MOVED_FROM | IN_DELETE | IN_CREATE | IN_MOVE_SELF | IN_ONLYDIR;

/// Limits the retries when a directory is created and removed during the search. Events report later changes.
constexpr int max_seek_rounds = 20;

/// On these file systems inotify misses changes made by the kernel or by other hosts.
constexpr std::array<std::uint32_t, 13> file_systems_without_inotify{
    PROC_SUPER_MAGIC, SYSFS_MAGIC,      CGROUP_SUPER_MAGIC, CGROUP2_SUPER_MAGIC, DEBUGFS_MAGIC,
    TRACEFS_MAGIC,    BPF_FS_MAGIC,     NFS_SUPER_MAGIC,    SMB_SUPER_MAGIC,     SMB2_SUPER_MAGIC,
    CIFS_SUPER_MAGIC, FUSE_SUPER_MAGIC, DEVPTS_SUPER_MAGIC};

bool lacks_inotify(const std::string &folder) {
  struct statfs facts {};
  if (statfs(folder.c_str(), &facts) != 0) return false;
  return std::ranges::find(file_systems_without_inotify, static_cast<std::uint32_t>(facts.f_type)) !=
         file_systems_without_inotify.end();
}

std::pair<std::string, std::string> split(const std::string &path) {
  const auto slash = path.rfind('/');
  if (slash == std::string::npos) return {".", path};
  return {slash == 0 ? "/" : path.substr(0, slash), path.substr(slash + 1)};
}

bool exists(const std::string &path) { return access(path.c_str(), F_OK) == 0; }

bool is_link(const std::string &path) {
  struct stat facts {};
  return lstat(path.c_str(), &facts) == 0 && (S_ISLNK(facts.st_mode) || facts.st_nlink > 1);
}

}  // namespace

std::string beginning_of(const std::string &path) {
  const base::UniqueFd file{open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC | O_NOCTTY)};
  std::string text(64, '\0');
  const auto size = read(file.number(), text.data(), text.size());
  text.resize(size < 0 ? 0 : static_cast<std::size_t>(size));
  return text;
}

FileWatch::FileWatch(boost::asio::io_context &io, Changed changed) : inotify_{io}, changed_{std::move(changed)} {}

base::SystemResult<void> FileWatch::open() {
  if (inotify_.is_open()) return {};
  const int inotify = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
  if (inotify < 0) return base::unexpected(base::SystemError{errno, "inotify"});
  inotify_.assign(inotify);
  wait();
  return {};
}

base::Expected<void, FileWatch::Refusal> FileWatch::follow(const std::string &path) {
  if (files_.contains(path)) return {};
  if (const auto opened = open(); !opened)
    return base::unexpected(Refusal{false, base::errno_text(opened.error().code)});
  auto [folder, leaf] = split(path);
  if (lacks_inotify(folder)) return base::unexpected(Refusal{false, "its file system does not support inotify"});
  const int number = watch_folder(folder);
  if (number < 0) return base::unexpected(Refusal{errno == ENOENT, base::errno_text(errno)});
  files_.emplace(path, Place{.folder = number, .leaf = std::move(leaf)});
  return {};
}

void FileWatch::keep_only(const std::set<std::string> &paths) {
  for (auto at = files_.begin(); at != files_.end();) {
    const auto file = at++;
    if (paths.contains(file->first)) continue;
    const int folder = file->second.folder;
    files_.erase(file);
    release(folder);
  }
}

int FileWatch::watch_folder(const std::string &folder) {
  return inotify_add_watch(inotify_.native_handle(), folder.c_str(), watched_events);
}

/// Removes the watch unless another file needs it.
void FileWatch::release(int folder) {
  const auto uses = [folder](const auto &file) { return file.second.folder == folder; };
  if (folder >= 0 && std::ranges::none_of(files_, uses)) inotify_rm_watch(inotify_.native_handle(), folder);
}

/// Watches the file's directory or, while that is missing, its nearest existing ancestor.
void FileWatch::seek(const std::string &path, Place &place) {
  const int before = place.folder;
  auto sought = climb(path, place);
  // The awaited directory may have been created before the watch was added.
  for (int round = 0; round < max_seek_rounds && place.awaited && exists(sought); ++round) sought = climb(path, place);
  release(before);
}

/// Returns the path to wait for: the file, or a directory on the way to it.
std::string FileWatch::climb(const std::string &path, Place &place) {
  auto sought = path;
  for (;;) {
    auto [folder, leaf] = split(sought);
    place.folder = watch_folder(folder);
    place.awaited = sought != path;
    if (place.folder < 0 && folder != sought) {
      sought = std::move(folder);
      continue;
    }
    place.leaf = std::move(leaf);
    return sought;
  }
}

void FileWatch::wait() {
  lifeline_.when_readable(inotify_, [this] {
    wait();
    read_events();
  });
}

// The callbacks run at the end, because they may change the set of watched files.
void FileWatch::read_events() {
  alignas(inotify_event) std::array<char, 4096> buffer{};
  const auto size = read(inotify_.native_handle(), buffer.data(), buffer.size());
  std::map<std::string, std::string> changes;
  for (std::size_t at = 0; size > 0 && at < static_cast<std::size_t>(size);) {
    inotify_event event{};
    std::memcpy(&event, buffer.data() + at, sizeof event);
    if ((event.mask & IN_MOVE_SELF) != 0) inotify_rm_watch(inotify_.native_handle(), event.wd);
    const std::string_view leaf{event.len > 0 ? buffer.data() + at + sizeof event : ""};
    for (auto &[path, place] : files_)
      if (concerns(event, leaf, path, place)) changes[path] = place.folder < 0 ? base::errno_text(errno) : "";
    at += sizeof event + event.len;
  }
  for (const auto &[path, lost] : changes) changed_(path, lost);
}

/// Whether the file may have changed. A newly created entry is still empty and is ignored, unless it is a link or a
/// directory on the way to the file.
bool FileWatch::concerns(const inotify_event &event, std::string_view leaf, const std::string &path, Place &place) {
  const bool overflowed = (event.mask & IN_Q_OVERFLOW) != 0;
  // The directory was removed or renamed, which ended its watch.
  const bool directory_gone = (event.mask & IN_IGNORED) != 0 && event.wd == place.folder;
  if (directory_gone) place.folder = -1;
  const bool is_named = event.len > 0 && event.wd == place.folder && leaf == place.leaf;
  if (!overflowed && !directory_gone && !is_named) return false;
  if (directory_gone || place.awaited) {
    seek(path, place);
    return true;
  }
  return overflowed || (event.mask & IN_CREATE) == 0 || is_link(path);
}

}  // namespace sempervivum::event
