/// Notices an edit of a default configuration file that the daemon does not read, because it has chosen another one
/// (default_config.hpp). Both functions read files, and may wait for a disk.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

struct IgnoredFile {
  std::string path;
  /// The digest of its statements at the daemon's start; empty if the file was missing or keepalived's sample.
  std::optional<std::uint32_t> digest{};
};

/// Returns those of the `default_files` that the daemon does not read. It returns none if -f has named the file.
std::vector<IgnoredFile> find_ignored_files(const Options &options, std::span<const std::string> default_files);

/// Returns the paths of the files whose statements have changed since, and differ from those of the daemon's file. A
/// later edit of the daemon's file shows that the operator has found the right one, so it ends the finding.
std::vector<std::string> edited_files(const Options &options, std::span<const IgnoredFile> ignored);

}  // namespace sempervivum::daemon
