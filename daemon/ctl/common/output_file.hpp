/// Prevents a mistake on the command line, such as `simulate --svg lb1.conf lb2.conf`, from destroying a file.
#pragma once

#include <string>
#include <string_view>

#include "base/system_error.hpp"

namespace sempervivum::ctl {

/// Returns whether `path` is safe to write: it is missing, empty, a stream, or begins with `signature`.
bool may_overwrite(const std::string &path, std::string_view signature);

/// Returns whether `path` is a terminal, a FIFO, or a descriptor such as /dev/fd/3. Output goes into a stream, and
/// never replaces it.
bool is_stream(const std::string &path);
/// Returns whether `path` is `-`, or a link such as /dev/stdout to this process's standard output.
bool is_standard_output(const std::string &path);
/// Waits for the reader of a FIFO.
base::SystemResult<void> write_to_stream(const std::string &path, std::string_view text);

}  // namespace sempervivum::ctl
