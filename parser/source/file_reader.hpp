/// File access for the parser. It is an interface so that tests need no real files.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/system_error.hpp"

namespace sempervivum::parser {

struct FileFailure {
  enum class Kind : std::uint8_t { missing, directory, not_regular, executable, unreadable, too_large };
  Kind kind = Kind::missing;
  int error = 0;  // errno

  /// Whether the path may name a configuration file whose text could not be read.
  bool is_read_error() const;
  /// The error in keepalived's wording: "Config files missing '/etc/x'."
  std::string message(std::string_view path) const;
  /// The remedy; empty if there is none.
  std::string advice(std::string_view path) const;
};

/// The encoding and line endings of a file.
struct Encoding {
  /// The file is in UTF-16, which is not supported.
  bool utf_16 = false;
  /// The file contains only NUL bytes, as after a crash while it was being written.
  bool blank = false;
  /// UTF-8 with a byte order mark.
  bool marked = false;
  /// Lines end in a carriage return alone.
  bool old_line_ends = false;
};

Encoding encoding_of(std::string_view bytes);

/// Removes the byte order mark and converts bare CR line endings to LF. Returns an empty text for UTF-16.
std::string plain_text(std::string bytes, const Encoding &encoding);

/// The result of reading a key file of auth_hmac.
struct KeyFile {
  std::string content{};
  /// Why the file cannot be used, or empty: "is not a regular file".
  std::string failure{};
  /// Its group or other users have access to it.
  bool is_shared = false;
  /// A user other than root may not read it.
  bool needs_root = false;
};

class FileReader {
 public:
  FileReader() = default;
  FileReader(const FileReader &) = delete;
  FileReader &operator=(const FileReader &) = delete;
  virtual ~FileReader() = default;

  /// The file's bytes. Only regular files without any execute bit are read.
  virtual std::expected<std::string, FileFailure> read(const std::string &path) = 0;
  /// Unlike a configuration file, a key file may be executable, and must be small.
  virtual KeyFile read_key(const std::string &path);
  /// glob(3) with braces, in its order. No match gives an empty list.
  virtual std::vector<std::string> glob(const std::string &pattern) = 0;
  /// Returns whether glob() meets a file or a directory that this process may not examine.
  virtual bool is_search_denied(const std::string &) { return false; }
};

/// Reads files from disk, at most `limit` bytes each. Never blocks on a FIFO.
class DiskFiles final : public FileReader {
 public:
  static constexpr std::size_t limit = 256UL << 20U;

  std::expected<std::string, FileFailure> read(const std::string &path) override;
  KeyFile read_key(const std::string &path) override;
  std::vector<std::string> glob(const std::string &pattern) override;
  bool is_search_denied(const std::string &pattern) override;

  /// Returns an error by which the host was short of resources, if there was one. Files may then be missing from
  /// what was read, although they exist.
  const std::optional<base::SystemError> &shortage() const { return shortage_; }

 private:
  std::optional<base::SystemError> shortage_;
};

/// Files in memory, for tests, fuzzing and text that does not come from a file.
class MemoryFiles final : public FileReader {
 public:
  explicit MemoryFiles(std::map<std::string, std::string> files) : files_{std::move(files)} {}

  std::expected<std::string, FileFailure> read(const std::string &path) override;
  /// Understands `*` and `?` through fnmatch(3), not braces.
  std::vector<std::string> glob(const std::string &pattern) override;

 private:
  std::map<std::string, std::string> files_;
};

}  // namespace sempervivum::parser
