/// The configuration files of another host, as the parser asks for them. Pure: the caller runs the commands.
///
/// The parser finds the includes while it reads, so it reads several times. A pattern that has not been fetched matches
/// nothing and is noted, and one command fetches all that were noted. The host needs only a POSIX shell.
#pragma once

#include <expected>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "parser/source/file_reader.hpp"

namespace sempervivum::ctl {

class RemoteFiles final : public parser::FileReader {
 public:
  std::expected<std::string, parser::FileFailure> read(const std::string &path) override;
  parser::KeyFile read_key(const std::string &path) override;
  std::vector<std::string> glob(const std::string &pattern) override;

  /// Returns the command line that fetches what the parser has asked for in vain; empty if nothing is missing.
  std::string fetch_command() const;
  /// Stores the output of that command. Returns false if the output is not that of the command.
  bool store(std::string_view output);
  /// Whether the files were read with sudo.
  bool needs_root() const { return needs_root_; }

 private:
  std::map<std::string, std::vector<std::string>> matches_;
  std::map<std::string, std::expected<std::string, parser::FileFailure>> files_;
  std::set<std::string> wanted_;
  bool needs_root_ = false;
};

}  // namespace sempervivum::ctl
