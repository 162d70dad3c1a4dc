#include "daemon/ctl/common/output_file.hpp"

#include <filesystem>
#include <fstream>

namespace sempervivum::ctl {

bool may_overwrite(const std::string &path, std::string_view signature) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored) || std::filesystem::is_empty(path, ignored)) return true;
  std::string beginning(signature.size(), '\0');
  std::ifstream{path}.read(beginning.data(), std::ssize(beginning));
  return beginning == signature;
}

}  // namespace sempervivum::ctl
