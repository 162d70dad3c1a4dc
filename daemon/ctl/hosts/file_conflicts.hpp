/// Compares the files that the nodes of a cluster are about to load. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "parser/cluster/cluster.hpp"
#include "parser/load.hpp"

namespace sempervivum::ctl {

struct FileConflicts {
  /// All findings between the files; empty for a single file.
  std::optional<parser::Comparison> comparison{};
  /// A sentence for each difference that would give two masters.
  std::vector<std::string> splits{};
  /// The other errors of `comparison`.
  std::vector<parser::Finding> errors{};
};

/// `names` has one entry for each file, and the files must have their key files. The comparison omits a difference in a
/// keyword that has a finding of its own, so those findings are removed from `files` first.
FileConflicts find_conflicts(std::span<parser::Loaded> files, std::span<const std::string> names);

/// Returns the message of an error in `after` of whose kind `before` has fewer.
std::optional<std::string> first_new_error(const FileConflicts &before, const FileConflicts &after);

}  // namespace sempervivum::ctl
