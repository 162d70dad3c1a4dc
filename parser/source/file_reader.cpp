#include "parser/source/file_reader.hpp"

#include <fcntl.h>
#include <fnmatch.h>
#include <glob.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <expected>
#include <memory>
#include <optional>

#include "base/denial.hpp"
#include "base/escape.hpp"
#include "base/fd.hpp"
#include "base/format.hpp"
#include "base/shortage.hpp"
#include "base/system_error.hpp"

namespace sempervivum::parser {

namespace {

using Cause = FileFailure::Kind;

/// keepalived's limit, which leaves room for `hex:`, 128 digits and line ends.
constexpr std::size_t max_key_file_size = 138;

std::optional<FileFailure> check_file_status(const struct stat &status, bool is_key) {
  if (S_ISDIR(status.st_mode)) return FileFailure{Cause::directory, EISDIR};
  if (!S_ISREG(status.st_mode)) return FileFailure{Cause::not_regular, 0};
  if (!is_key && status.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)) return FileFailure{Cause::executable, 0};
  if (static_cast<std::size_t>(status.st_size) > (is_key ? max_key_file_size : DiskFiles::limit))
    return FileFailure{Cause::too_large, 0};
  return std::nullopt;
}

std::expected<std::string, FileFailure> read_all(base::Fd fd, std::size_t expected_size) {
  std::string bytes;
  bytes.resize(expected_size + 1);  // one extra byte, to detect EOF without growing
  std::size_t used = 0;
  for (;;) {
    const auto got = ::read(fd.number(), bytes.data() + used, bytes.size() - used);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return std::unexpected(FileFailure{Cause::unreadable, errno});
    if (got == 0) break;
    used += static_cast<std::size_t>(got);
    if (used > DiskFiles::limit) return std::unexpected(FileFailure{Cause::too_large, 0});
    if (used == bytes.size()) bytes.resize(bytes.size() * 2);
  }
  bytes.resize(used);
  return bytes;
}

constexpr std::string_view utf_8_mark = "\xef\xbb\xbf";

/// Detects UTF-16 by its byte order mark, or by a zero in every other byte.
bool is_utf_16(std::string_view bytes) {
  if (bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff")) return true;
  constexpr std::size_t sample = 8;
  if (bytes.size() < sample) return false;
  const auto is_zero = [&](std::size_t at) { return bytes[at] == '\0'; };
  bool even = true;
  bool odd = true;
  for (std::size_t at = 0; at < sample; at += 2) {
    even &= is_zero(at);
    odd &= is_zero(at + 1);
  }
  return even != odd;
}

/// Leaves the status of the file in `status`.
std::expected<std::string, FileFailure> read_from_disk(const std::string &path, bool is_key, struct stat &status) {
  // Check before opening, because opening some devices has side effects.
  if (::stat(path.c_str(), &status) == 0)
    if (const auto failure = check_file_status(status, is_key)) return std::unexpected(*failure);
  const base::UniqueFd fd{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY)};
  if (!fd) return std::unexpected(FileFailure{errno == ENOENT ? Cause::missing : Cause::unreadable, errno});
  if (::fstat(fd.number(), &status) < 0) return std::unexpected(FileFailure{Cause::unreadable, errno});
  if (const auto failure = check_file_status(status, is_key)) return std::unexpected(*failure);
  return read_all(fd.borrow(), static_cast<std::size_t>(status.st_size));
}

struct GlobResult {
  std::vector<std::string> paths;
  /// glob(3) skips a directory that it cannot read, and only this errno value shows that.
  int error = 0;
};

GlobResult glob_on_disk(const std::string &pattern) {
  glob_t found{};
  const std::unique_ptr<glob_t, decltype(&::globfree)> guard{&found, &::globfree};
  errno = 0;
  const int result = ::glob(pattern.c_str(), GLOB_BRACE, nullptr, &found);
  const int error = errno;
  if (result != 0) return {{}, error};
  return {{found.gl_pathv, found.gl_pathv + found.gl_pathc}, error};
}

KeyFile unusable_key_file(const FileFailure &failure) {
  if (failure.kind == Cause::too_large) return {.failure = "is too large for a key"};
  if (failure.error == 0) return {.failure = "is not a regular file"};
  return {.failure = base::format("cannot be read: {}", base::errno_text(failure.error))};
}

}  // namespace

bool FileFailure::is_read_error() const {
  return kind == Cause::too_large || (kind == Cause::unreadable && error != ENOTDIR);
}

std::string FileFailure::message(std::string_view path) const {
  switch (kind) {
    case Cause::missing: return base::format("Config files missing '{}'.", path);
    case Cause::directory: return base::format("Configuration file '{}' is a directory - skipping", path);
    case Cause::not_regular:
    case Cause::executable:
      return base::format("Configuration file '{}' is not a regular non-executable file - skipping", path);
    case Cause::too_large:
      return base::format("Configuration file '{}' is larger than {} MiB - skipping", path, DiskFiles::limit >> 20U);
    case Cause::unreadable: break;
  }
  return base::format("Configuration file '{}' cannot be read: {}", path, base::errno_text(error));
}

std::string FileFailure::advice(std::string_view path) const {
  if (kind != Cause::executable) return {};
  return base::format("a configuration file must not be executable (Windows shares make all files so): chmod a-x {}",
                      base::for_shell(path));
}

KeyFile FileReader::read_key(const std::string &path) {
  const auto content = read(path);
  return content ? KeyFile{.content = *content} : unusable_key_file(content.error());
}

KeyFile DiskFiles::read_key(const std::string &path) {
  struct stat status{};
  const auto content = read_from_disk(path, true, status);
  if (content) return {.content = *content, .is_shared = (status.st_mode & (S_IRWXG | S_IRWXO)) != 0};
  if (base::is_shortage(content.error().error)) shortage_ = {content.error().error, "read " + path};
  auto file = unusable_key_file(content.error());
  file.needs_root = content.error().error == EACCES && geteuid() != 0;
  return file;
}

std::expected<std::string, FileFailure> DiskFiles::read(const std::string &path) {
  struct stat status{};
  auto text = read_from_disk(path, false, status);
  if (!text && base::is_shortage(text.error().error)) shortage_ = {text.error().error, "read " + path};
  return text;
}

std::vector<std::string> DiskFiles::glob(const std::string &pattern) {
  auto found = glob_on_disk(pattern);
  if (base::is_shortage(found.error)) shortage_ = {found.error, "search for " + pattern};
  return std::move(found.paths);
}

bool DiskFiles::is_search_denied(const std::string &pattern) { return base::is_denial(glob_on_disk(pattern).error); }

std::expected<std::string, FileFailure> MemoryFiles::read(const std::string &path) {
  const auto found = files_.find(path);
  if (found == files_.end()) return std::unexpected(FileFailure{Cause::missing, ENOENT});
  return found->second;
}

std::vector<std::string> MemoryFiles::glob(const std::string &pattern) {
  std::vector<std::string> matches;
  for (const auto &[name, text] : files_)
    if (::fnmatch(pattern.c_str(), name.c_str(), FNM_PATHNAME) == 0) matches.push_back(name);
  return matches;
}

Encoding encoding_of(std::string_view bytes) {
  if (is_utf_16(bytes)) return {.utf_16 = true};
  if (!bytes.empty() && bytes.find_first_not_of('\0') == std::string_view::npos) return {.blank = true};
  const auto first_return = bytes.find('\r');
  return {.marked = bytes.starts_with(utf_8_mark),
          .old_line_ends = first_return != std::string_view::npos && !bytes.contains('\n')};
}

std::string plain_text(std::string bytes, const Encoding &encoding) {
  if (encoding.utf_16) return {};
  if (encoding.marked) bytes.erase(0, utf_8_mark.size());
  if (encoding.old_line_ends) std::ranges::replace(bytes, '\r', '\n');
  return bytes;
}

}  // namespace sempervivum::parser
