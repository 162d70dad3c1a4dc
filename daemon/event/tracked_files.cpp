#include "event/tracked_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <ranges>
#include <set>
#include <system_error>
#include <utility>

#include "base/fd.hpp"
#include "base/paths.hpp"
#include "base/shortage.hpp"
#include "base/whole_file.hpp"
#include "event/messages.hpp"

namespace sempervivum::event {
namespace {

bool needs_initial_value(const TrackedFile &file) {
  struct stat facts{};
  const bool is_there = access(file.path.c_str(), F_OK) == 0 || base::is_shortage(errno);
  const bool is_regular = stat(file.path.c_str(), &facts) == 0 && S_ISREG(facts.st_mode);
  return !is_there || (file.overwrite && is_regular && !base::has_configuration_text(file.path));
}

/// As in keepalived, a symbolic link is replaced. Another user may have made it, so nothing is written through it.
base::SystemResult<void> write_file_number(const std::string &path, int value) {
  if (struct stat facts{}; lstat(path.c_str(), &facts) == 0 && S_ISLNK(facts.st_mode))
    if (auto removed = base::remove_file(path); !removed) return removed;
  const base::UniqueFd opened{
      open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0666)};
  const auto text = base::format("{}\n", value);
  if (!opened || write(opened.number(), text.data(), text.size()) < 0)
    return std::unexpected(base::SystemError{errno, "initialise " + path});
  return {};
}

std::array<std::int64_t, 4> file_version(const std::string &path) {
  struct stat facts{};
  if (lstat(path.c_str(), &facts) != 0) return {};
  return {static_cast<std::int64_t>(facts.st_ino), facts.st_size, facts.st_mtim.tv_sec, facts.st_mtim.tv_nsec};
}

/// Returns whether an errno value means that the path leads to no file.
bool is_no_file(int code) {
  return code == ENOENT || code == ENOTDIR || code == EISDIR || code == ELOOP || code == ENXIO || code == ENAMETOOLONG;
}

}  // namespace

std::optional<int> file_number(const std::string &contents) {
  errno = 0;
  const long number = std::strtol(contents.c_str(), nullptr, 0);
  if (errno == ERANGE || !std::in_range<int>(number)) return std::nullopt;
  return static_cast<int>(number);
}

TrackedFiles::TrackedFiles(boost::asio::io_context &io, base::Log log, Changed changed)
    : log_{log},
      changed_{std::move(changed)},
      watch_{io, [this](const std::string &path, const std::string &lost) { on_change(path, lost); }},
      retry_{io, [this] { repeat(); }} {}

void TrackedFiles::watch(const std::vector<TrackedFile> &files) {
  const auto paths = files | std::views::transform(&TrackedFile::path) | std::ranges::to<std::set>();
  watch_.keep_only(paths);
  const auto before = std::exchange(files_, {});
  if (files.empty()) return;
  if (const auto opened = watch_.open(); !opened && !base::is_shortage(opened.error().code))
    return log_.error("No track files are tracked: {}", opened.error().message());
  for (const auto &file : files) {
    const auto old = before.find(file.name);
    const bool known = old != before.end() && old->second.path == file.path;
    auto tracked = known ? old->second : Tracked{file.path};
    if (follow(file)) files_.emplace(file.name, std::move(tracked));
  }
  for (auto &[name, file] : files_) read_number(name, file);
}

void TrackedFiles::initialise(const std::vector<TrackedFile> &files) {
  for (const auto &file : files) {
    if (!file.initial_value || !needs_initial_value(file)) continue;
    Tracked tracked{.path = file.path, .unwritten = Unwritten{*file.initial_value}};
    write_initial_value(tracked);
    files_.emplace(file.name, std::move(tracked));
  }
}

void TrackedFiles::write_initial_value(Tracked &file) {
  const auto written = write_file_number(file.path, file.unwritten->value);
  if (!written && file.failure.empty()) log_.warning("{}", written.error().message());
  if (written || !base::is_shortage(written.error().code)) {
    file.failure.clear();
    return file.unwritten.reset();
  }
  file.failure = written.error().message();
  file.unwritten->version = file_version(file.path);
}

// A file that has got its watch back is read in on_change().
void TrackedFiles::repeat() {
  for (auto &[name, file] : files_) {
    if (file.failure.empty() && watch_.shortage(file.path) == 0) continue;
    if (file.unwritten && file.unwritten->version == file_version(file.path)) write_initial_value(file);
    read_number(name, file, true);
  }
  if (!retry_.is_pending()) retry_.reset();
}

void TrackedFiles::add_problems(base::Problems &problems) const {
  for (const auto &[name, file] : files_) {
    if (!file.failure.empty())
      problems.warn(base::ProblemKind::shortage, base::format("track file {}: {}", name, file.failure));
    if (const int code = watch_.shortage(file.path); code != 0)
      problems.warn(base::ProblemKind::shortage,
                    base::format("track file {}: watch {}: {}", name, file.path, base::errno_text(code)));
  }
}

bool TrackedFiles::follow(const TrackedFile &file) {
  const auto followed = watch_.follow(file.path);
  if (followed) return true;
  if (followed.error().directory_missing)
    log_.warning(messages::file_no_directory, file.name);
  else
    log_.warning(messages::file_unwatched, file.name, followed.error().why);
  return false;
}

std::optional<int> TrackedFiles::number(const std::string &name) const {
  const auto at = files_.find(name);
  return at == files_.end() ? std::nullopt : std::optional{at->second.number};
}

void TrackedFiles::on_change(const std::string &path, const std::string &lost) {
  for (auto &[name, file] : files_) {
    if (file.path != path) continue;
    if (!lost.empty() && watch_.shortage(path) != 0)
      log_.warning(messages::file_polled, name, lost);
    else if (!lost.empty())
      log_.warning(messages::file_unwatched, name, lost);
    read_number(name, file);
  }
}

void TrackedFiles::read_number(const std::string &name, Tracked &file, bool is_repeat) {
  if (file.unwritten && file.unwritten->version != file_version(file.path)) file.unwritten.reset();
  if (file.unwritten || watch_.shortage(file.path) != 0) retry_.schedule();
  const auto read = file.unwritten ? std::to_string(file.unwritten->value) : try_read_file_start(file.path);
  if (!read && !is_no_file(read.error().code)) {
    if (file.failure.empty()) log_.warning(messages::file_unread, name, read.error().message());
    file.failure = read.error().message();
    return retry_.schedule();
  }
  if (!file.unwritten) file.failure.clear();
  const auto contents = read.value_or(std::string{});
  const auto number = file_number(contents);
  if (!number && !is_repeat) log_.warning(messages::file_bad_number, printable(contents), file.path);
  if (!number) return;
  if (std::exchange(file.number, *number) != *number) changed_(name);
}

}  // namespace sempervivum::event
