#include "daemon/ctl/common/output_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>

#include "base/fd.hpp"
#include "base/paths.hpp"
#include "base/whole_file.hpp"

namespace sempervivum::ctl {

bool may_overwrite(const std::string &path, std::string_view signature) {
  std::error_code ignored;
  if (std::filesystem::is_block_file(path, ignored)) return false;
  if (!std::filesystem::is_regular_file(path, ignored) || std::filesystem::is_empty(path, ignored)) return true;
  std::string beginning(signature.size(), '\0');
  std::ifstream{path}.read(beginning.data(), std::ssize(beginning));
  return beginning == signature;
}

bool is_stream(const std::string &path) {
  std::error_code ignored;
  return std::filesystem::is_character_file(path, ignored) || std::filesystem::is_fifo(path, ignored) ||
         base::is_system_link(path);
}

bool is_standard_output(const std::string &path) {
  struct stat file{};
  struct stat output{};
  return path == "-" ||
         (base::is_system_link(path) && stat(path.c_str(), &file) == 0 && fstat(STDOUT_FILENO, &output) == 0 &&
          file.st_dev == output.st_dev && file.st_ino == output.st_ino);
}

base::SystemResult<void> write_to_stream(const std::string &path, std::string_view text) {
  const base::UniqueFd stream{open(path.c_str(), O_WRONLY | O_APPEND | O_NOCTTY | O_CLOEXEC)};
  if (stream && base::write_all(stream.borrow(), text)) return {};
  return std::unexpected(base::SystemError{errno, "write " + path});
}

}  // namespace sempervivum::ctl
