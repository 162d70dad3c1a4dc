/// Reads the files of --check and -t, which may be pipes: `<(ssh lb2 cat /etc/keepalived/keepalived.conf)`, /dev/stdin,
/// or `-` for standard input.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <vector>

#include "parser/source/file_reader.hpp"

namespace sempervivum::daemon {

/// Reads from disk like parser::DiskFiles, except for the pipes that add() was given. An included pipe stays refused,
/// as in the daemon.
class PipedFiles final : public parser::FileReader {
 public:
  /// If `path` is a pipe, reads it to its end and keeps the text, because a file may be loaded several times. An empty
  /// pipe is unreadable: the command that feeds it has probably failed.
  void add(const std::string &path);
  /// If `path` is an executable file, which the daemon would refuse, reads it all the same.
  void add_executable(const std::string &path);
  /// Returns whether one of the two has taken `path`.
  bool has(const std::string &path) const { return texts_.contains(path); }

  std::expected<std::string, parser::FileFailure> read(const std::string &path) override;
  parser::KeyFile read_key(const std::string &path) override { return disk_.read_key(path); }
  std::vector<std::string> glob(const std::string &pattern) override { return disk_.glob(pattern); }
  bool is_search_denied(const std::string &pattern) override { return disk_.is_search_denied(pattern); }

 private:
  parser::DiskFiles disk_;
  std::map<std::string, std::expected<std::string, parser::FileFailure>> texts_;
};

}  // namespace sempervivum::daemon
