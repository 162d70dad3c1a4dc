#include "event/tracked_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <set>
#include <system_error>
#include <utility>

#include "base/fd.hpp"
#include "event/messages.hpp"

namespace sempervivum::event {
namespace {

base::SystemResult<void> initialise(const TrackedFile &file) {
  struct stat facts {};
  const bool is_there = access(file.path.c_str(), F_OK) == 0;
  const bool is_regular = lstat(file.path.c_str(), &facts) == 0 && S_ISREG(facts.st_mode);
  if (is_there && !(file.overwrite && is_regular)) return {};
  const base::UniqueFd opened{
      open(file.path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0666)};
  const auto text = fmt::format("{}\n", *file.initial_value);
  if (!opened || write(opened.number(), text.data(), text.size()) < 0)
    return base::unexpected(base::SystemError{errno, "initialise " + file.path});
  return {};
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
      watch_{io, [this](const std::string &path, const std::string &lost) { on_change(path, lost); }} {}

void TrackedFiles::watch(const std::vector<TrackedFile> &files, bool at_start) {
  std::set<std::string> paths;
  for (const auto &file : files) paths.insert(file.path);
  watch_.keep_only(paths);
  const auto before = std::exchange(files_, {});
  if (files.empty()) return;
  if (const auto opened = watch_.open(); !opened)
    return log_.error("No track files are tracked: {}", opened.error().message());
  for (const auto &file : files) {
    if (at_start && file.initial_value)
      if (const auto done = initialise(file); !done) log_.warning("{}", done.error().message());
    if (!follow(file)) continue;
    const auto old = before.find(file.name);
    const bool known = old != before.end() && old->second.path == file.path;
    files_.emplace(file.name, Tracked{file.path, known ? old->second.number : 0});
  }
  for (auto &[name, file] : files_) read_number(name, file);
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
    if (!lost.empty()) log_.warning(messages::file_unwatched, name, lost);
    read_number(name, file);
  }
}

void TrackedFiles::read_number(const std::string &name, Tracked &file) {
  const auto contents = read_file_start(file.path);
  const auto number = file_number(contents);
  if (!number) return log_.warning(messages::file_bad_number, printable(contents), file.path);
  if (std::exchange(file.number, *number) != *number) changed_(name);
}

}  // namespace sempervivum::event
