/// Reads the numbers in tracked files (track_file), for VRRP and for real servers.
///
/// A file that cannot be watched (file_watch.hpp) is logged once. It has no number and is not tracked. If the reason is
/// a shortage, the file is read every second until it can be watched.
///
/// A missing file has the number 0. A file that exists but cannot be read keeps its last number, and is read again
/// until that succeeds.
///
/// Not thread-safe. It blocks only to read the first bytes of a local file.
#pragma once

#include <array>
#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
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

  /// Writes the init_file values. Call it before the first watch(), with the same files.
  void initialise(const std::vector<TrackedFile> &files);
  /// Replaces the set of tracked files.
  void watch(const std::vector<TrackedFile> &files);

  /// Returns nothing if the file cannot be watched.
  std::optional<int> number(const std::string &name) const;
  /// Adds each file that cannot be read, initialised or watched at present, and is being retried.
  void add_problems(base::Problems &problems) const;

 private:
  /// An init_file value that a shortage has kept from being written.
  struct Unwritten {
    int value = 0;
    /// Identifies the file's content after the failure. Once another program has changed it, the value is obsolete.
    std::array<std::int64_t, 4> version{};
  };
  struct Tracked {
    std::string path;
    int number = 0;
    std::optional<Unwritten> unwritten{};
    /// Why the last read or write failed; empty if it succeeded.
    std::string failure{};
  };

  void write_initial_value(Tracked &file);
  void repeat();
  [[nodiscard]] bool follow(const TrackedFile &file);
  void on_change(const std::string &path, const std::string &lost);
  void read_number(const std::string &name, Tracked &file, bool is_repeat = false);

  base::Log log_;
  Changed changed_;
  std::map<std::string, Tracked> files_;
  FileWatch watch_;
  base::Retry retry_;
};

}  // namespace sempervivum::event
