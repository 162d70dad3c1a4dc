/// Finds out which file a path means.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "base/fd.hpp"
#include "base/system_error.hpp"

namespace sempervivum::base {

/// Joins a relative path to the working directory. It removes `.`, and resolves `..` at the beginning. Symbolic links
/// stay in the path, so that a link that is replaced later takes effect. Fails if the working directory is gone.
SystemResult<std::string> absolute_path(const std::string &path);

/// Returns the absolute path of each symbolic link but /var/run that the kernel follows to resolve `path`, and then
/// that of the target, which need not exist. Without such a link it returns nothing.
std::vector<std::string> link_route(const std::string &path);

/// Returns whether `path` is a link such as /dev/stdout or /dev/fd/3, or leads to one. Such a link belongs to the
/// system, and may mean another file in each process.
bool is_system_link(const std::string &path);

/// Returns whether `path` leads to the same file as one of `files`.
bool is_same_file(const std::string &path, std::span<const std::string> files);

/// Returns whether `path` is a regular file that begins like a configuration: after its comments comes an include, a
/// directive, or a keyword and later a block. No log, dump or number begins so.
bool has_configuration_text(const std::string &path);

/// Returns whether `path` exists and has the name or the text of a configuration file. An option or a keyword that
/// names such a file for its output is a mistake. An included file may have neither, so a caller that knows the files
/// that were read passes them as `sources`.
bool is_configuration_file(const std::string &path, std::span<const std::string> sources = {});

/// The path of a socket for bind(2) or connect(2), which take at most 107 bytes. A deep directory is reached through a
/// descriptor, which stays open as long as this object.
class SocketPath {
 public:
  explicit SocketPath(std::string path);

  /// The file's own name may still be too long.
  bool fits() const;
  const std::string &text() const { return text_; }

 private:
  UniqueFd directory_;
  std::string text_;
};

}  // namespace sempervivum::base
