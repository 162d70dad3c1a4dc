/// Reads files into logical lines.
///
/// The grammar recognises comments, directives, statements and braces. The reader evaluates the directives: includes,
/// conditionals `@id`, parameters `$X` and repetitions `~SEQ`. Nesting depth, line length and total expanded text are
/// limited, so that no input can hang the parser or exhaust memory.
#pragma once

#include <cstddef>
#include <string>

#include "parser/findings/diagnostics.hpp"
#include "parser/source/file_reader.hpp"
#include "parser/source/parameters.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

/// Limits on the total output of parameters, repetitions and files. A larger configuration is certainly a mistake and
/// is rejected.
struct ExpansionLimits {
  std::size_t lines = 4000000;
  /// Limits the uses of parameters, and separately the iterations of repetitions.
  std::size_t expansions = 500000;
  /// Bytes of generated text; the files themselves are not counted.
  std::size_t bytes = 64UL << 20U;
};

struct SourceOptions {
  /// The glob pattern from -f. If several files match, they are read in order.
  std::string file = "/etc/keepalived/keepalived.conf";
  /// -e: every problem with an include is an error.
  bool all_config = false;
  /// The base directory of relative names and ${_PWD}.
  std::string working_directory;
  BuiltIns built_ins;
  ExpansionLimits limits{};
};

/// The maximum number of files, including the main file.
inline constexpr std::size_t max_files = 20000;
/// The maximum total size of all files.
inline constexpr std::size_t max_bytes = DiskFiles::limit;
/// The maximum combined nesting depth of includes, repetitions and parameters.
inline constexpr unsigned max_depth = 100;
/// The longest line that keepalived reads, in characters.
inline constexpr std::size_t keepalived_max_line = 1023;

Source read_source(const SourceOptions &options, FileReader &files, Diagnostics &diagnostics);

}  // namespace sempervivum::parser
