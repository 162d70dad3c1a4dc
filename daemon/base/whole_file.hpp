/// Reads and writes whole files, and replaces files atomically.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/fd.hpp"
#include "base/system_error.hpp"

namespace sempervivum::base {

/// Writes all of `text`, continuing after partial writes. Returns false with errno set on failure.
[[nodiscard]] bool write_all(Fd file, std::string_view text);

/// Returns whether a failed write to a standard stream has lost data, as on a full disk. It has not if the caller has
/// closed the stream or the pipe, and so wants no output.
bool is_output_wanted(Fd stream);

inline constexpr mode_t owner_only = 0600;

struct FileReplacement {
  /// The umask does not apply, unless the mode is `owner_only` and the umask takes rights from the owner.
  mode_t mode;
  /// Whether to wait until the content is on the disk.
  bool sync;
  /// If it is set, it moves the complete temporary file to the path in place of rename(). It returns false with errno
  /// set on failure.
  std::function<bool(const std::string &temporary)> move_into_place{};
  /// The user to whom the file is given, if this process has the right to do so.
  std::optional<uid_t> owner{};
};

/// Fails with EEXIST unless `path` is missing, a regular file, or a link to one of these. It also fails for a
/// link such as /dev/stdout, and for a configuration file; see is_configuration_file().
SystemResult<void> check_replaceable(const std::string &path, std::span<const std::string> sources = {});

/// Removes a file that passes check_replaceable(). A missing file is no error.
SystemResult<void> remove_file(const std::string &path);

/// Like remove_file(), for a file of the daemon's own that does no harm if it stays.
void discard_file(const std::string &path);

/// Replaces a file atomically with a new one of this process's user. The temporary file is in the same directory and
/// has an unpredictable name, and a link at `path` is replaced, not followed. Concurrent readers see the old file, and
/// a failure leaves it in place. The old file has to pass check_replaceable().
SystemResult<void> replace_file(const std::string &path, std::string_view text, const FileReplacement &how);

inline constexpr std::size_t max_file_size = std::size_t{32} << 20U;

/// Reads a file of the host or of the daemon's state. A misplaced file must not stall the caller or exhaust its memory,
/// so this does not wait for the writer of a FIFO, and fails with EFBIG beyond max_file_size.
SystemResult<std::string> read_file(const std::string &path);

/// Like read_file(), but a file that does not exist is empty.
SystemResult<std::string> read_optional_file(const std::string &path);

/// Returns at most the first `limit` bytes of a file. It does not wait for the writer of a FIFO.
SystemResult<std::string> read_start(const std::string &path, std::size_t limit);

}  // namespace sempervivum::base
