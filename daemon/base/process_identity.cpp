#include "base/process_identity.hpp"

#include <cstdint>
#include <fstream>
#include <string>

#include "base/format.hpp"
#include "base/text.hpp"

namespace sempervivum::base {
namespace {

std::string process_status_field(pid_t pid, std::string_view label) {
  std::ifstream file{base::format("/proc/{}/status", pid)};
  for (std::string line; std::getline(file, line);)
    if (line.starts_with(label)) return line.substr(label.size());
  return {};
}

}  // namespace

bool is_keepalived_program(std::string_view path) {
  const auto name = path.substr(path.rfind('/') + 1);
  const auto stem = name.substr(0, name.find('.'));
  return stem.substr(0, stem.find_last_not_of("-0123456789") + 1) == "keepalived";
}

bool is_keepalived(pid_t pid) {
  std::ifstream file{base::format("/proc/{}/cmdline", pid)};
  std::string program;
  return pid > 0 && std::getline(file, program, '\0') && is_keepalived_program(program);
}

std::string process_name(pid_t pid) { return process_status_field(pid, "Name:\t"); }

pid_t parent_process(pid_t pid) { return leading_number<pid_t>(process_status_field(pid, "PPid:\t")); }

bool handles_signal(pid_t pid, int number) {
  const auto mask = [pid](std::string_view label) {
    return parse_number<std::uint64_t>(process_status_field(pid, label), 16).value_or(0);
  };
  return ((mask("SigCgt:\t") | mask("SigBlk:\t")) >> (number - 1) & 1) != 0;
}

}  // namespace sempervivum::base
