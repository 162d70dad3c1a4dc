#include "base/process_identity.hpp"

#include <fmt/format.h>

#include <fstream>
#include <string>

namespace sempervivum::base {

bool is_keepalived_program(std::string_view path) {
  const auto name = path.substr(path.rfind('/') + 1);
  const auto stem = name.substr(0, name.find('.'));
  return stem.substr(0, stem.find_last_not_of("-0123456789") + 1) == "keepalived";
}

bool is_keepalived(pid_t pid) {
  std::ifstream file{fmt::format("/proc/{}/cmdline", pid)};
  std::string program;
  return pid > 0 && std::getline(file, program, '\0') && is_keepalived_program(program);
}

}  // namespace sempervivum::base
