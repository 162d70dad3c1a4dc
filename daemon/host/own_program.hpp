/// Executes the daemon's own program again, for a process that must not have a copy of the daemon's memory.
///
/// It is the program that runs, even if an upgrade has replaced the file. Of the environment only LD_LIBRARY_PATH
/// stays.
#pragma once

#include <array>
#include <string>
#include <vector>

namespace sempervivum::daemon {

class OwnProgram {
 public:
  /// The first argument is the name by which main() recognises the role.
  explicit OwnProgram(std::vector<std::string> arguments);
  OwnProgram(const OwnProgram &) = delete;
  OwnProgram &operator=(const OwnProgram &) = delete;

  /// Returns only on failure, with errno set.
  void execute() const;

 private:
  std::vector<std::string> arguments_;
  std::string libraries_;
  std::vector<char *> argv_;
  std::array<char *, 2> environment_{};
};

}  // namespace sempervivum::daemon
