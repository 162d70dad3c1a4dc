/// Reads the numbers in tracked files (track_file), for VRRP and for real servers.
///
/// A file that cannot be watched (file_watch.hpp) is logged once. It has no number and is not tracked.
///
/// Not thread-safe. It blocks only to read the first bytes of a local file.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "event/file_watch.hpp"

namespace sempervivum::event {

/// Parses like strtol: leading blanks, a sign and the prefixes 0x and 0 are accepted, and trailing text is ignored.
/// Returns 0 if there is no number, and nothing if the number does not fit an int.
std::optional<int> file_number(const std::string &contents);

struct TrackedFile {
  std::string name;
  /// An absolute path.
  std::string path;
  /// The value of init_file. It is written at startup if the file does not exist or `overwrite` is set.
  std::optional<int> initial_value{};
  bool overwrite = false;

  bool operator==(const TrackedFile &) const = default;
};

class TrackedFiles {
 public:
  /// Called with the name of a file whose number changed.
  using Changed = std::function<void(const std::string &name)>;

  TrackedFiles(boost::asio::io_context &io, base::Log log, Changed changed);

  /// Replaces the set of tracked files. With `at_start` it also writes their init_file values.
  void watch(const std::vector<TrackedFile> &files, bool at_start);

  /// Returns nothing if the file cannot be watched.
  std::optional<int> number(const std::string &name) const;

 private:
  struct Tracked {
    std::string path;
    int number = 0;
  };

  bool follow(const TrackedFile &file);
  void on_change(const std::string &path, const std::string &lost);
  void read_number(const std::string &name, Tracked &file);

  base::Log log_;
  Changed changed_;
  std::map<std::string, Tracked> files_;
  FileWatch watch_;
};

}  // namespace sempervivum::event
