#include "daemon/config/ignored_files.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <ctime>
#include <utility>

#include "daemon/config/configuration.hpp"
#include "daemon/config/default_config.hpp"
#include "daemon/config/file_check.hpp"
#include "parser/source/source_reader.hpp"

namespace sempervivum::daemon {
namespace {

/// A configuration file with its includes.
struct FileVersion {
  std::optional<std::uint32_t> digest{};
  /// The seconds and nanoseconds of the latest change. A copy may keep the time of modification, but not this one.
  std::pair<std::time_t, long> changed_at{};
};

FileVersion read_version(const Options &options, const std::string &path) {
  parser::DiskFiles files;
  const auto text = files.read(path);
  if (!text || is_keepalived_sample(*text)) return {};
  auto reading = source_options(options);
  reading.file = path;
  reading.built_ins.random_seed = 0;
  parser::Diagnostics ignored;
  const auto source = parser::read_source(reading, files, ignored);
  if (files.shortage()) return {};
  FileVersion version{.digest = digest_of(source)};
  for (const auto &file : source.files())
    if (struct stat facts{}; stat(file.name.c_str(), &facts) == 0)
      version.changed_at = std::max(version.changed_at, {facts.st_ctim.tv_sec, facts.st_ctim.tv_nsec});
  return version;
}

}  // namespace

std::vector<IgnoredFile> find_ignored_files(const Options &options, std::span<const std::string> default_files) {
  std::vector<IgnoredFile> ignored;
  if (options.config_file_given) return ignored;
  for (const auto &path : default_files)
    if (path != options.config_file) ignored.push_back({path, read_version(options, path).digest});
  return ignored;
}

std::vector<std::string> edited_files(const Options &options, std::span<const IgnoredFile> ignored) {
  std::vector<std::string> paths;
  for (const auto &file : ignored) {
    const auto now = read_version(options, file.path);
    if (!now.digest || now.digest == file.digest) continue;
    const auto own = read_version(options, options.config_file);
    if (now.digest != own.digest && now.changed_at > own.changed_at) paths.push_back(file.path);
  }
  return paths;
}

}  // namespace sempervivum::daemon
