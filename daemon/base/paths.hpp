/// Finds out which file a path means.
#pragma once

#include <string>
#include <vector>

#include "base/expected.hpp"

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

/// Returns whether `path` exists and has the name of a configuration file. An option or a keyword that names such a
/// file for its output is a mistake.
bool is_configuration_file(const std::string &path);

}  // namespace sempervivum::base
