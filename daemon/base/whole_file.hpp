/// Reads and writes whole files, and replaces files atomically.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/expected.hpp"
#include "base/fd.hpp"

namespace sempervivum::base {

/// Writes all of `text`, continuing after partial writes. Returns false with errno set on failure.
[[nodiscard]] bool write_all(Fd file, std::string_view text);

/// Replaces a file atomically with one of mode 0600, whose content is synced to disk. Concurrent readers see the old
/// file, and a failure leaves it in place.
SystemResult<void> replace_file(const std::string &path, std::string_view text);

/// Returns the content of a file, or an empty string if it cannot be opened.
std::string read_file(const std::string &path);

/// Returns at most the first `limit` bytes of a file. It does not wait for the writer of a FIFO.
SystemResult<std::string> read_start(const std::string &path, std::size_t limit);

}  // namespace sempervivum::base
