#include "base/process_identity.hpp"

#include <cstdint>
#include <string>

#include "base/format.hpp"
#include "base/text.hpp"
#include "base/whole_file.hpp"

namespace sempervivum::base {
namespace {

std::string process_status_field(pid_t pid, std::string_view label) {
  return field_after(label, read_proc(std::to_string(pid), "status"), '\n');
}

}  // namespace

std::string read_proc(std::string_view process, std::string_view file) {
  return read_file(base::format("/proc/{}/{}", process, file)).value_or("");
}

bool is_keepalived_program(std::string_view path) {
  const auto name = path.substr(path.rfind('/') + 1);
  const auto stem = name.substr(0, name.find('.'));
  return stem.substr(0, stem.find_last_not_of("-0123456789") + 1) == "keepalived";
}

bool is_keepalived(pid_t pid) {
  const auto words = read_proc(std::to_string(pid), "cmdline");
  return pid > 0 && is_keepalived_program(words.substr(0, words.find('\0')));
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
