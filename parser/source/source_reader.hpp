/// Step 1: files to logical lines.
///
/// Comments go, includes, conditionals `@id`, parameters `$X` and repetitions
/// `~SEQ` are resolved, and a line is cut at its braces. Depth, line length and
/// the total of expanded text are bounded, so that no input hangs or exhausts us.
#pragma once

#include <cstddef>
#include <string>

#include "parser/findings/diagnostics.hpp"
#include "parser/source/file_reader.hpp"
#include "parser/source/parameters.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

/// What parameters, repetitions and files may make together; beyond it the
/// configuration is refused, for nobody can have meant it.
struct ExpansionLimits {
  std::size_t lines = 4000000;
  /// Uses of parameters, and rounds of repetitions.
  std::size_t expansions = 500000;
  /// Without those of the files themselves.
  std::size_t bytes = 64UL << 20U;
};

struct SourceOptions {
  /// -f: a pattern; several matches are read one after the other.
  std::string file = "/etc/keepalived/keepalived.conf";
  /// -e: every problem with an include is an error.
  bool all_config = false;
  /// What relative names and ${_PWD} are relative to.
  std::string working_directory;
  BuiltIns built_ins;
  ExpansionLimits limits{};
};

/// Files beyond this many, the main one counted, are refused.
inline constexpr std::size_t max_files = 20000;
/// All files together have at most this many bytes.
inline constexpr std::size_t max_bytes = DiskFiles::limit;
/// Includes, repetitions and parameters may be nested this deep, all counted together.
inline constexpr unsigned max_depth = 100;
/// The incumbent reads lines of this many characters at most.
inline constexpr std::size_t incumbent_line = 1023;

Source read_source(const SourceOptions &options, FileReader &files, Diagnostics &diagnostics);

}  // namespace sempervivum::parser
